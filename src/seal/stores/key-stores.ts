import { checkWaits } from '../../cluster/check-waits.ts';
import { checkInteger } from '../../core/check-number.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import { InvalidInputError, isVaultError, VaultError, type VaultErrorOptions } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { compareShares } from '../marks/key-mark.ts';
import { chooseKeys, hasOtherEnvelopes } from './choose-keys.ts';
import { type ClusterKeys, type KeyStore, KeysExistError } from './key-store.ts';
import { isTransient, retries, retrySave } from './save-keys.ts';
import { type Answer, answerOf, askOne, foundIn, isTaken, problemsOf } from './store-answers.ts';
import { type KeyStoreProblem, listProblems } from './store-problem.ts';
import { checkStoreScheme } from './store-scheme.ts';

export type { KeyStoreProblem };

export interface KeyStoresOptions {
  /** So many stores must have the keys. Default: all of them. */
  readonly atLeast?: number | undefined;
  /** How long to wait for one store. Default 30 000. */
  readonly timeoutMs?: number | undefined;
  /** Called for each store that failed or differs while enough others did not. */
  readonly onProblem?: ((problem: KeyStoreProblem) => void) | undefined;
  readonly clock?: Clock | undefined;
}

/**
 * Too few stores have the keys. `stored` names those that have them: nothing is taken back there. `unknown` names
 * those that did not answer in time and may still store them.
 */
