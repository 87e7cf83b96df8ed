import { expect, it } from 'vitest';
import { upgradeCluster } from '../../../src/lifecycle/upgrade/upgrade-cluster.ts';
import { clientOfAll, startOldCluster, underLoad, versionsOf } from './upgraded-cluster.ts';

// test/e2e/long covers Vault, auto-unseal, HAProxy, interruptions and rollback.
it('upgradeCluster rejects OpenBao 2.6 to 2.7 until the LDAP mounts are removed, then upgrades under load', {
  timeout: 300_000,
}, async () => {
  const { cluster, root, upgrader, login, plan, restarted } = await startOldCluster(
    'openbao-2.6.2',
    'openbao-2.7.2',
  );
  await root.write('sys/namespaces/team');
  const namespaces = [root, root.withNamespace('team')];
  for (const vault of namespaces) await vault.sys.auth.enable('staff', { type: 'ldap' });
  await expect(upgradeCluster(upgrader, plan)).rejects.toThrow(
    'no built-in plugin for auth/staff/ (ldap), team/auth/staff/ (ldap)',
  );
  expect(restarted).toEqual([]);
  for (const vault of namespaces) await vault.sys.auth.disable('staff');

  const { staleReads } = await underLoad(clientOfAll(cluster), login, async () => {
    const report = await upgradeCluster(upgrader, plan, { pauseMs: 1000 });
    expect(report).toMatchObject({ changed: true, unchecked: [], backup: { version: '2.6.2' } });
    expect(report.nextSteps.slice(0, 4)).toEqual([
      expect.stringContaining('MFA login enforcement'),
      expect.stringContaining('OIDC provider'),
      expect.stringContaining('official image'),
      'take a new backup of 2.7.2',
    ]);
  });
  expect(staleReads).toBe(0);
  expect(restarted).toHaveLength(3);
  expect(await versionsOf(root)).toEqual(['2.7.2', '2.7.2', '2.7.2']);
});
