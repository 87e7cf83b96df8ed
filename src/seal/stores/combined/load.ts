import { VaultError } from '../../../core/errors.ts';
import { chooseKeys } from '../choose-keys.ts';
import type { ClusterKeys } from '../key-store.ts';
import { type CopyTest, findCopies } from '../store-copies.ts';
import { listProblems } from '../store-problem.ts';
import type { CopyTracker } from './copy-tracker.ts';
import { callAll, report, type StoreGroup } from './store-group.ts';
import { failuresOf, foundIn, problemsOf } from './store-results.ts';

/** Returns the keys on which the stores agree, and reports each store that lacks them. */
export async function loadFromStores(
  group: StoreGroup,
  tracker: CopyTracker,
): Promise<ClusterKeys | undefined> {
  const { atLeast } = group;
  const results = await callAll(group, store => store.load());
  tracker.recordLoad(results);
  const found = foundIn(results);
  const problems = problemsOf(results, ...found.map(({ keys }) => keys));
  if (found.length === 0) {
    // A successful save reaches `atLeast` stores. If fewer than that failed, it cannot be hidden in them alone.
    if (problems.length < atLeast) {
      report(group, problems);
      return undefined;
    }
    const message = `keyStores: too few stores responded to know whether there are keys: ${listProblems(problems)}`;
    throw new VaultError('NOT_CONVERGED', message, { retryable: true });
  }
  const { keys, others } = chooseKeys(found, atLeast);
  const empty = results
    .filter(result => !('error' in result) && result.value === undefined)
    .map(({ store }) => ({ store, problem: 'has no keys that can be read' }));
  const lacking = empty.flatMap(one =>
    tracker.isWriteOnly(one.store) ? tracker.knownProblems(one.store) : [one],
  );
  tracker.recordCopies(
    found.map(({ store }) => store).filter(store => !others.some(other => other.store === store)),
    [...failuresOf(results, 'could not be read'), ...others, ...lacking],
  );
  report(group, [...problems, ...others, ...empty]);
  return keys;
}

/** Finds the stores that have the keys without reading those, for keys that only their holders can decrypt. */
export async function testStores(
  group: StoreGroup,
  tracker: CopyTracker,
  test: CopyTest,
): Promise<boolean | undefined> {
  const results = await callAll(group, store => findCopies(store, test));
  const held = results.filter(({ value }) => value).map(({ store }) => store);
  if (held.length === 0) return results.every(({ value }) => value === false) ? false : undefined;
  const lacking = results
    .filter(({ value }) => value === false)
    .map(({ store }) => ({ store, problem: 'has no check codes or mark of these keys' }));
  tracker.recordCopies(held, [...failuresOf(results, 'could not be read'), ...lacking]);
  report(group, lacking);
  return true;
}
