import { checkDurations } from '../../cluster/check-durations.ts';
import { checkInteger } from '../../core/check-number.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import { InvalidInputError, isVaultError, VaultError, type VaultErrorOptions } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { warn } from '../../core/warn.ts';
import { compareKeyGenerations } from '../key-generation/key-mark.ts';
import { chooseKeys, holdsOtherShares } from './choose-keys.ts';
import { type ClusterKeys, checkKeyStore, type KeyStore, KeysExistError } from './key-store.ts';
import { describePlaintextCopy, findEncryptingStore } from './plaintext-copy.ts';
import { isTransient, retries, retrySave } from './save-keys.ts';
import {
  type CopyTest,
  copiesOf,
  findCopies,
  lastCopies,
  nameOfCopies,
  type StoreCopies,
  stepsForPlaintextCopies,
  testCopies,
} from './store-copies.ts';
import { type KeyStoreProblem, listProblems } from './store-problem.ts';
import {
  callStore,
  callWithTimeout,
  foundIn,
  holdsKeysAlready,
  problemsOf,
  type StoreResult,
} from './store-results.ts';
import { checkStoreScheme } from './store-scheme.ts';

export type { KeyStoreProblem };

export interface KeyStoresOptions {
  /** How many stores must have the keys. Default: all of them. */
  readonly atLeast?: number | undefined;
  /** How long to wait for one store. Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Called for each store that failed, is empty or has different keys, when enough other stores succeeded.
   * Without it, a missing copy of the keys causes a process warning.
   */
  readonly onProblem?: ((problem: KeyStoreProblem) => void) | undefined;
  readonly clock?: Clock | undefined;
}

const keyStoresOptions: OptionTable<KeyStoresOptions> = {
  atLeast: 'value',
  timeoutMs: 'value',
  onProblem: 'callback',
  clock: 'value',
};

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

/**
 * Combines several key stores into one that replicates the keys to all of them. It succeeds when `atLeast` of
 * them have the keys.
 *
 * You can pass the promise of a store, such as `keyFile(path)` without `await`. A missing disk then counts as
 * one failed store, and the others continue.
 *
 * `onProblem` reports each store that fails. Take care where you log it, because a store's error may quote
 * keys. `save` warns if one store has the shares in plaintext, while another encrypts them for their holders.
 *
 * See `docs/reference/recovery-steps.md#a-copy-of-the-keys-is-missing`.
 *
 * @throws {@link InvalidInputError} when two stores have the same location, or are set up for different
 *   schemes.
 *
 * @example
 * ```ts
 * const keyStore = keyStores([keyFile('/media/a/keys.json'), keyFile('/media/b/keys.json')], { atLeast: 2 });
 * ```
 */
