import { compareKeyGenerations, type KeyMark } from '../../key-generation/key-mark.ts';
import { chooseKeys, holdsOtherShares } from '../choose-keys.ts';
import type { ClusterKeys, KeyStore } from '../key-store.ts';
import type { CopyTracker } from './copy-tracker.ts';
import { callAll, report, type StoreGroup } from './store-group.ts';
import { foundIn, problemsOf } from './store-results.ts';

/** Records the key generation in each store that has the keys, and no generation yet. */
export async function saveKeyGeneration(
  group: StoreGroup,
  tracker: CopyTracker,
  mark: KeyMark,
): Promise<void> {
  await callAgreeing(group, async (store, keys) => {
    // A mark is evidence of the keys, so a store that lacks them must not get one.
    if (tracker.knownProblems(store.name).length > 0) return;
    const hasGeneration = (await store.loadMark?.())?.generation !== undefined;
    if (!hasGeneration && !(await holdsOtherShares(store, keys))) await store.saveMark?.(mark);
  });
}

/** Returns the most complete record of the key generation, or `undefined` if the stores contradict each other. */
export async function loadKeyGeneration(group: StoreGroup): Promise<KeyMark | undefined> {
  const marks = await callAgreeing(group, store => store.loadMark?.());
  if (marks.some(one => marks.some(other => compareKeyGenerations(one, other) === 'different')))
    return undefined;
  if (new Set(marks.flatMap(mark => mark.pendingRekey ?? [])).size > 1) return undefined;
  const complete = marks.filter(mark => mark.generation !== undefined);
  return complete.find(mark => mark.addresses !== undefined) ?? complete[0] ?? marks[0];
}

/**
 * Calls the stores whose keys match the result of `load`, and those that cannot be read. An outvoted store
 * is skipped, because it has another key generation.
 */
async function callAgreeing<Value>(
  group: StoreGroup,
  work: (store: KeyStore, keys: ClusterKeys) => Promise<Value | undefined> | undefined,
): Promise<Value[]> {
  const found = foundIn(await callAll(group, store => store.load()));
  const { keys, others } = found.length > 0 ? chooseKeys(found, group.atLeast) : { keys: {}, others: [] };
  const results = await callAll(group, async store =>
    others.some(other => other.store === store.name) ? undefined : await work(store, keys),
  );
  report(group, problemsOf(results, keys));
  return results.flatMap(({ value }) => value ?? []);
}
