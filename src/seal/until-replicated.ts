import type { VaultClient } from '../client.ts';
import { askNodes, eachNode, patientNodeTimeoutMs } from '../cluster/ask-nodes.ts';
import { pollUntil } from '../core/poll.ts';

/** How far the log of each node that answers is, by address. */
type Progress = ReadonlyMap<string, bigint>;

/**
 * Waits until every node that answers has applied what was written before. A node that is killed between the new keys and
 * the new threshold has a mix of both, which no shares open: its data directory must be deleted then.
 *
 * Wire: `GET /sys/leader`. Token: none. Gives up after 10 s without an error: the work that it waits for is done.
 */
export async function untilReplicated(vault: VaultClient, where: string): Promise<void> {
  let nodes = eachNode(vault);
  const look = async (field: 'raft_committed_index' | 'raft_applied_index'): Promise<Progress> => {
    // A node that is away or sealed is not waited for, and one that hangs only once.
    const answers = await askNodes(nodes, (node, call) => node.sys.leader(call), {
      nodeTimeoutMs: patientNodeTimeoutMs,
    });
    nodes = nodes.filter((_, index) => answers[index]?.error?.code !== 'TIMEOUT');
    return new Map(
      answers.flatMap(({ address, answer }) =>
        answer ? [[address, BigInt(answer[field] ?? 0)] as const] : [],
      ),
    );
  };
  const written = [...(await look('raft_committed_index')).values()].reduce(
    (most, index) => (index > most ? index : most),
    0n,
  );
  await pollUntil(
    () => look('raft_applied_index'),
    progress => [...progress.values()].every(index => index >= written),
    { clock: vault.clock, where, timeoutMs: 10_000, intervalMs: 50, missing: () => 'a node is behind' },
  ).catch(() => {});
}