export class KeysNotStoredError extends VaultError {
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

/**
 * Keeps the keys of a cluster in several places at once, and succeeds when `atLeast` of them have the keys.
 *
 * All stores work at the same time, and none waits longer than `timeoutMs` for another. `prepare` fails when any
 * store holds keys already. While too few stores have the keys, `save` retries those with a transient error. When it
 * fails, the error names the stores that have the keys; call `save` again with the same keys to go on.
 *
 * A store that asks people for passphrases comes after the others, and has no time limit.
 *
 * `load` compares what the stores hold. It returns the keys when all that have some agree, or when at least `atLeast`
 * agree, and reports the others to `onProblem`.
 *
 * A store may still be opening, as `keyFile(path)` without `await` is: a disk that is missing is then one store that
 * failed, and the others go on.
 *
 * @throws {@link InvalidInputError} when two stores are the same place, or are made for different schemes.
 */
export function keyStores(
  given: readonly (KeyStore | Promise<KeyStore>)[],
  options: KeyStoresOptions = {},
): KeyStore {
  const { atLeast = given.length, timeoutMs = 30_000, clock = systemClock } = options;
  // Not instanceof: under Jest, the promises of Node's modules come from another realm.
  const stores = given.map((store, at) =>
    typeof store === 'object' && 'then' in store ? opening(store, at) : store,
  );
  if (stores.length === 0) throw new InvalidInputError('stores', 'must have at least one store');
  checkInteger('atLeast', atLeast, { min: 1, max: stores.length });
  checkWaits(options, 'timeoutMs');
  refuseSamePlace(stores);
  refuseOtherSchemes(stores);

  const ask = <Value>(work: (store: KeyStore) => Promise<Value>, these = stores): Promise<Answer<Value>[]> =>
    Promise.all(these.map(store => askOne(store, work, timeoutMs, clock)));
  /** People need time, and share one terminal: their stores come last, one by one, unless an error `ends` it all. */
  const askInTurn = async (
    work: (store: KeyStore) => Promise<void>,
    ends?: (answer: Answer<void>) => boolean,
  ) => {
    const slow = stores.filter(store => store.asksPeople);
    const answers = await ask(
      work,
      stores.filter(store => !slow.includes(store)),
    );
    for (const store of slow) {
      if (ends && answers.some(ends)) break;
      answers.push(await answerOf(store, work));
    }
    return answers;
  };
  const report = (problems: readonly KeyStoreProblem[]): void => {
    for (const problem of problems) notify(options.onProblem, problem);
  };

  /** A store that timed out is not retried, because its first attempt is still running. */
  const saveInEnough = async (keys: ClusterKeys): Promise<Answer<void>[]> => {
    let answers = await askInTurn(store => store.save(keys));
    const toRetry = (): KeyStore[] =>
      storedIn(answers).length >= atLeast
        ? []
        : stores.filter(({ name }) =>
            answers.some(({ store, error }) => store === name && isTransient(error)),
          );
    if (toRetry().length === 0) return answers;
    for await (const _ of retries({ clock })) {
      const retried = await ask(store => retrySave(store, keys), toRetry());
      answers = answers.map(answer => retried.find(({ store }) => store === answer.store) ?? answer);
      if (toRetry().length === 0) break;
    }
    return answers;
  };
  /** After a save, only the stores that took the keys can have the root token. */
  let holding = stores;

  /** Asks the stores that have the keys which `load` returns, or cannot be read. An outvoted store has another mark. */
  const askAgreeing = async <Value>(
    work: (store: KeyStore, keys: ClusterKeys) => Promise<Value> | undefined,
  ) => {
    const found = foundIn(await ask(store => store.load()));
    const { keys, others } = found.length > 0 ? chooseKeys(found, atLeast) : { keys: {}, others: [] };
    const answers = await ask(async store =>
      others.some(other => other.store === store.name) ? undefined : await work(store, keys),
    );
    report(problemsOf(answers, keys));
    return answers.flatMap(({ value }) => value ?? []);
  };

  return {
    get name() {
      return stores.map(store => store.name).join(', ');
    },
    get init() {
      return stores.find(store => store.init !== undefined)?.init;
    },
    get keepsRootToken() {
      return holding.some(store => store.keepsRootToken !== false);
    },
    get asksPeople() {
      return stores.some(store => store.asksPeople);
    },
    async prepare(call) {
      // Ctrl-C at a prompt is not one store that failed: nobody wants keys now.
      const isCancelled = ({ store, error }: Answer<void>): boolean =>
        isVaultError(error, 'ABORTED') &&
        (call?.signal?.aborted || stores.some(({ name, asksPeople }) => name === store && asksPeople));
      const answers = await askInTurn(
        store => store.prepare(call),
        answer => isTaken(answer) || isCancelled(answer),
      );
      const cancelled = answers.find(isCancelled);
      if (cancelled !== undefined) throw cancelled.error;
      refuseSamePlace(stores); // those that were being opened have their names now
      refuseOtherSchemes(stores);
      const problems = problemsOf(answers, {});
      const taken = answers.find(isTaken);
      if (taken !== undefined)
        throw new KeysExistError('keyStores', listProblems(problems), { cause: taken.error });
      if (stores.length - problems.length < atLeast) {
        const ready = stores.length - problems.length;
        const message = `${ready} of ${stores.length} stores can take keys and ${atLeast} are needed: ${listProblems(problems)}`;
        throw new InvalidInputError('keyStores', message);
      }
      report(problems);
    },
    async save(keys) {
      const answers = await saveInEnough(keys);
      const problems = problemsOf(answers, keys);
      const stored = storedIn(answers);
      if (stored.length >= atLeast) {
        holding = stores.filter(({ name }) => stored.includes(name));
        return report(problems);
      }
      const have = stored.length === 0 ? 'no store has the keys' : `only ${stored.join(', ')} has the keys`;
      throw new KeysNotStoredError(
        `keyStores: ${have}, and ${atLeast} must: ${listProblems(problems)}. Keep the keys, repair the stores and save the same keys again`,
        { stored, unknown: answers.filter(({ late }) => late).map(({ store }) => store) },
      );
    },
    async load() {
      const answers = await ask(store => store.load());
      const problems = problemsOf(answers, {});
      const found = foundIn(answers);
      if (found.length === 0) {
        // With fewer stores silent than that, no complete set can be hidden in them.
        if (problems.length < atLeast) {
          report(problems);
          return undefined;
        }
        const message = `keyStores: too few stores answered to know whether there are keys: ${listProblems(problems)}`;
        throw new VaultError('NOT_CONVERGED', message, { retryable: true });
      }
      const { keys, others } = chooseKeys(found, atLeast);
      const empty = answers.filter(answer => !('error' in answer) && answer.value === undefined);
      report([
        ...problems,
        ...others,
        ...empty.map(({ store }) => ({ store, problem: 'has no keys that can be read' })),
      ]);
      return keys;
    },
    async saveMark(mark) {
      await askAgreeing(async (store, keys) => {
        const isMarked = (await store.loadMark?.())?.generation !== undefined;
        if (!isMarked && !(await hasOtherEnvelopes(store, keys))) await store.saveMark?.(mark);
      });
    },
    async loadMark() {
      const marks = await askAgreeing(store => store.loadMark?.());
      if (marks.some(one => marks.some(other => compareShares(one, other) === 'different'))) return undefined;
      return marks.find(mark => mark.generation !== undefined) ?? marks[0];
    },
    async loadChecks() {
      return (await ask(async store => await store.loadChecks?.())).flatMap(({ value }) => value ?? []);
    },
    async excludeCluster(clusterId) {
      await ask(async store => await store.excludeCluster?.(clusterId));
    },
    async hasOtherHolders() {
      return (await ask(async store => await store.hasOtherHolders?.())).some(({ value }) => value);
    },
  };
}

function storedIn(answers: readonly Answer<void>[]): string[] {
  return answers.filter(answer => !('error' in answer)).map(({ store }) => store);
}

/** A store that is being opened. When that fails, it is one store that failed, and the others go on. */
function opening(store: Promise<KeyStore>, at: number): KeyStore {
  let open: KeyStore | undefined;
  store.then(
    opened => {
      open = opened;
    },
    () => {}, // each method throws it
  );
  return {
    get name() {
      return open?.name ?? `stores[${at}]`;
    },
    get init() {
      return open?.init;
    },
    get keepsRootToken() {
      return open?.keepsRootToken;
    },
    get asksPeople() {
      return open?.asksPeople;
    },
    prepare: async call => await (await store).prepare(call),
    save: async keys => await (await store).save(keys),
    load: async () => await (await store).load(),
    saveMark: async mark => await (await store).saveMark?.(mark),
    loadMark: async () => await (await store).loadMark?.(),
    loadChecks: async () => (await (await store).loadChecks?.()) ?? [],
    excludeCluster: async clusterId => await (await store).excludeCluster?.(clusterId),
    hasOtherHolders: async () => (await (await store).hasOtherHolders?.()) ?? false,
  };
}

/** Two copies in one place are lost together. */
function refuseSamePlace(stores: readonly KeyStore[]): void {
  for (const [at, { name }] of stores.entries()) {
    const first = stores.findIndex(other => other.name === name);
    if (first < at)
      throw new InvalidInputError(`stores[${at}]`, `is the same place as stores[${first}]: ${name}`);
  }
}

function refuseOtherSchemes(stores: readonly KeyStore[]): void {
  const first = stores.find(store => store.init !== undefined);
  for (const [at, { init }] of stores.entries())
    if (init !== undefined) checkStoreScheme(first, init, 'secret', `stores[${at}].init.`);
}
