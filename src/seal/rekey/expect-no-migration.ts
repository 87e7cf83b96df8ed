import type { VaultClient } from '../../client.ts';
import { defaultNodeTimeoutMs, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { checkSeal, describePendingMigration } from '../pending-migration.ts';
import type { RekeyCall } from './rekey-attempt.ts';

interface Stage {
  /** Whether the verification of the new shares follows at once. */
  readonly isLast?: boolean;
  /** What to do once the migration is over. */
  readonly next?: string;
}

/**
 * Rejects a rekey that a seal migration would undo.
 *
 * @param node - The node that runs the rekey.
 */
export async function expectNoMigration(
  vault: VaultClient,
  node: VaultClient,
  { where, signal }: RekeyCall,
  { isLast = false, next = 'run this again' }: Stage = {},
): Promise<void> {
  // An earlier check only spares the holders their work, so it does not wait for a slow node.
  const limits = { signal, nodeTimeoutMs: isLast ? slowNodeTimeoutMs : defaultNodeTimeoutMs };
  const seal = await checkSeal(node, limits);
  // OpenBao keeps a rekey across elections, and would store its key under a seal that the cluster has left meanwhile.
  const problem = seal?.storedType
    ? `a seal migration to "${seal.storedType}" has begun during this rekey`
    : await describePendingMigration(vault, seal?.type ?? 'shamir', limits);
  if (problem !== undefined)
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: ${problem}. Finish it or roll it back with migrateSeal, and then ${next}`,
    );
}
