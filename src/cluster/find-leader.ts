import type { VaultClient } from '../client.ts';
import { isVaultError } from '../core/errors.ts';
import { pollUntil } from '../core/poll.ts';
import type { Leader } from '../sys/routes.ts';
import {
  type AskNodesOptions,
  askNodes,
  defaultNodeTimeoutMs,
  longerNodeTimeoutMs,
  patientNodeTimeoutMs,
} from './ask-nodes.ts';
import { type LeaderView, noLeader } from './no-leader.ts';
import { type SealedCluster, sealedCluster } from './sealed-cluster.ts';

export interface FindLeaderOptions {
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for an election to end. Default 0: one look. */
  readonly timeoutMs?: number | undefined;
  /**
   * Where the nodes are, asked anew at each look: for clusters whose nodes come and go, such as
   * `() => nodesFromSrv('_vault._tcp.example.org')`. All of them may be sent the client's token. Default: the nodes
   * of the client.
   */
  readonly discover?: (() => readonly string[] | Promise<readonly string[]>) | undefined;
  /**
   * How long one node may take to answer; less when the look has less time than that. Default: 1500 at first, and up to
   * 10 000 while nodes time out. Without `timeoutMs`, nodes get 8000 more if one timed out and none leads.
   */
  readonly nodeTimeoutMs?: number | undefined;
}

/**
 * Finds the active node among the nodes of a client, and returns a client for it alone, whose `nodes[0]` is its address.
 * All nodes are asked at the same time, and only one that says of itself that it is active counts: a standby keeps naming
 * a dead leader.
 *
 * An election is waited for, for `timeoutMs`. When all nodes are sealed there will be none until a person unseals them:
 * that is thrown at once, also while someone hands in key shares. Nodes that a KMS unseals get 15 s. When only some are
 * sealed and the others are away, one that comes back may still lead, so the wait goes on.
 *
 * Wire: `GET /sys/leader` on every node, `GET /sys/seal-status` when all are sealed. Token: none. Retried: until
 * `timeoutMs`.
 *
 * @throws {@link VaultError} `SEALED` or `NOT_INITIALIZED` when that is so of all nodes; `NO_ACTIVE_NODE`, with what each
 *   node said.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { findLeader } from '@org/vault-lifecycle/lifecycle';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const leader = await findLeader(vault, { timeoutMs: 30_000 });
 * console.log(leader.nodes[0]);
 * ```
 */
export async function findLeader(vault: VaultClient, options: FindLeaderOptions = {}): Promise<VaultClient> {
  return await lookForLeader(vault, 'findLeader', options, (views, known) => {
    const [leader, other] = views.filter(leads);
    // Two of them: one was deposed and does not know it yet. The next look shows which.
    return leader === undefined || other !== undefined ? undefined : known.withNode(leader.address);
  });
}

/** The leader among several nodes. A single one is taken as it is: standbys forward. */
export async function leaderAmong(vault: VaultClient, options: FindLeaderOptions): Promise<VaultClient> {
  return vault.nodes.length === 1 ? vault : await findLeader(vault, options);
}

/**
 * The leader for a procedure that must not reach a standby: found among several nodes, or the one node that the
 * client has when that is the leader, or has no cluster. A standby alone is refused at once when it knows of a
 * leader elsewhere.
 */
export async function leaderFor(
  vault: VaultClient,
  where: string,
  options: FindLeaderOptions = {},
): Promise<VaultClient> {
  if (vault.nodes.length > 1) return await findLeader(vault, options);
  return await lookForLeader(vault, where, options, views => {
    const [view] = views as readonly [LeaderView];
    if (leads(view)) return vault;
    if ((view.leader?.leader_address ?? '') !== '') throw noLeader(where, views);
    return undefined;
  });
}

