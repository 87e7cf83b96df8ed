import { InvalidInputError, isVaultError } from '../../../core/errors.ts';
import { type KeyStore, KeysExistError } from '../key-store.ts';
import { listProblems } from '../store-problem.ts';
import { checkStoreScheme } from '../store-scheme.ts';
import { callPromptingLast, report, type StoreGroup } from './store-group.ts';
import { holdsKeysAlready, problemsOf, type StoreResult } from './store-results.ts';

/** Verifies that enough stores can take keys, and that none holds any. */
export async function prepareStores(
  group: StoreGroup,
  call?: { readonly signal?: AbortSignal | undefined },
): Promise<void> {
  const { stores, atLeast } = group;
  // Ctrl-C at a prompt cancels the whole operation, instead of counting as one failed store.
  const isCancelled = ({ store, error }: StoreResult<void>): boolean =>
    isVaultError(error, 'ABORTED') &&
    (call?.signal?.aborted || stores.some(({ name, asksPeople }) => name === store && asksPeople));
  const results = await callPromptingLast(
    group,
    store => store.prepare(call),
    result => holdsKeysAlready(result) || isCancelled(result),
  );
  const cancelled = results.find(isCancelled);
  if (cancelled !== undefined) throw cancelled.error;
  rejectSameLocation(stores); // Stores that were passed as promises have their names by now.
  rejectMixedSchemes(stores);
  const problems = problemsOf(results, {});
  const taken = results.find(holdsKeysAlready);
  if (taken !== undefined)
    throw new KeysExistError('keyStores', listProblems(problems), { cause: taken.error });
  if (stores.length - problems.length < atLeast) {
    const ready = stores.length - problems.length;
    const message = `${ready} of ${stores.length} stores can take keys and ${atLeast} are needed: ${listProblems(problems)}`;
    throw new InvalidInputError('keyStores', message);
  }
  report(group, problems);
}

/** Rejects two stores with the same location, because both copies would be lost together. */
export function rejectSameLocation(stores: readonly KeyStore[]): void {
  for (const [at, { name }] of stores.entries()) {
    const first = stores.findIndex(other => other.name === name);
    if (first < at)
      throw new InvalidInputError(`stores[${at}]`, `is the same place as stores[${first}]: ${name}`);
  }
}

export function rejectMixedSchemes(stores: readonly KeyStore[]): void {
  const first = stores.find(store => store.init !== undefined);
  for (const [at, { init }] of stores.entries())
    if (init !== undefined) checkStoreScheme(first, init, 'secret', `stores[${at}].init.`);
}
