import { expect, it, vi } from 'vitest';
import { unsealWith } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import { startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';

/** A server with LDAP built in, and one without: that build of Vault is a minimal one. */
const without = { 'openbao-2.6.2': 'openbao-2.7.2', 'vault-1.21.4': 'vault-1.21.0' } as const;

describeOnServers('auditCluster findings for mounts', flavor => {
  it('the check that every mount responds (MNT-2) passes for the common secrets engines and auth methods', async () => {
    await using servers = await startSurveyed(flavor);
    for (const type of ['kv', 'kv-v2', 'pki', 'ssh', 'transit', 'database'])
      await servers.root.write(`sys/mounts/${type}`, { type });
    for (const type of ['approle', 'cert', 'jwt', 'oidc', 'userpass'])
      await servers.root.write(`sys/auth/${type}`, { type });
    expect(finding(await servers.audit(), 'MNT-2')).toMatchObject({ result: 'pass', evidence: [] });
  });

  const { id } = flavor;
  if (id !== 'openbao-2.6.2' && id !== 'vault-1.21.4') return;

  it('MNT-3 warns of mounts whose plugin an upgrade removes, and only MNT-2 reports them after the upgrade', async () => {
    await using servers = await startSurveyed(flavor, { storage: 'raft' });
    const { root, keys, cluster } = servers;
    await root.write('sys/auth/staff', { type: 'ldap' });
    await root.write('sys/mounts/accounts', { type: 'ldap' });
    await root.write('sys/mounts/later', { type: 'transit' });
    await root.write('sys/auth/later', { type: 'approle' });
    const both = [expect.stringMatching(/^accounts\/ /), expect.stringMatching(/^auth\/staff\/ /)];
    const before = await servers.audit();
    expect(finding(before, 'MNT-3').evidence).toEqual(flavor.product === 'openbao' ? both : []);

    await cluster.first.install(without[id]);
    await cluster.first.restart();
    await unsealWith(cluster.first, keys.slice(0, 2));
    await vi.waitFor(() => root.write('cubbyhole/ready', { ready: true }), {
      timeout: 60_000,
      interval: 500,
    });
    const after = await servers.audit();
    expect(finding(after, 'MNT-2').evidence).toEqual(both);
    expect(worsened(before, after)).toEqual(['MNT-2']);
  });
});
