import type { Clock } from '../../../core/clock.ts';
import { notify } from '../../../core/notify.ts';
import type { KeyStore } from '../key-store.ts';
import type { KeyStoreProblem } from '../store-problem.ts';
import { callStore, callWithTimeout, type StoreResult } from './store-results.ts';

/** The arguments of `keyStores`, with their defaults. */
export interface StoreGroup {
  readonly stores: readonly KeyStore[];
  readonly atLeast: number;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly onProblem: ((problem: KeyStoreProblem) => void) | undefined;
}

/** Calls the stores concurrently. One that fails or times out has that as its result. */
export function callAll<Value>(
  group: StoreGroup,
  work: (store: KeyStore) => Promise<Value>,
  stores: readonly KeyStore[] = group.stores,
): Promise<StoreResult<Value>[]> {
  return Promise.all(stores.map(store => callWithTimeout(store, work, group.timeoutMs, group.clock)));
}

/**
 * Calls all stores. Those that prompt run last and one at a time, because people need time and share one
 * terminal. They are skipped once a result matches `isFatal`.
 */
export async function callPromptingLast(
  group: StoreGroup,
  work: (store: KeyStore) => Promise<void>,
  isFatal?: (result: StoreResult<void>) => boolean,
): Promise<StoreResult<void>[]> {
  const prompting = group.stores.filter(store => store.asksPeople);
  const others = group.stores.filter(store => !prompting.includes(store));
  const results = await callAll(group, work, others);
  for (const store of prompting) {
    if (isFatal && results.some(isFatal)) break;
    results.push(await callStore(store, work));
  }
  return results;
}

export function report({ onProblem }: StoreGroup, problems: readonly KeyStoreProblem[]): void {
  for (const problem of problems) notify(onProblem, problem);
}
