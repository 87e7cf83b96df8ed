import type { Clock } from '../../../core/clock.ts';
import { waitAtMost } from '../../../core/wait.ts';
import type { StoredKeys } from '../choose-keys.ts';
import type { ClusterKeys, KeyStore } from '../key-store.ts';
import { redactKeys } from '../redact-keys.ts';
import type { KeyStoreProblem } from '../store-problem.ts';

/** The result of calling one store. */
export interface StoreResult<Value> {
  readonly store: string;
  readonly value?: Value;
  readonly error?: unknown;
  readonly timedOut?: boolean;
}

export async function callStore<Value>(
  store: KeyStore,
  work: (store: KeyStore) => Promise<Value>,
): Promise<StoreResult<Value>> {
  try {
    const value = await work(store);
    // A store that was passed as a promise has its name only now.
    return { store: store.name, value };
  } catch (error) {
    return { store: store.name, error };
  }
}

export function holdsKeysAlready({ error }: StoreResult<unknown>): boolean {
  return (error as Error | undefined)?.name === 'KeysExistError';
}

export async function callWithTimeout<Value>(
  store: KeyStore,
  work: (store: KeyStore) => Promise<Value>,
  timeoutMs: number,
  clock: Clock,
): Promise<StoreResult<Value>> {
  const settled = await waitAtMost(timeoutMs, callStore(store, work), { clock });
  return settled?.value ?? { store: store.name, timedOut: true, error: undefined };
}

export function problemsOf(
  results: readonly StoreResult<unknown>[],
  ...keys: readonly ClusterKeys[]
): KeyStoreProblem[] {
  return results
    .filter(result => 'error' in result)
    .map(({ store, error, timedOut }) => ({
      store,
      problem: timedOut ? 'did not respond in time' : redactKeys(error, ...keys),
    }));
}

/** Lists the stores that failed without their errors, which may quote keys that are unknown here. */
export function failuresOf(results: readonly StoreResult<unknown>[], problem: string): KeyStoreProblem[] {
  return results.filter(result => 'error' in result).map(({ store }) => ({ store, problem }));
}

export function foundIn(results: readonly StoreResult<ClusterKeys | undefined>[]): StoredKeys[] {
  return results.flatMap(({ store, value }) => (value === undefined ? [] : [{ store, keys: value }]));
}
