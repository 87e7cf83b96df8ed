import type { Clock } from '../../core/clock.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { Found } from './choose-keys.ts';
import { hideKeys } from './hide-keys.ts';
import type { ClusterKeys, KeyStore } from './key-store.ts';
import type { KeyStoreProblem } from './store-problem.ts';

/** The result of calling one store. */
export interface Answer<Value> {
  readonly store: string;
  readonly value?: Value;
  readonly error?: unknown;
  readonly late?: boolean;
}

export async function answerOf<Value>(
  store: KeyStore,
  work: (store: KeyStore) => Promise<Value>,
): Promise<Answer<Value>> {
  try {
    return { store: store.name, value: await work(store) };
  } catch (error) {
    return { store: store.name, error };
  }
}

export function isTaken({ error }: Answer<unknown>): boolean {
  return (error as Error | undefined)?.name === 'KeysExistError';
}

export async function askOne<Value>(
  store: KeyStore,
  work: (store: KeyStore) => Promise<Value>,
  timeoutMs: number,
  clock: Clock,
): Promise<Answer<Value>> {
  const answered = await waitAtMost(timeoutMs, answerOf(store, work), { clock });
  return answered?.value ?? { store: store.name, late: true, error: undefined };
}

export function problemsOf(answers: readonly Answer<unknown>[], keys: ClusterKeys): KeyStoreProblem[] {
  return answers
    .filter(answer => 'error' in answer)
    .map(({ store, error, late }) => ({
      store,
      problem: late ? 'did not respond in time' : hideKeys(error, keys),
    }));
}

export function foundIn(answers: readonly Answer<ClusterKeys | undefined>[]): Found[] {
  return answers.flatMap(({ store, value }) => (value === undefined ? [] : [{ store, keys: value }]));
}
