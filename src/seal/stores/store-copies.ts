import type { KeyStore } from './key-store.ts';
import { type KeyStoreProblem, listProblems } from './store-problem.ts';

/** Which of several stores had the keys at the last successful `load` or `save`. */
export interface StoreCopies {
  readonly held: readonly string[];
  readonly missing: readonly KeyStoreProblem[];
  /** A warning for each plaintext copy of shares that another store encrypts for their holders. */
  readonly plaintext: readonly string[];
}

/** The method with which a combination of stores reports its {@link StoreCopies}. */
export const lastCopies: unique symbol = Symbol.for('@org/vault-lifecycle/last-copies');

/** Returns whether a store has the keys, or `undefined` if it cannot show that. */
export type CopyTest = (store: KeyStore) => Promise<boolean | undefined>;

/** The method with which a combination of stores updates its {@link StoreCopies} without reading the keys. */
export const testCopies: unique symbol = Symbol.for('@org/vault-lifecycle/test-copies');

/** Applies `test` to a store, or to each store of a combination, which records the results. */
export function findCopies(store: KeyStore, test: CopyTest): Promise<boolean | undefined> {
  const combined = store as { readonly [testCopies]?: (test: CopyTest) => Promise<boolean | undefined> };
  return combined[testCopies]?.(test) ?? test(store);
}

export function copiesOf(store: KeyStore | undefined): StoreCopies | undefined {
  return (store as { readonly [lastCopies]?: () => StoreCopies | undefined } | undefined)?.[lastCopies]?.();
}

/** Returns the name of a store. Of a combination, it names only those that were seen to have the keys. */
export function nameOfCopies(store: KeyStore | undefined): string {
  return copiesOf(store)?.held.join(', ') ?? store?.name ?? '';
}

export function stepsForPlaintextCopies(store: KeyStore | undefined): readonly string[] {
  return copiesOf(store)?.plaintext ?? [];
}

/** Returns a next step if some stores of a combination were seen not to have the keys. */
export function stepsForMissingCopies(store: KeyStore | undefined): string[] {
  const { missing = [] } = copiesOf(store) ?? {};
  if (missing.length === 0) return [];
  return [
    `A copy of the keys in ${nameOfCopies(store)} is missing: ${listProblems(missing)}. Repair that store, and pass the result of load() to save(), or copy the files if only holders can decrypt them.`,
  ];
}
