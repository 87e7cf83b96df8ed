import { VaultError, type VaultErrorOptions } from '../../../core/errors.ts';
import { warn } from '../../../core/warn.ts';
import type { ClusterKeys, KeyStore } from '../key-store.ts';
import { findEncryptingStore } from '../plaintext-copy.ts';
import { isTransient, retries, retrySave } from '../save-keys.ts';
import { listProblems } from '../store-problem.ts';
import type { CopyTracker } from './copy-tracker.ts';
import { callAll, callPromptingLast, report, type StoreGroup } from './store-group.ts';
import { failuresOf, problemsOf, type StoreResult } from './store-results.ts';

/**
 * Thrown when too few stores have saved the keys. `stored` lists those that have, and they are not rolled
 * back. `unknown` lists those that timed out and may still save them.
 */
export class KeysNotStoredError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'KeysNotStoredError';
  override readonly name: string = 'KeysNotStoredError';
  readonly stored: readonly string[];
  readonly unknown: readonly string[];

  constructor(
    message: string,
    details: VaultErrorOptions & { readonly stored: readonly string[]; readonly unknown: readonly string[] },
  ) {
    super('KEYS_NOT_HANDED_OVER', message, details);
    this.stored = details.stored;
    this.unknown = details.unknown;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), stored: this.stored, unknown: this.unknown };
  }
}

/** Saves the keys in every store, and throws unless enough of them succeed. */
export async function saveInStores(
  group: StoreGroup,
  tracker: CopyTracker,
  keys: ClusterKeys,
): Promise<void> {
  const { stores, atLeast } = group;
  const results = await saveWithRetries(group, keys);
  const problems = problemsOf(results, keys);
  const stored = storedIn(results);
  if (stored.length < atLeast) {
    const have = stored.length === 0 ? 'no store has the keys' : `only ${stored.join(', ')} has the keys`;
    throw new KeysNotStoredError(
      `keyStores: ${have}, and ${atLeast} must: ${listProblems(problems)}. Keep the keys, repair the stores and save the same keys again`,
      { stored, unknown: results.filter(({ timedOut }) => timedOut).map(({ store }) => store) },
    );
  }
  tracker.recordSave(stored);
  if (findEncryptingStore(stores) !== undefined) {
    const readable = tracker.savedIn.filter(({ init, asksPeople }) => init === undefined && !asksPeople);
    tracker.recordShares(await callAll(group, store => store.load(), readable));
  }
  for (const warning of tracker.plaintextWarnings()) warn(`keyStores: ${warning}`, 'KEYS');
  tracker.recordCopies(stored, failuresOf(results, 'could not save the keys'));
  report(group, problems);
}

async function saveWithRetries(group: StoreGroup, keys: ClusterKeys): Promise<StoreResult<void>[]> {
  let results = await callPromptingLast(group, store => store.save(keys));
  if (storesToRetry(group, results).length === 0) return results;
  for await (const _ of retries({ clock: group.clock })) {
    const retried = await callAll(group, store => retrySave(store, keys), storesToRetry(group, results));
    results = results.map(result => retried.find(({ store }) => store === result.store) ?? result);
    if (storesToRetry(group, results).length === 0) break;
  }
  return results;
}

/** A store that timed out is not retried, because its first attempt is still running. */
function storesToRetry({ stores, atLeast }: StoreGroup, results: readonly StoreResult<void>[]): KeyStore[] {
  if (storedIn(results).length >= atLeast) return [];
  return stores.filter(({ name }) =>
    results.some(({ store, error }) => store === name && isTransient(error)),
  );
}

function storedIn(results: readonly StoreResult<void>[]): string[] {
  return results.filter(result => !('error' in result)).map(({ store }) => store);
}
