/** Fixtures of the fake, and the snapshots and events that a release derived from `fixture.json`. */
import { expect } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { createFakeVault, type FakeClusterOptions } from '../../../src/testing/index.ts';
import { applyFixture } from '../../../src/testing/launcher/apply-fixture.ts';
import type { ServerOptions } from '../../../src/testing/launcher/server-options.ts';
import type { UnsealedCluster } from '../../support/fake-cluster.ts';
import { seededCluster } from './fake.ts';
import { ndjson, testSamples } from './samples.ts';

const staticRole = 'database/static-creds/reports';

function auditedCluster(options: FakeClusterOptions, file_path = 'discard'): UnsealedCluster {
  const audit = [{ type: 'file', path: 'file-1', options: { file_path } }] as const;
  return seededCluster({ seed: 7, ...options, ...(options.flavor?.startsWith('openbao') && { audit }) });
}

/** Checks something from each section of the fixture. */
async function expectContents(root: VaultClient): Promise<void> {
  const kv = root.withToken('app-token').kv('shop');
  expect((await kv.get('app/db')).data).toEqual({ password: "Zoë's horse", port: 5432 });
  expect((await kv.get('app/mail')).data).toEqual({ from: 'second' });
  for (const [path, data] of Object.entries({
    'database/roles/app': { default_ttl: 1800 },
    [staticRole]: { rotation_period: 3600 },
    'pki/roles/web': { ttl: 3600 },
    'pki/cert/ca': { certificate: expect.stringContaining('-----BEGIN') },
    'transit/keys/orders': { latest_version: 2 },
  }))
    expect(await root.read(path), path).toMatchObject({ data });
  for (const [path, login] of Object.entries({
    'auth/approle/login': { role_id: 'app-role', secret_id: 'app-secret' },
    'auth/userpass/login/zoe': { password: 'battery staple' },
  }))
    expect((await root.write(path, login)).auth?.policies, path).toEqual(['app', 'default']);
}

testSamples('fixtureFiles', 'seeds the fake as VAULT_FAKE_FIXTURE', async ({ path }, { at }) => {
  const fake = createFakeVault();
  await applyFixture(fake, { fixtureFile: at(path) } as ServerOptions);
  await expectContents(
    new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root }),
  );
});

testSamples(
  'fakeAuditSnapshots',
  'is restored with its audit table and static role',
  async (sample, { at }) => {
    const { path, flavor, keys: shares, rootToken, password } = sample;
    const restore = async (auditFile?: string): Promise<VaultClient> => {
      const { fake, vault } = auditedCluster({ flavor, seed: 3, nodes: 1 }, auditFile);
      const { nextSteps } = await restoreSnapshot(vault, fileSource(at(path)), {
        force: true,
        allowDowntime: true,
        shares,
        restart: ({ id }) => fake.restart(id),
      });
      expect(nextSteps.join()).toContain('database/');
      return vault.withToken(rootToken);
    };
    const root = await restore();
    expect((await root.read(staticRole)).data).toMatchObject({ password });
    expect(Object.keys(Object((await root.read('sys/audit')).data))).toEqual(['file-1/']);
    await expectContents(root);
    if (flavor.startsWith('openbao'))
      await expect(restore('stdout')).rejects.toMatchObject({ code: 'RESTORE_NOT_APPLIED' });
  },
);

testSamples('staticRoleEvents', 'a static role emits the same events', async ({ path }, { json, text }) => {
  const { fake, vault, connect } = auditedCluster({ flavor: 'openbao-2.7', nodes: 1 });
  await fake.seed(json('fixture.json'));
  const events: unknown[] = [];
  const leases = new LeaseSet(connect({ clock: fake.clock.forClient }), {
    onEvent: event => events.push(event),
  });
  const lease = await leases.issue(staticRole);
  fake.clock.advance('61m');
  await lease.ready();
  fake.clock.advance('1m');
  await vault.write('database/rotate-role/reports', {});
  lease.reissue();
  await lease.ready();
  await leases.close();
  expect(JSON.parse(JSON.stringify(events))).toMatchObject(ndjson(text(path)));
});
