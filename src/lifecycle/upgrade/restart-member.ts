import type { MemberState } from '../../cluster/match-members.ts';
import { isSameSeal } from '../../cluster/seal-type.ts';
import { VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import type { NodeSeal } from '../../seal/node-seal.ts';
import { restartNode, unsealRestarted } from '../../seal/restart-node.ts';
import { isUpgraded } from './check-nodes.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { findLeadership } from './rollback.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { changesEdition, isEnterpriseVariant, isNewer, matchesVersion } from './versions.ts';

export async function restartMember(run: UpgradeRun, member: MemberState): Promise<void> {
  const { plan } = run;
  const changesVersion = plan.to !== undefined && !isUpgraded(run, member);
  run.progress('restart', member.id);
  const isProven = await restartNode(run, member, { restart: plan.restart, changesVersion });
  // In an upgrade, the version will show whether the node has restarted.
  if (!isProven && !changesVersion)
    run.unchecked.add(`whether ${member.id} restarted: it was never seen down`);
}

/** Checks the new process before it receives a key share, and returns when it is unsealed. */
export async function unsealMember(
  run: UpgradeRun,
  member: MemberState,
  checked: CheckedNodes,
): Promise<void> {
  const { id } = member;
  const { to, shares } = run.plan;
  await unsealRestarted(run, member, {
    shares,
    // A version that the node did not have cannot be the old process, and with auto-unseal it is urgent.
    mayBeOldProcess: version =>
      !matchesVersion(version, to ?? checked.oldest.version) &&
      (version === undefined || version === (member.status?.version ?? version)),
    async check(status) {
      const problem = await unexpectedChange(run, { ...member, status }, checked);
      if (problem !== undefined)
        throw new VaultError('NOT_CONVERGED', `${where}: ${id} came back ${problem}`);
      run.progress('unseal', id);
    },
  });
}

async function unexpectedChange(
  run: UpgradeRun,
  { address, status }: { readonly address: string; readonly status: NodeSeal },
  { oldest, product }: CheckedNodes,
): Promise<string | undefined> {
  const { vault, plan, call } = run;
  const { version } = status;
  const expected = plan.to ?? oldest.version;
  const otherSeal = 'with another seal; use migrateSeal to change the seal';
  if (version === undefined) return otherSeal;
  const wrongBuild = async (problem: string): Promise<string> =>
    status.sealed && (!status.recovery_seal || status.migration)
      ? `${problem}, and got no share`
      : `${problem}. ${await adviceOnUnsealed(run, address, version, oldest.version)}`;
  const isOtherBuild = plan.to === undefined && isEnterpriseVariant(version, expected);
  if (isOtherBuild || !matchesVersion(version, expected))
    return await wrongBuild(`with ${version} instead of ${expected}`);
  if (changesEdition(oldest.version, version, expected))
    return await wrongBuild(`with ${version}, another edition than ${oldest.version}`);
  if (status.migration || !isSameSeal(status, oldest)) return otherSeal;
  const health = await vault.withNode(address).sys.health({ signal: call.signal });
  return productOf(health) === product ? undefined : await wrongBuild('as another product');
}

/** A node that needs no share from this run can be elected at any moment, so it needs the version that has last led. */
async function adviceOnUnsealed(
  run: UpgradeRun,
  address: string,
  version: string,
  old: string,
): Promise<string> {
  run.unexpectedVersions.add(version);
  const newer = isNewer(version, old) ? version : run.plan.to;
  const found =
    newer === undefined ? undefined : await findLeadership(run, { newer, old, restarting: address });
  const install = 'check what "restart" installs';
  const urgent = 'It unseals without this run, and can damage the data if it is elected, so stop it now';
  if (found?.hasLed === 'yes')
    return found.version === version
      ? `That version has led already, so leave it running, and ${install}`
      : `${urgent}, and start ${found.version} on it`;
  if (version === old) return `It has kept its version, so ${install}`;
  if (found?.hasLed === 'unknown') return `${urgent}. Start ${old} on it only if no newer version has led`;
  return `${urgent}, and start ${old} on it`;
}
