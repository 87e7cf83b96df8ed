import type { VaultClient } from '../client.ts';
import { sleep } from '../core/wait.ts';
import { leaderWentAway } from './find-leader.ts';
import { searchLeader } from './leader-search.ts';

/** What every procedure with keys takes. */
export interface CeremonyCall {
  /** The procedure, for messages. */
  readonly where: string;
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for an active node. Default 60 000, and 10 000 for a client of a single node. */
  readonly timeoutMs?: number | undefined;
}

/** Long enough for an election. A client of a single node may only know a standby. */
const patienceMs = (vault: VaultClient): number => (vault.nodes.length > 1 ? 60_000 : 10_000);

/**
 * A client of the active node alone. OpenBao keeps an open rekey on the node that was asked and passes on only its last
 * step, so a standby must never be asked.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` when no node is active in time, `SEALED` when all nodes that answer are sealed.
 */
export async function activeNode(vault: VaultClient, call: CeremonyCall): Promise<VaultClient> {
  const { where, signal, timeoutMs = patienceMs(vault) } = call;
  const missing = (): string =>
    `no node is active among ${vault.nodes.join(', ')}; give the client all nodes of the cluster`;
  const search = { nodes: () => vault, clock: vault.clock, where, timeoutMs, signal, missing };
  return await searchLeader(search, ({ leader, views }) => {
    if (leader !== undefined) return vault.withNode(leader);
    const sealed = views.find(({ problem }) => problem === 'SEALED');
    if (sealed !== undefined && views.every(({ error }) => error !== undefined)) throw sealed.error;
    return undefined;
  });
}

/**
 * Runs `work` on the active node, and again on the next one when that goes away meanwhile. For work that may be repeated.
 */
export async function onActiveNode<Result>(
  vault: VaultClient,
  call: CeremonyCall,
  work: (leader: VaultClient) => Promise<Result>,
): Promise<Result> {
  const { where, signal, timeoutMs = patienceMs(vault) } = call;
  const { clock } = vault;
  const endsMs = clock.monotonicMs() + timeoutMs;
  for (;;) {
    const leader = await activeNode(vault, { ...call, timeoutMs: Math.max(endsMs - clock.monotonicMs(), 1) });
    try {
      return await work(leader);
    } catch (error) {
      if (!leaderWentAway(error) || clock.monotonicMs() >= endsMs) throw error;
      await sleep(clock, 200, { signal, where });
    }
  }
}
