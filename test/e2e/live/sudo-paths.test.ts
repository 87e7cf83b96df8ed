import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { clientWith, isAllowed, policyOf } from '../../unit/policy/policy-helpers.ts';

type Paths = Record<
  string,
  { 'x-vault-sudo'?: boolean; get?: { parameters?: { name: string; required?: boolean }[] } }
>;

describeOnServers('lintPolicy', flavor => {
  it('requires sudo on exactly the paths where the server does', { timeout: 120_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    const root = new VaultClient({
      address: cluster.first.address,
      token: (await initAndUnseal(cluster)).rootToken,
    });
    await root.sys.mounts.enable('pki', { type: 'pki' });
    const mounts = await root.sys.mounts.list();
    const client = await clientWith(root, policyOf('* create read update list'));
    const { body } = await root.send({ route: 'GET /sys/internal/specs/openapi' });
    const wrong: string[] = [];
    let denied = 0;
    for (const [template, described] of Object.entries((body as { paths: Paths }).paths)) {
      const path = template.replace(/\{\w+\}/g, 'x').replace(/^\/|\/$/g, '');
      const isList = described.get?.parameters?.some(({ name, required }) => name === 'list' && required);
      const [method, capability] = isList
        ? ['LIST', 'list']
        : described.get
          ? ['GET', 'read']
          : ['POST', 'update'];
      const needsSudo = lintPolicy(policyOf(`${path} ${capability}`), { mounts }).some(
        ({ rule }) => rule === 'missing-sudo',
      );
      if (!needsSudo && !described['x-vault-sudo']) continue;
      // OpenBao rejects this path with a 400, so it is checked separately below.
      if (needsSudo && path === 'auth/token/revoke-orphan') continue;
      if (needsSudo === (await isAllowed(client, `${method} /${path}`))) wrong.push(`${method} ${path}`);
      else if (needsSudo) denied++;
    }
    expect(wrong).toEqual([]);
    expect(denied).toBeGreaterThan(20);
    const orphaning = client.send({
      route: 'POST /auth/token/revoke-orphan',
      body: { token: 'none-at-all' },
    });
    await expect(orphaning).rejects.toThrow(/sudo privileges required|permission denied/);
  });
});
