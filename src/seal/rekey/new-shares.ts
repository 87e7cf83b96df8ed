import { extendMessage } from '../../core/amend-error.ts';
import { tagError } from '../../core/error-tag.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { diagnose } from '../../shamir/diagnose.ts';
import type { RekeyResult } from '../../sys/key-routes.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { ClusterKeys } from '../stores/key-store.ts';
import { redactKeys } from '../stores/redact-keys.ts';
import { callOnKeys, type RetryOptions, saveKeys } from '../stores/save-keys.ts';
import type { ShareChange } from './rekey-plan.ts';

/** Saves the new shares in the key store, and passes them to `onKeys`. */
export async function storeNewShares(
  plan: ShareChange,
  created: RekeyResult,
  byKms: boolean,
  retry: RetryOptions,
): Promise<void> {
  const { keys, keys_base64 } = created;
  const handed: ClusterKeys = byKms
    ? { recovery_keys: keys, recovery_keys_base64: keys_base64 }
    : { keys, keys_base64 };
  try {
    if (plan.keyStore) await saveKeys(plan.keyStore, handed, retry);
    await callOnKeys(plan, handed, retry);
  } catch (error) {
    throw notStored(error, handed);
  }
}

/**
 * Saves the stored shares again, because an interrupted run may have reached fewer stores than the plan
 * requires.
 */
export async function saveAgain({ keyStore }: ShareChange, retry: RetryOptions): Promise<void> {
  const stored = await keyStore?.load();
  if (keyStore === undefined || stored === undefined) return;
  try {
    await saveKeys(keyStore, stored, retry);
  } catch (error) {
    const end =
      'this run has replaced no share. Repair the store and run this again, and restart no node until then';
    throw tagError(extendMessage(notStored(error, stored), end, '; '), 'says-valid-shares');
  }
}

function notStored(error: unknown, keys: ClusterKeys): VaultError {
  const cause = isVaultError(error) ? error : new Error(redactKeys(error, keys));
  return new VaultError('KEYS_NOT_HANDED_OVER', 'rekeyCluster: the new shares could not be stored', {
    cause,
  });
}

/** Reads the new shares back from the key store, and checks that they are those that the server returned. */
export async function readBack(plan: ShareChange, created: RekeyResult): Promise<readonly string[]> {
  const stored = sharesOf(await plan.keyStore?.load());
  // A store that only the holders can decrypt returns nothing, so the copy in memory is used.
  if (stored.length === 0) return created.keys;
  if (created.keys.every(key => stored.includes(key))) return stored;
  throw new VaultError(
    'KEYS_NOT_HANDED_OVER',
    `rekeyCluster: ${plan.keyStore?.name} returned other shares than it was given`,
  );
}

/**
 * Checks that every holder has supplied their new share and that the shares are consistent. It runs while the
 * old shares are still valid.
 *
 * @param state - The end of the error message.
 */
export function checkAllSupplied(taken: readonly TakenShare[], plan: ShareChange, state?: string): void {
  const end = state ? `; ${state}` : '';
  const { secret_shares: shares, secret_threshold: threshold } = plan;
  if (taken.length < shares)
    throw new InvalidInputError('newShares', `${taken.length} of ${shares} were read back${end}`);
  if (threshold < 2 || shares === threshold) return;
  const bytes = taken.map(share => share.bytes);
  const { status, bad } = diagnose(bytes, { threshold });
  if (status === 'consistent') return;
  const names = bad.map(({ index }) => taken[index]?.name).join(', ');
  const which = names === '' ? '' : `; check ${names}`;
  throw new InvalidInputError('newShares', `do not belong to one key${which}${end}`);
}

/** Returns the unseal key shares, or the recovery key shares of a cluster with auto-unseal. */
export function sharesOf(keys: ClusterKeys | undefined): readonly string[] {
  const shamir = keys?.keys ?? [];
  return shamir.length > 0 ? shamir : (keys?.recovery_keys ?? []);
}
