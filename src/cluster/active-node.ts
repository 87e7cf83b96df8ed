import type { VaultClient } from '../client.ts';
import { amendError } from '../core/amend-error.ts';
import { explainAbort, type OnFailure } from '../core/poll.ts';
import { sleep } from '../core/wait.ts';
import { isLeaderUnavailable } from './find-leader.ts';
import { searchLeader } from './leader-search.ts';
import { describeNoLeader } from './no-leader.ts';
import { isNodeUnavailable } from './node-failure.ts';

/** The options that all key ceremonies (rekey, rehearsal, root token generation) have in common. */
export interface CeremonyCall {
  /** The name of the public function, which prefixes error messages. */
  readonly where: string;
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for an active node. Default 60,000, and 10,000 for a client of a single node. */
  readonly timeoutMs?: number | undefined;
  readonly onFailure?: OnFailure | undefined;
}

/** Long enough for an election. A single-node client gives up sooner, because its node may be a standby. */
const defaultTimeoutMs = (vault: VaultClient): number => (vault.nodes.length > 1 ? 60_000 : 10_000);

/**
 * Waits for the active node, and returns a client that is pinned to it. Ceremonies must never talk to a
 * standby: OpenBao keeps a pending rekey on the node that received the request, and forwards only the last
 * step.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` when no node is active in time, `SEALED` when all nodes that
 *   respond are sealed.
 */
export async function activeNode(vault: VaultClient, call: CeremonyCall): Promise<VaultClient> {
  const { where, signal, onFailure, timeoutMs = defaultTimeoutMs(vault) } = call;
  const search = { nodes: () => vault, clock: vault.clock, where, timeoutMs, signal, onFailure };
  return await searchLeader(search, ({ leader, views }) => {
    if (leader !== undefined) return vault.withNode(leader);
    const sealed = views.find(({ problem }) => problem === 'SEALED')?.error;
    if (sealed === undefined || views.some(({ error }) => error === undefined)) return undefined;
    if (views.every(({ error }) => error && isNodeUnavailable(error))) throw sealed;
    throw amendError(sealed, { message: `${where}: ${describeNoLeader(views)}` });
  });
}

/**
 * Runs `work` on the active node, and retries it on the next leader if that node fails or steps down. `work`
 * must be idempotent.
 */
export async function onActiveNode<Result>(
  vault: VaultClient,
  call: CeremonyCall,
  work: (leader: VaultClient) => Promise<Result>,
): Promise<Result> {
  const { where, signal, timeoutMs = defaultTimeoutMs(vault) } = call;
  const { clock } = vault;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  let failure: unknown;
  try {
    for (;;) {
      const leader = await activeNode(vault, {
        ...call,
        timeoutMs: Math.max(deadlineMs - clock.monotonicMs(), 1),
      });
      try {
        return await work(leader);
      } catch (error) {
        if (!isLeaderUnavailable(error) || clock.monotonicMs() >= deadlineMs) throw error;
        failure = error;
        await sleep(clock, 200, { signal, where });
      }
    }
  } catch (error) {
    throw explainAbort(error, failure);
  }
}
