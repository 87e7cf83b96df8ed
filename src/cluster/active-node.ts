import type { VaultClient } from '../client.ts';
import { pollUntil } from '../core/poll.ts';
import { sleep } from '../core/wait.ts';
import { askNodes, defaultNodeTimeoutMs, longerNodeTimeoutMs } from './ask-nodes.ts';
import { isActive, leaderWentAway } from './find-leader.ts';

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
  let nodeTimeoutMs = defaultNodeTimeoutMs;
  const found = await pollUntil(
    async (signal, lookMs) => {
      const answers = await askNodes(vault, (node, call) => node.request('GET /sys/leader', call), {
        signal,
        nodeTimeoutMs: Math.min(nodeTimeoutMs, lookMs * 0.8),
      });
      if (answers.some(({ error }) => error?.code === 'TIMEOUT'))
        nodeTimeoutMs = longerNodeTimeoutMs(nodeTimeoutMs);
      const active = answers.filter(({ answer }) => answer !== undefined && isActive(answer));
      // Two of them: one was deposed and has not noticed.
      if (active.length === 1) return vault.withNode((active[0] as { readonly address: string }).address);
      const sealed = answers.find(({ error }) => error?.code === 'SEALED');
      if (sealed !== undefined && answers.every(({ error }) => error !== undefined)) throw sealed.error;
      return undefined;
    },
    node => node !== undefined,
    {
      clock: vault.clock,
      where,
      timeoutMs,
      intervalMs: 200,
      signal,
      missing: () =>
        `no node is active among ${vault.nodes.join(', ')}; give the client all nodes of the cluster`,
    },
  );
  return found as VaultClient;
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
