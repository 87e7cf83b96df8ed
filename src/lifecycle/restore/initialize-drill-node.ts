import type { VaultClient } from '../../client.ts';
import { addressOf } from '../../cluster/cluster-node.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { findLeader } from '../../cluster/find-leader.ts';
import { expectPause, withoutAbort } from '../../cluster/report-silence.ts';
import { isShamir } from '../../cluster/seal-type.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { unsealNode } from '../../seal/unseal-node.ts';
import type { DrillNode } from './restore-drill-plan.ts';

/** Initializes the first node as a single-node cluster, with throwaway keys. */
export async function initializeDrillNode(
  nodes: readonly DrillNode[],
  signal: AbortSignal | undefined,
): Promise<VaultClient> {
  for (const node of nodes) {
    const status = await node.vault.sys.sealStatus({ signal });
    expectRaftStorage([{ address: addressOf(node), status }], 'start', 'Start the servers with raft');
    if (status.initialized) {
      throw new InvalidInputError(
        'start',
        `${addressOf(node)} is initialized already; a drill needs empty servers, it would overwrite what is there`,
      );
    }
  }
  const { vault } = nodes[0] as DrillNode;
  const shamir = isShamir(await vault.sys.sealStatus({ signal }));
  // The server responds only after its first election, which takes up to 10 s.
  const initResult = await expectPause(signal, () =>
    vault.sys.init(
      shamir ? { secret_shares: 1, secret_threshold: 1 } : { recovery_shares: 1, recovery_threshold: 1 },
      { signal: withoutAbort(signal) },
    ),
  );
  if (shamir) await unsealNode(vault, initResult.keys, { signal });
  const root = vault.withToken(initResult.root_token);
  await findLeader(root, { signal, timeoutMs: 60_000 });
  return root;
}
