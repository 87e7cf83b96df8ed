import type { MemberState } from '../../cluster/match-members.ts';
import { isSameSeal } from '../../cluster/seal-type.ts';
import { VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import type { NodeSeal } from '../../seal/node-seal.ts';
import { restartNode, unsealRestarted } from '../../seal/restart-node.ts';
import { isUpgraded } from './check-nodes.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { changesEdition, isEnterpriseVariant, matchesVersion } from './versions.ts';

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
    isExpectedVersion: version => matchesVersion(version, to ?? checked.oldest.version),
    async check(status) {
      const problem = await unexpectedChange(run, { ...member, status }, checked);
      if (problem !== undefined)
        throw new VaultError('NOT_CONVERGED', `${where}: ${id} came back ${problem}`);
      run.progress('unseal', id);
    },
  });
}

async function unexpectedChange(
  { vault, plan, call }: UpgradeRun,
  { address, status }: { readonly address: string; readonly status: NodeSeal },
  { oldest, product }: CheckedNodes,
): Promise<string | undefined> {
  const expected = plan.to ?? oldest.version;
  const otherSeal = 'with another seal; use migrateSeal to change the seal';
  if (status.version === undefined) return otherSeal;
  const isOtherBuild = plan.to === undefined && isEnterpriseVariant(status.version, expected);
  if (isOtherBuild || !matchesVersion(status.version, expected))
    return `with ${status.version} instead of ${expected}, and got no share`;
  if (changesEdition(oldest.version, status.version, expected))
    return `with ${status.version}, another edition than ${oldest.version}, and got no share`;
  if (status.migration || !isSameSeal(status, oldest)) return otherSeal;
  const health = await vault.withNode(address).sys.health({ signal: call.signal });
  return productOf(health) === product ? undefined : 'as another product, and got no share';
}
