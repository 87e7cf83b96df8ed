import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { isShamir } from '../../cluster/seal-type.ts';
import { isVaultError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { type OnFailure, pollCall, pollUntil } from '../../core/poll.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import { sealKeyAdvice } from '../../seal/rejection.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { unsealEach } from '../../seal/unseal-each.ts';
import { unsealOnce } from '../../seal/unseal-node.ts';
import { defaultUnsealMs } from '../../seal/until-unsealed.ts';
import { formatShare } from '../../shamir/share-text.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { JoinedNode } from '../members/joined-node.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { guardPendingJoin } from './guard-pending-join.ts';
import type { KnownKeys } from './known-keys.ts';

/**
 * Unseals the initialized nodes. After a power cut, a majority of them must be unsealed before one can become
 * the leader.
 *
 * @throws {@link NotConvergedError} `SEALED` when key shares are needed and none are known,
 *   `ALREADY_INITIALIZED` when someone else is bootstrapping the cluster, and any error that `unsealNode`
 *   throws.
 */
export async function unsealMembers(
  run: BootstrapRun,
  statuses: readonly SealStatus[],
  keys: KnownKeys,
): Promise<void> {
  if (run.ledger.planOnly) return expectUnsealed(statuses);
  const failures: unknown[] = [];
  const members = run.nodes.filter((_, index) => statuses[index]?.initialized === true);
  // While someone else is bootstrapping a cluster, only its first node is initialized.
  const isBeingBootstrapped = keys.none && members.length < run.nodes.length;
  await unsealAll(run, members, async node => {
    try {
      await unsealMember(run, node, keys, isBeingBootstrapped ? 'ALREADY_INITIALIZED' : 'SEALED');
    } catch (error) {
      // A node whose join was interrupted cannot be unsealed before its leader is. It is unsealed later, when
      // it joins again.
      if (!isVaultError(error, 'SERVER_ERROR') && !isSealedElsewhere(error)) throw error;
      failures.push(error);
    }
  });
  if (failures.length === members.length && failures.length > 0) throw failures[0];
}

/**
 * Unseals each node, and attempts all of them before it throws. With auto-unseal there is nothing to attempt,
 * so the first timeout ends the wait.
 */
export async function unsealAll(
  run: BootstrapRun,
  nodes: readonly ClusterNode[],
  unseal: (node: ClusterNode) => Promise<void>,
): Promise<void> {
  if (run.statuses.some(isShamir)) return await unsealEach(nodes, unseal);
  for (const node of nodes) await unseal(node);
}

export async function unsealMember(
  run: BootstrapRun,
  node: ClusterNode,
  keys: KnownKeys,
  codeWithoutShares: VaultErrorCode = 'SEALED',
): Promise<void> {
  const status = await node.vault.sys.sealStatus(run.call);
  if (!status.sealed) return run.report('unseal', 'skipped', node, 'is unsealed already');
  run.report('unseal', 'started', node);
  if (isShamir(status)) {
    const shares = await keys.shares();
    if (shares === undefined) throw noShares(run, node, codeWithoutShares);
    await unsealWithShares(run, node, shares);
  } else await untilAutoUnsealed(run, node);
  run.report('unseal', 'done', node);
}

/** The node may be one whose join an earlier run began. It then needs the shares again if it drops them after a rekey. */
async function unsealWithShares(run: BootstrapRun, node: ClusterNode, shares: ShareSource): Promise<void> {
  const guard = guardPendingJoin(run, node);
  const onFailure: OnFailure = ({ message }) => run.reportWait(message);
  let sent: readonly string[] = [];
  let joined: JoinedNode | undefined;
  const whileSealed = async (signal: AbortSignal): Promise<void> => {
    if (!run.hasRaft) return;
    joined ??= new JoinedNode(node.vault, sent, false, onFailure);
    await joined.resendIfDropped(signal);
  };
  const timeoutMs = Math.max(run.timeoutMs, defaultUnsealMs);
  await unsealOnce(
    node.vault,
    shares,
    { ...run.unsealOptions(), timeoutMs, onFailure, whileSealed },
    {
      unlessKnown(set, submit) {
        sent = set.map(({ bytes }) => formatShare(bytes, 'hex'));
        return guard?.unlessKnown(set, submit) ?? submit();
      },
    },
  );
}

function expectUnsealed(statuses: readonly SealStatus[]): void {
  if (statuses.some(status => !status.sealed)) return;
  const advice = statuses.some(isShamir)
    ? '"planOnly" does not unseal: use unsealNode first'
    : `With auto-unseal, a node unseals itself when it starts. ${sealKeyAdvice}`;
  throw new VaultError(
    'SEALED',
    `bootstrapCluster: every node is sealed, so the cluster cannot be compared with the plan. ${advice}`,
  );
}

function noShares(run: BootstrapRun, node: ClusterNode, code: VaultErrorCode): NotConvergedError {
  const { plan } = run;
  const store = plan.keyStore === undefined ? '' : `, and no shares could be read from ${plan.keyStore.name}`;
  return new NotConvergedError(
    'bootstrapCluster',
    [
      `key shares: ${addressOf(node)} is sealed${store}. Get them from their holders or from whoever initialized it, and pass them as "shares". ` +
        'If the cluster was never used and its keys were never stored, stop this node, move its data directory aside, start it with an empty one, and run this again',
    ],
    { code },
  );
}

/** Returns whether the error comes from a sealed leader, relayed by the node that is trying to join it. */
function isSealedElsewhere(error: unknown): boolean {
  return isVaultError(error, 'SEALED') && !(error instanceof NotConvergedError);
}

async function untilAutoUnsealed(run: BootstrapRun, node: ClusterNode): Promise<void> {
  await pollUntil(
    (signal, failed) => node.vault.sys.sealStatus(pollCall(signal, failed)),
    status => !status.sealed,
    {
      pollTimeoutMs: 5000,
      ...run.pollOptions(node, 250),
      onPoll: run.whenSlow(node, 'has not unsealed itself yet'),
      missing: () => `${addressOf(node)} has not unsealed itself. ${sealKeyAdvice}`,
    },
  );
}
