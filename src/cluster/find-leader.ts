import type { VaultClient } from '../client.ts';
import { type ClientOrSession, clientOf } from '../core/client-of.ts';
import { isVaultError } from '../core/errors.ts';
import { checkWaits } from './check-waits.ts';
import { searchLeader } from './leader-search.ts';
import { type LeaderView, noLeader } from './no-leader.ts';
import { type SealedCluster, sealedCluster } from './sealed-cluster.ts';

export interface FindLeaderOptions {
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for an election to end. Default 0: ask once. */
  readonly timeoutMs?: number | undefined;
  /**
   * Where the nodes are, called for each poll: for clusters whose nodes come and go, such as
   * `() => nodesFromSrv('_vault._tcp.example.org')`. All of them may be sent the client's token. Default: the nodes
   * of the client.
   */
  readonly discover?: (() => readonly string[] | Promise<readonly string[]>) | undefined;
  /**
   * How long one node may take to answer; less when the poll has less time than that. Default: 1500 at first, and up to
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
 * sealed and the others are unreachable, one that comes back may still lead, so the wait goes on.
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
export async function findLeader(
  vault: ClientOrSession<VaultClient>,
  options: FindLeaderOptions = {},
): Promise<VaultClient> {
  const client = clientOf(vault);
  checkWaits(options, 'timeoutMs', 'nodeTimeoutMs');
  return await waitForLeader(client, 'findLeader', options);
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
  await waitForLeader(vault, where, options, views => Boolean(views[0]?.leader?.leader_address));
  return vault;
}

/** Waits until a node leads, the time is over, or none of these nodes can lead before someone acts. */
async function waitForLeader(
  vault: VaultClient,
  where: string,
  { signal, timeoutMs = 0, nodeTimeoutMs, discover }: FindLeaderOptions,
  leadsElsewhere?: (views: readonly LeaderView[]) => boolean,
): Promise<VaultClient> {
  const { clock } = vault;
  let known = vault;
  let last: readonly LeaderView[] = [];
  let sealed: SealedCluster | undefined;
  let sealedSinceMs: number | undefined;
  const nodes = async (): Promise<VaultClient> => {
    if (discover !== undefined) known = vault.withNodes(await discover());
    return known;
  };
  const search = { nodes, clock, where, timeoutMs, nodeTimeoutMs, signal, missing: () => '' };
  try {
    return await searchLeader(search, async ({ leader, views, limits }) => {
      if (leader !== undefined) return known.withNode(leader);
      if (leadsElsewhere?.(views)) throw noLeader(where, views);
      last = views;
      if (views.some(({ problem }) => problem !== 'SEALED')) {
        sealed = sealedSinceMs = undefined;
        return undefined;
      }
      sealedSinceMs ??= clock.monotonicMs();
      sealed = await sealedCluster(known, where, {
        ...limits,
        sealedForMs: clock.monotonicMs() - sealedSinceMs,
      });
      if (sealed?.final === true) throw sealed.error;
      return undefined;
    });
  } catch (error) {
    if (!isVaultError(error, 'NOT_CONVERGED')) throw error;
    throw sealed?.error ?? noLeader(where, last);
  }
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
