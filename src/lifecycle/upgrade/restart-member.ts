import { isSameSeal } from '../../cluster/seal-type.ts';
import { VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import { restartNode, unsealRestarted } from '../../seal/restart-node.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { awaitsUnseal } from './check-nodes.ts';
import type { MemberState } from './identify-members.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { changesEdition, matchesVersion } from './versions.ts';

/** Restarts a member, checks the new process before it receives a key share, and returns when it is unsealed. */
export async function restartMember(
  run: UpgradeRun,
  member: MemberState,
  checked: CheckedNodes,
): Promise<void> {
  const { id } = member;
  const { to, shares } = run.plan;
  const changesVersion = to !== undefined;
  // A rolling restart cannot know that a sealed node has the new configuration.
  if (!changesVersion || !awaitsUnseal(run, member)) {
    run.progress('restart', id);
    const isProven = await restartNode(run, member, {
      restart: run.plan.restart.bind(run.plan),
      changesVersion,
    });
    // In an upgrade, the version will show whether the node has restarted.
    if (!isProven && !changesVersion) run.unchecked.add(`whether ${id} restarted: it was never seen down`);
  }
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
  { address, status }: { readonly address: string; readonly status: SealStatus },
  { oldest, product }: CheckedNodes,
): Promise<string | undefined> {
  const expected = plan.to ?? oldest.version;
  if (!matchesVersion(status.version, expected))
    return `with ${status.version} instead of ${expected}, and got no share`;
  if (changesEdition(oldest.version, status.version, expected))
    return `with ${status.version}, another edition than ${oldest.version}, and got no share`;
  if (status.migration || !isSameSeal(status, oldest))
    return 'with another seal; use migrateSeal to change the seal';
  const health = await vault.withNode(address).sys.health({ signal: call.signal });
  return productOf(health) === product ? undefined : 'as another product, and got no share';
}
