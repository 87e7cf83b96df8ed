import type { VaultClient } from '../client.ts';
import { amendError } from '../core/amend-error.ts';
import { type PollOptions, pollUntil, type RecordFailure } from '../core/poll.ts';
import { expectOneCluster } from './expect-one-cluster.ts';
import { longWait } from './long-wait.ts';
import { describeNoLeader, type LeaderView, leads } from './no-leader.ts';
import { isNodeUnavailable, mainFailure } from './node-failure.ts';
import {
  defaultNodeTimeoutMs,
  eachNode,
  longerNodeTimeoutMs,
  type QueryNodesOptions,
  queryNodes,
  slowNodeTimeoutMs,
} from './query-nodes.ts';

type Nodes = VaultClient | readonly VaultClient[];

const twoClustersAdvice =
  'each has an active node. Check the addresses. A server that is to join must not be initialized';

export interface LeaderSearch extends Omit<PollOptions<unknown>, 'intervalMs' | 'onPoll' | 'missing'> {
  /** Describes the last poll, for the error message. Default: the state of each node, with advice. */
  readonly missing?: (views: readonly LeaderView[]) => string;
  /** Returns the nodes to query. Called before each poll. */
  readonly nodes: () => Nodes | Promise<Nodes>;
  /** True if `nodes` may list two clusters for a while, as discovery does during a switch. */
  readonly isDiscovery?: boolean;
  /** Default: 1,500 at first, and more while nodes time out. */
  readonly nodeTimeoutMs?: number | undefined;
}

/** The result of one poll of all nodes. */
export interface LeaderPoll {
  /**
   * The address of the only node that reports itself as active. It is `undefined` if two do, because one of
   * them has been deposed and does not know it yet.
   */
  readonly leader: string | undefined;
  readonly views: readonly LeaderView[];
  /** For further requests within this poll. */
  readonly limits: { readonly signal: AbortSignal; readonly nodeTimeoutMs: number };
}

/**
 * Polls `sys/leader` on all nodes until `choose` returns a value or throws.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` when the timeout expires, `CLUSTER_MISMATCH` for the leaders of two clusters.
 */
export async function searchLeader<Found>(
  search: LeaderSearch,
  choose: (poll: LeaderPoll) => Found | undefined | Promise<Found | undefined>,
): Promise<Found> {
  const { clock, timeoutMs, nodeTimeoutMs: fixedMs, missing = describeNoLeader } = search;
  let views: readonly LeaderView[] = [];
  let growingMs = defaultNodeTimeoutMs;
  const poll = async (
    signal: AbortSignal,
    failed: RecordFailure,
    limitMs: number,
  ): Promise<Found | undefined> => {
    const deadlineMs = clock.monotonicMs() + limitMs;
    const nodes = await search.nodes();
    // A node that hangs must not use up the time of the whole poll: the other responses would be lost.
    const maxMs = (deadlineMs - clock.monotonicMs()) * 0.8;
    const limits = { signal, nodeTimeoutMs: Math.max(1, Math.min(fixedMs ?? growingMs, maxMs)) };
    const lasting = views.filter(({ error }) => error && !isNodeUnavailable(error));
    views = await queryLeaderViews(nodes, limits);
    // With `timeoutMs: 0` there is no second poll, so a slow leader gets its longer time limit here.
    if (timeoutMs === 0 && fixedMs === undefined && !views.some(leads) && views.some(timedOut))
      views = await queryLeaderViews(nodes, { signal, nodeTimeoutMs: slowNodeTimeoutMs });
    if (views.some(timedOut)) growingMs = longerNodeTimeoutMs(growingMs);
    // A timeout does not show that a node's previous failure is over.
    views = views.map(
      view => lasting.find(({ address }) => address === view.address && timedOut(view)) ?? view,
    );
    const [first, second] = views.filter(leads);
    if (second !== undefined && !search.isDiscovery) {
      const leaders = eachNode(nodes).filter((_, at) => leads(views[at] as LeaderView));
      await expectOneCluster(leaders, search.where, limits, twoClustersAdvice);
    }
    const failure = mainFailure(views);
    failed(failure && !first ? amendError(failure, { message: describeNoLeader(views, []) }) : failure);
    return await choose({ leader: second === undefined ? first?.address : undefined, views, limits });
  };
  const report = longWait(clock, search.onFailure);
  // A new leader loads its data before it is active. A failure has been reported already.
  const onPoll = (): void => {
    if (!views.some(leads) && views.every(({ error }) => !error || isNodeUnavailable(error)))
      report(() => describeNoLeader(views, []));
  };
  const options = { ...search, intervalMs: 200, onPoll, missing: () => missing(views) };
  return (await pollUntil(poll, found => found !== undefined, options)) as Found;
}

/** Queries `sys/leader` on every node. A node whose request fails yields a view with the error. */
export async function queryLeaderViews(
  nodes: Nodes,
  options: QueryNodesOptions = {},
): Promise<readonly LeaderView[]> {
  const results = await queryNodes(nodes, (node, call) => node.request('GET /sys/leader', call), options);
  return results.map(({ address, response, error }) => ({
    address,
    leader: response,
    problem: error?.code,
    error,
  }));
}

/** `SESSION_EXPIRED` counts, because the time may have run out during a login. */
function timedOut({ problem }: LeaderView): boolean {
  return problem === 'TIMEOUT' || problem === 'SESSION_EXPIRED';
}