export function keyStores(
  given: readonly (KeyStore | Promise<KeyStore>)[],
  options: KeyStoresOptions = {},
): KeyStore {
  if (!Array.isArray(given as unknown))
    throw new InvalidInputError('stores', 'must be an array of key stores');
  const own = readOptions('keyStores', options, keyStoresOptions);
  const { atLeast = given.length, timeoutMs = 30_000, onProblem, clock = systemClock } = own;
  // `instanceof Promise` would fail under Jest, where the promises of Node's modules come from another realm.
  const stores = given.map((store, at) =>
    typeof store === 'object' && 'then' in store ? pendingStore(store, at) : store,
  );
  if (stores.length === 0) throw new InvalidInputError('stores', 'must have at least one store');
  // Any other unusable store counts as one failed store, which `atLeast` may allow.
  for (const [at, store] of stores.entries())
    if (typeof store === 'string') checkKeyStore(`stores[${at}]`, store);
  checkInteger('atLeast', atLeast, { min: 1, max: stores.length });
  checkDurations(own, 'timeoutMs');
  rejectSameLocation(stores);
  rejectMixedSchemes(stores);

  const callAll = <Value>(
    work: (store: KeyStore) => Promise<Value>,
    these = stores,
  ): Promise<StoreResult<Value>[]> =>
    Promise.all(these.map(store => callWithTimeout(store, work, timeoutMs, clock)));
  /**
   * Calls all stores. Those that prompt run last and one at a time, because people need time and share one
   * terminal. They are skipped once a result matches `isFatal`.
   */
  const callPromptingLast = async (
    work: (store: KeyStore) => Promise<void>,
    isFatal?: (result: StoreResult<void>) => boolean,
  ) => {
    const slow = stores.filter(store => store.asksPeople);
    const results = await callAll(
      work,
      stores.filter(store => !slow.includes(store)),
    );
    for (const store of slow) {
      if (isFatal && results.some(isFatal)) break;
      results.push(await callStore(store, work));
    }
    return results;
  };
  const report = (problems: readonly KeyStoreProblem[]): void => {
    for (const problem of problems) notify(onProblem, problem);
  };

  let copies: StoreCopies | undefined;
  /** The stores that have saved the keys, and those that have ever returned any. */
  const [haveSaved, wereRead] = [new Set<string>(), new Set<string>()];
  /** A store that encrypts the shares for their holders never returns them, so that is no missing copy. */
  const isWriteOnly = (name: string): boolean =>
    !wereRead.has(name) &&
    (haveSaved.has(name) || stores.some(store => store.name === name && store.init !== undefined));
  /** The stores whose last `load` returned key shares. */
  let withShares: readonly string[] = [];
  const loadAll = async (these = stores): Promise<StoreResult<ClusterKeys | undefined>[]> => {
    const results = await callAll(store => store.load(), these);
    withShares = results.filter(({ value }) => hasShares(value)).map(({ store }) => store);
    return results;
  };
  const plaintextWarnings = (): string[] => {
    const encrypting = findEncryptingStore(stores);
    if (encrypting === undefined) return [];
    return stores
      .filter(({ name, init }) => init === undefined && withShares.includes(name))
      .map(store => describePlaintextCopy(nameOfCopies(store), encrypting));
  };
  /** Records which stores have the keys, and warns when a copy has gone missing since the last call. */
  const noteCopies = (held: readonly string[], problems: readonly KeyStoreProblem[]): void => {
    const holders = stores.filter(({ name }) => held.includes(name));
    const fresh = problems.filter(({ store }) => !copies?.missing.some(known => known.store === store));
    copies = {
      held: holders.map(nameOfCopies),
      missing: [...problems, ...holders.flatMap(store => copiesOf(store)?.missing ?? [])],
      plaintext: [...plaintextWarnings(), ...holders.flatMap(stepsForPlaintextCopies)],
    };
    if (onProblem === undefined && fresh.length > 0)
      warn(`keyStores: a copy of the keys is missing: ${listProblems(fresh)}`, 'KEYS');
  };

  /** A store that timed out is not retried, because its first attempt is still running. */
  const saveInEnough = async (keys: ClusterKeys): Promise<StoreResult<void>[]> => {
    let results = await callPromptingLast(store => store.save(keys));
    const toRetry = (): KeyStore[] =>
      storedIn(results).length >= atLeast
        ? []
        : stores.filter(({ name }) =>
            results.some(({ store, error }) => store === name && isTransient(error)),
          );
    if (toRetry().length === 0) return results;
    for await (const _ of retries({ clock })) {
      const retried = await callAll(store => retrySave(store, keys), toRetry());
      results = results.map(result => retried.find(({ store }) => store === result.store) ?? result);
      if (toRetry().length === 0) break;
    }
    return results;
  };
  /** After a save, only the stores that took the keys can have the root token. */
  let holding = stores;

  /**
   * Calls the stores whose keys match the result of `load`, and those that cannot be read. An outvoted store
   * is skipped, because it has another key generation.
   */
  const callAgreeing = async <Value>(
    work: (store: KeyStore, keys: ClusterKeys) => Promise<Value> | undefined,
  ) => {
    const found = foundIn(await callAll(store => store.load()));
    const { keys, others } = found.length > 0 ? chooseKeys(found, atLeast) : { keys: {}, others: [] };
    const results = await callAll(async store =>
      others.some(other => other.store === store.name) ? undefined : await work(store, keys),
    );
    report(problemsOf(results, keys));
    return results.flatMap(({ value }) => value ?? []);
  };

  const combined: KeyStore = {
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
      // Ctrl-C at a prompt cancels the whole operation, instead of counting as one failed store.
      const isCancelled = ({ store, error }: StoreResult<void>): boolean =>
        isVaultError(error, 'ABORTED') &&
        (call?.signal?.aborted || stores.some(({ name, asksPeople }) => name === store && asksPeople));
      const results = await callPromptingLast(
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
      report(problems);
    },
    async save(keys) {
      const results = await saveInEnough(keys);
      const problems = problemsOf(results, keys);
      const stored = storedIn(results);
      if (stored.length >= atLeast) {
        holding = stores.filter(({ name }) => stored.includes(name));
        for (const name of stored) haveSaved.add(name);
        if (findEncryptingStore(stores) !== undefined)
          await loadAll(holding.filter(({ init, asksPeople }) => init === undefined && !asksPeople));
        for (const warning of plaintextWarnings()) warn(`keyStores: ${warning}`, 'KEYS');
        noteCopies(stored, failuresOf(results, 'could not save the keys'));
        return report(problems);
      }
      const have = stored.length === 0 ? 'no store has the keys' : `only ${stored.join(', ')} has the keys`;
      throw new KeysNotStoredError(
        `keyStores: ${have}, and ${atLeast} must: ${listProblems(problems)}. Keep the keys, repair the stores and save the same keys again`,
        { stored, unknown: results.filter(({ timedOut }) => timedOut).map(({ store }) => store) },
      );
    },
    async load() {
      const results = await loadAll();
      const found = foundIn(results);
      const problems = problemsOf(results, ...found.map(({ keys }) => keys));
      for (const { store } of found) wereRead.add(store);
      if (found.length === 0) {
        // A successful save reaches `atLeast` stores. If fewer than that failed, it cannot be hidden in them
        // alone.
        if (problems.length < atLeast) {
          report(problems);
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
        isWriteOnly(one.store) ? (copies?.missing.filter(({ store }) => store === one.store) ?? []) : [one],
      );
      noteCopies(
        found.map(({ store }) => store).filter(store => !others.some(other => other.store === store)),
        [...failuresOf(results, 'could not be read'), ...others, ...lacking],
      );
      report([...problems, ...others, ...empty]);
      return keys;
    },
    async saveMark(mark) {
      await callAgreeing(async (store, keys) => {
        // A mark is evidence of the keys, so a store that lacks them must not get one.
        if (copies?.missing.some(missing => missing.store === store.name)) return;
        const hasGeneration = (await store.loadMark?.())?.generation !== undefined;
        if (!hasGeneration && !(await holdsOtherShares(store, keys))) await store.saveMark?.(mark);
      });
    },
    async loadMark() {
      const marks = await callAgreeing(store => store.loadMark?.());
      if (marks.some(one => marks.some(other => compareKeyGenerations(one, other) === 'different')))
        return undefined;
      if (new Set(marks.flatMap(mark => mark.pendingRekey ?? [])).size > 1) return undefined;
      const complete = marks.filter(mark => mark.generation !== undefined);
      return complete.find(mark => mark.addresses !== undefined) ?? complete[0] ?? marks[0];
    },
    async loadChecks() {
      return (await callAll(async store => await store.loadChecks?.())).flatMap(({ value }) => value ?? []);
    },
    async excludeCluster(clusterId) {
      await callAll(async store => await store.excludeCluster?.(clusterId));
    },
    async hasOtherHolders() {
      return (await callAll(async store => await store.hasOtherHolders?.())).some(({ value }) => value);
    },
  };
  const testEach = async (test: CopyTest): Promise<boolean | undefined> => {
    const results = await callAll(store => findCopies(store, test));
    const held = results.filter(({ value }) => value).map(({ store }) => store);
    if (held.length === 0) return results.every(({ value }) => value === false) ? false : undefined;
    const lacking = results
      .filter(({ value }) => value === false)
      .map(({ store }) => ({ store, problem: 'has no check codes or mark of these keys' }));
    noteCopies(held, [...failuresOf(results, 'could not be read'), ...lacking]);
    report(lacking);
    return true;
  };
  return Object.assign(combined, { [lastCopies]: () => copies, [testCopies]: testEach });
}

/** Lists the stores that failed without their errors, which may quote keys that are unknown here. */
function failuresOf(results: readonly StoreResult<unknown>[], problem: string): KeyStoreProblem[] {
  return results.filter(result => 'error' in result).map(({ store }) => ({ store, problem }));
}

function hasShares(keys: ClusterKeys | undefined): boolean {
  return Boolean(keys?.keys?.length || keys?.recovery_keys?.length);
}

function storedIn(results: readonly StoreResult<void>[]): string[] {
  return results.filter(result => !('error' in result)).map(({ store }) => store);
}

/** Wraps the promise of a store. If it rejects, that counts as one failed store, and the others continue. */
function pendingStore(store: Promise<KeyStore>, at: number): KeyStore {
  let open: KeyStore | undefined;
  store.then(
    opened => {
      open = opened;
    },
    () => {}, // Each method rethrows this error.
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

/** Rejects two stores with the same location, because both copies would be lost together. */
function rejectSameLocation(stores: readonly KeyStore[]): void {
  for (const [at, { name }] of stores.entries()) {
    const first = stores.findIndex(other => other.name === name);
    if (first < at)
      throw new InvalidInputError(`stores[${at}]`, `is the same place as stores[${first}]: ${name}`);
  }
}

function rejectMixedSchemes(stores: readonly KeyStore[]): void {
  const first = stores.find(store => store.init !== undefined);
  for (const [at, { init }] of stores.entries())
    if (init !== undefined) checkStoreScheme(first, init, 'secret', `stores[${at}].init.`);
}
