import { warn } from '../../../core/warn.ts';
import type { ClusterKeys, KeyStore } from '../key-store.ts';
import { describePlaintextCopy, findEncryptingStore } from '../plaintext-copy.ts';
import { copiesOf, nameOfCopies, type StoreCopies, stepsForPlaintextCopies } from '../store-copies.ts';
import { type KeyStoreProblem, listProblems } from '../store-problem.ts';
import type { StoreGroup } from './store-group.ts';
import type { StoreResult } from './store-results.ts';

/** Remembers between calls which stores of a group have a copy of the keys. It reads and writes no store. */
export class CopyTracker {
  readonly #group: StoreGroup;
  readonly #haveSaved = new Set<string>();
  readonly #haveReturnedKeys = new Set<string>();
  /** The stores whose last `load` returned key shares. */
  #withShares: readonly string[] = [];
  #savedIn: readonly KeyStore[];
  #copies: StoreCopies | undefined;

  constructor(group: StoreGroup) {
    this.#group = group;
    this.#savedIn = group.stores;
  }

  get copies(): StoreCopies | undefined {
    return this.#copies;
  }

  /** The stores that took the keys at the last save. Before a save, any store may have them. */
  get savedIn(): readonly KeyStore[] {
    return this.#savedIn;
  }

  recordSave(names: readonly string[]): void {
    this.#savedIn = this.#group.stores.filter(({ name }) => names.includes(name));
    for (const name of names) this.#haveSaved.add(name);
  }

  recordLoad(results: readonly StoreResult<ClusterKeys | undefined>[]): void {
    this.recordShares(results);
    for (const { store, value } of results) if (value !== undefined) this.#haveReturnedKeys.add(store);
  }

  /** Records which stores return key shares, for {@link plaintextWarnings}. */
  recordShares(results: readonly StoreResult<ClusterKeys | undefined>[]): void {
    this.#withShares = results.filter(({ value }) => hasShares(value)).map(({ store }) => store);
  }

  /** Records which stores have the keys, and warns when a copy has gone missing since the last call. */
  recordCopies(held: readonly string[], problems: readonly KeyStoreProblem[]): void {
    const { stores, onProblem } = this.#group;
    const holders = stores.filter(({ name }) => held.includes(name));
    const fresh = problems.filter(({ store }) => this.knownProblems(store).length === 0);
    this.#copies = {
      held: holders.map(nameOfCopies),
      missing: [...problems, ...holders.flatMap(store => copiesOf(store)?.missing ?? [])],
      plaintext: [...this.plaintextWarnings(), ...holders.flatMap(stepsForPlaintextCopies)],
    };
    if (onProblem === undefined && fresh.length > 0)
      warn(`keyStores: a copy of the keys is missing: ${listProblems(fresh)}`, 'KEYS');
  }

  /** Returns why a store had no copy when the copies were last recorded. */
  knownProblems(name: string): KeyStoreProblem[] {
    return this.#copies?.missing.filter(({ store }) => store === name) ?? [];
  }

  /** A store that encrypts the shares for their holders never returns them, so that is no missing copy. */
  isWriteOnly(name: string): boolean {
    if (this.#haveReturnedKeys.has(name)) return false;
    return (
      this.#haveSaved.has(name) ||
      this.#group.stores.some(store => store.name === name && store.init !== undefined)
    );
  }

  plaintextWarnings(): string[] {
    const { stores } = this.#group;
    const encrypting = findEncryptingStore(stores);
    if (encrypting === undefined) return [];
    return stores
      .filter(({ name, init }) => init === undefined && this.#withShares.includes(name))
      .map(store => describePlaintextCopy(nameOfCopies(store), encrypting));
  }
}

function hasShares(keys: ClusterKeys | undefined): boolean {
  return Boolean(keys?.keys?.length || keys?.recovery_keys?.length);
}
