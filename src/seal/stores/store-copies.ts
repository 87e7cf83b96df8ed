import type { KeyStore } from './key-store.ts';
import { type KeyStoreProblem, listProblems } from './store-problem.ts';

/** Which of several stores had the keys at the last successful `load` or `save`. */
export interface StoreCopies {
  readonly held: readonly string[];
  readonly missing: readonly KeyStoreProblem[];
}

/** The method with which a combination of stores reports its {@link StoreCopies}. */
export const lastCopies: unique symbol = Symbol.for('@org/vault-lifecycle/last-copies');

export function copiesOf(store: KeyStore | undefined): StoreCopies | undefined {
  return (store as { readonly [lastCopies]?: () => StoreCopies | undefined } | undefined)?.[lastCopies]?.();
}

/** Returns the name of a store. Of a combination, it names only those that were seen to have the keys. */
export function nameOfCopies(store: KeyStore | undefined): string {
  return copiesOf(store)?.held.join(', ') ?? store?.name ?? '';
}

/** Returns a next step if some stores of a combination were seen not to have the keys. */
export function stepsForMissingCopies(store: KeyStore | undefined): string[] {
  const { missing = [] } = copiesOf(store) ?? {};
  if (missing.length === 0) return [];
  return [
    `A copy of the keys in ${nameOfCopies(store)} is missing: ${listProblems(missing)}. Repair that store, and pass the result of load() to save().`,
  ];
}
