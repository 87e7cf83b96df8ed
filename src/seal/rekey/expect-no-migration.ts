import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import { checkSeal, describePendingMigration } from '../pending-migration.ts';
import type { RekeyCall } from './rekey-attempt.ts';

/**
 * Rejects a rekey that a seal migration would undo.
 *
 * @param node - The node that runs the rekey.
 * @param next - What to do once the migration is over.
 */
export async function expectNoMigration(
  vault: VaultClient,
  node: VaultClient,
  { where, signal }: RekeyCall,
  next: string = 'run this again',
): Promise<void> {
  const seal = await checkSeal(node, signal);
  // OpenBao keeps a rekey across elections, and would store its key under a seal that the cluster has left meanwhile.
  const problem = seal?.storedType
    ? `a seal migration to "${seal.storedType}" has begun during this rekey`
    : await describePendingMigration(vault, seal?.type ?? 'shamir', signal);
  if (problem !== undefined)
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: ${problem}. Finish it or roll it back with migrateSeal, and then ${next}`,
    );
}
