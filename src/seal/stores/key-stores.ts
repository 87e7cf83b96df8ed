import { checkDurations } from '../../cluster/check-durations.ts';
import { checkInteger } from '../../core/check-number.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { CopyTracker } from './combined/copy-tracker.ts';
import { loadKeyGeneration, saveKeyGeneration } from './combined/key-generation.ts';
import { loadFromStores, testStores } from './combined/load.ts';
import { pendingStore } from './combined/pending-store.ts';
import { prepareStores, rejectMixedSchemes, rejectSameLocation } from './combined/prepare.ts';
import { saveInStores } from './combined/save.ts';
import { callAll, type StoreGroup } from './combined/store-group.ts';
import { checkKeyStore, type KeyStore } from './key-store.ts';
import { type CopyTest, lastCopies, testCopies } from './store-copies.ts';
import type { KeyStoreProblem } from './store-problem.ts';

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
  const own = readOptions('keyStores', options, keyStoresOptions, arguments[2]);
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
  return combine({ stores, atLeast, timeoutMs, clock, onProblem });
}

/** The result is a plain object whose methods need no `this`, because programs wrap a store with a spread. */
function combine(group: StoreGroup): KeyStore {
  const { stores } = group;
  const tracker = new CopyTracker(group);
  const combined: KeyStore = {
    get name() {
      return stores.map(store => store.name).join(', ');
    },
    get init() {
      return stores.find(store => store.init !== undefined)?.init;
    },
    get keepsRootToken() {
      return tracker.savedIn.some(store => store.keepsRootToken !== false);
    },
    get asksPeople() {
      return stores.some(store => store.asksPeople);
    },
    prepare: call => prepareStores(group, call),
    save: keys => saveInStores(group, tracker, keys),
    load: () => loadFromStores(group, tracker),
    saveMark: mark => saveKeyGeneration(group, tracker, mark),
    loadMark: () => loadKeyGeneration(group),
    async loadChecks() {
      const results = await callAll(group, async store => await store.loadChecks?.());
      return results.flatMap(({ value }) => value ?? []);
    },
    async excludeCluster(clusterId) {
      await callAll(group, async store => await store.excludeCluster?.(clusterId));
    },
    async hasOtherHolders() {
      const results = await callAll(group, async store => await store.hasOtherHolders?.());
      return results.some(({ value }) => value);
    },
  };
  return Object.assign(combined, {
    [lastCopies]: () => tracker.copies,
    [testCopies]: (test: CopyTest) => testStores(group, tracker, test),
  });
}
