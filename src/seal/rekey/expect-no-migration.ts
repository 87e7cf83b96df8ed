import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';
import { checkSeal, describePendingMigration } from '../pending-migration.ts';
import type { RekeyCall } from './rekey-attempt.ts';

/**
 * Rejects a rekey that a seal migration would undo.
 *
 * @param before - The key generation of the cluster when this run began.
 * @param verifier - The node that is about to verify the new shares.
 */
export async function expectNoMigration(
  vault: VaultClient,
  before: KeyMark,
  { where, signal }: RekeyCall,
  verifier?: VaultClient,
): Promise<void> {
  // OpenBao keeps a rekey across elections, and would store its key under a seal that the cluster has left meanwhile.
  const storedType = verifier && (await checkSeal(verifier, signal))?.storedType;
  const problem = storedType
    ? `a seal migration to "${storedType}" has begun during this rekey`
    : await describePendingMigration(vault, before, signal);
  if (problem === undefined) return;
  const next = verifier ? 'start again with an empty key store' : 'run this again';
  throw new VaultError(
    'CLUSTER_MISMATCH',
    `${where}: ${problem}. Finish it or roll it back with migrateSeal, and then ${next}`,
  );
}
