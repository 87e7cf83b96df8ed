import { withFailure } from '../core/amend-error.ts';
import { VaultError } from '../core/errors.ts';
import { pollAtMost, type RecordFailure } from '../core/poll.ts';
import { mayBeFromMock } from '../http/errors/intermediary.ts';
import { addressOf, type ClusterNode } from './cluster-node.ts';
import { isLeaderUnavailable } from './find-leader.ts';
import { isActive } from './leader-search.ts';
import { mainFailure } from './node-failure.ts';
import type { NodeWaits } from './poll-nodes.ts';
import { queryNode } from './query-nodes.ts';
import { setupAdvice } from './standby-setup.ts';

/**
 * A node that steps down stays out of elections for 10 s. If it still leads after this time, it was
 * re-elected and must step down again.
 */
const stepDownAgainMs = 15_000;

/**
 * - `returned`: another node was elected and failed, and the old leader is active again.
 * - `looping`: the other nodes are elected in turn, and each fails.
 */
type Outcome = 'transferred' | 'returned' | 'looping' | 'not-transferred' | 'no-leader';

interface TransferOptions {
  /** The headers of the step-down request. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Restarts one of two nodes that keep electing each other. Meanwhile the other can elect only the old leader. */
  readonly endLoop?: () => Promise<void>;
}

/**
 * Lets the leader step down, and waits until another node is active. Only that proves that a node's configuration lets
 * it lead. If none can, the old leader is active again after 10 s, unless raft keeps passing it over.
 *
 * @throws {@link VaultError} `NOT_CONVERGED`, or the error of the step-down.
 */
export async function transferLeadership(
  leader: ClusterNode,
  others: readonly ClusterNode[],
  call: NodeWaits['call'],
  { endLoop, ...request }: TransferOptions = {},
): Promise<void> {
  const { clock, sys } = leader.vault;
  const { where, signal } = call;
  /** The successors that the old leader has named, in order. A node announces itself before it runs its setup. */
  const elected: string[] = [];
  let ownAddress: string | undefined;
  let requestedAtMs = Number.NEGATIVE_INFINITY;
  let rejection: VaultError | undefined;
  let cause: VaultError | undefined;

  const poll = async (failed: RecordFailure): Promise<Outcome> => {
    const views = await Promise.all(
      [leader, ...others].map(({ vault }) =>
        queryNode(vault, (node, options) => node.sys.leader(options), { signal, nodeTimeoutMs: 5000 }),
      ),
    );
    cause = rejection ?? mainFailure(views);
    failed(cause);
    const active = views.find(({ response }) => response !== undefined && isActive(response));
    const named = views[0]?.response?.leader_address;
    const isOverdue = clock.monotonicMs() - requestedAtMs >= stepDownAgainMs;
    if (active === undefined) {
      if (named && named !== ownAddress && named !== elected.at(-1)) elected.push(named);
      return isOverdue && elected.length > new Set(elected).size ? 'looping' : 'no-leader';
    }
    if (active.address !== addressOf(leader)) return 'transferred';
    if (elected.length > 0) return 'returned';
    if (isOverdue) {
      ownAddress = named;
      requestedAtMs = clock.monotonicMs();
      rejection = undefined;
      await sys.stepDown({ ...request, signal }).catch(error => {
        if (!isLeaderUnavailable(error) || mayBeFromMock(error)) throw error;
        rejection = error;
      });
    }
    return 'not-transferred';
  };
  const until = (...outcomes: Outcome[]): Promise<Outcome> =>
    pollAtMost(poll, seen => outcomes.includes(seen), { ...call, clock, intervalMs: 250 });

  let outcome = await until('transferred', 'returned', 'looping');
  if (outcome === 'looping') {
    await endLoop?.();
    outcome = await until('transferred', 'returned');
  }
  if (outcome === 'transferred') return;
  const state = outcome === 'returned' ? ', which is active again' : '';
  const message = `${where}: could not get another node to take over from ${leader.id}${state}; ${setupAdvice}`;
  throw new VaultError('NOT_CONVERGED', withFailure(message, cause), { cause });
}
