import { onActiveNode } from '../../cluster/active-node.ts';
import { VaultError } from '../../core/errors.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { isEnterprise, isEnterpriseVariant } from './versions.ts';

/** Checks what Vault Enterprise requires before an upgrade in place. */
export async function checkEnterprise(
  run: UpgradeRun,
  { nodes, oldest, health }: CheckedNodes,
): Promise<void> {
  const { to } = run.plan;
  if (to === undefined || !isEnterprise(oldest.version)) return;
  if ([health.replication_dr_mode, health.replication_performance_mode].includes('primary'))
    run.unchecked.add(`whether the replication secondaries of this cluster run ${to}. Upgrade them first`);
  if (nodes.length === 1) return;
  const isDisabled = await areAutomatedUpgradesDisabled(run);
  if (isDisabled === undefined)
    run.unchecked.add(
      'whether automated upgrades are off. Set "disable_upgrade_migration" in sys/storage/raft/autopilot/configuration, and let the token read it',
    );
  if (isDisabled !== false) return;
  throw new VaultError(
    'CLUSTER_MISMATCH',
    `${where}: automated upgrades are on, so autopilot would demote the old voters during the run, which can lose the quorum. No node was restarted. Call raft.autopilot.configure({ disable_upgrade_migration: true }) first`,
  );
}

/** A repeated upgrade of an HSM or FIPS build looks like a request for the plain build of the same version. */
export function noteKeptBuild({ plan: { to }, unchecked }: UpgradeRun, { oldest }: CheckedNodes): void {
  if (to !== undefined && isEnterpriseVariant(oldest.version, to))
    unchecked.add(
      `whether ${oldest.version} is the build that you want: ${to} covers it, so no node needs a restart`,
    );
}

/** Returns `undefined` if the setting cannot be read. */
async function areAutomatedUpgradesDisabled({ vault, call }: UpgradeRun): Promise<boolean | undefined> {
  try {
    const settings = await onActiveNode(vault, call, leader =>
      leader.raft.autopilot.configuration({ signal: call.signal }),
    );
    return settings === undefined || settings.disable_upgrade_migration;
  } catch (error) {
    if (!isBlocked(error)) throw error;
    return undefined;
  }
}