/** Looks until `choose` has found one, the time is over, or nobody can lead before someone acts. */
async function lookForLeader(
  vault: VaultClient,
  where: string,
  options: FindLeaderOptions,
  choose: (views: readonly LeaderView[], known: VaultClient) => VaultClient | undefined,
): Promise<VaultClient> {
  const { signal, timeoutMs = 0, discover } = options;
  const { clock } = vault;
  let views: readonly LeaderView[] = [];
  let sealed: SealedCluster | undefined;
  let sealedSinceMs: number | undefined;
  let nodeTimeoutMs = defaultNodeTimeoutMs;
  const look = async (during: AbortSignal, limitMs: number): Promise<VaultClient | undefined> => {
    const sinceMs = clock.monotonicMs();
    const known = discover === undefined ? vault : vault.withNodes(await discover());
    const limits = patience(
      options.nodeTimeoutMs ?? nodeTimeoutMs,
      during,
      limitMs - (clock.monotonicMs() - sinceMs),
    );
    views = await askForLeader(known, limits);
    // There is no next look that could wait longer.
    if (timeoutMs === 0 && options.nodeTimeoutMs === undefined && mayBeSlowLink(views))
      views = await askForLeader(known, { signal: during, nodeTimeoutMs: patientNodeTimeoutMs });
    if (views.some(({ problem }) => problem === 'TIMEOUT'))
      nodeTimeoutMs = longerNodeTimeoutMs(nodeTimeoutMs);
    if (views.some(({ problem }) => problem !== 'SEALED')) {
      sealed = sealedSinceMs = undefined;
      return choose(views, known);
    }
    sealedSinceMs ??= sinceMs;
    sealed = await sealedCluster(known, where, { ...limits, sealedForMs: sinceMs - sealedSinceMs });
    if (sealed?.final === true) throw sealed.error;
    return undefined;
  };
  const poll = { clock, where, timeoutMs, intervalMs: 200, signal, missing: () => '' };
  try {
    return (await pollUntil(look, found => found !== undefined, poll)) as VaultClient;
  } catch (error) {
    if (!isVaultError(error, 'NOT_CONVERGED')) throw error;
    throw sealed?.error ?? noLeader(where, views);
  }
}

/** Nobody leads, unless it is a node that was too slow. */
function mayBeSlowLink(views: readonly LeaderView[]): boolean {
  return !views.some(leads) && views.some(({ problem }) => problem === 'TIMEOUT');
}

/** A node that hangs must not use up the time of the whole look: the other answers would be lost. */
function patience(
  nodeTimeoutMs: number,
  signal: AbortSignal,
  lookMs: number,
): { readonly signal: AbortSignal; readonly nodeTimeoutMs: number } {
  return { signal, nodeTimeoutMs: Math.max(1, Math.min(nodeTimeoutMs, lookMs * 0.8)) };
}

/** Asks every node who leads. A node that does not answer is a view too. */
export async function askForLeader(
  nodes: VaultClient | readonly VaultClient[],
  options: AskNodesOptions = {},
): Promise<readonly LeaderView[]> {
  const answers = await askNodes(nodes, (node, call) => node.request('GET /sys/leader', call), options);
  return answers.map(({ address, answer, error }) => ({ address, leader: answer, problem: error?.code }));
}

/** Whether a request failed because the leader died, stepped down, was sealed or hangs. The next leader may answer it. */
export function leaderWentAway(error: unknown): boolean {
  return (
    isVaultError(error, 'NO_ACTIVE_NODE') ||
    isVaultError(error, 'NETWORK') ||
    isVaultError(error, 'TIMEOUT') ||
    isVaultError(error, 'SERVER_ERROR') ||
    isVaultError(error, 'SEALED')
  );
}

/** Storage without a cluster has no leader, and its only node is always the right one. */
export function isActive(leader: Leader): boolean {
  return leader.is_self === true || !leader.ha_enabled;
}

function leads({ leader }: LeaderView): boolean {
  return leader !== undefined && isActive(leader);
}
