/**
 * A failure or mismatch of one store in `keyStores`. `problem` can quote the store's error, from which only the
 * keys that `keyStores` has seen are redacted.
 */
export interface KeyStoreProblem {
  readonly store: string;
  readonly problem: string;
}

export function listProblems(problems: readonly KeyStoreProblem[]): string {
  return problems
    .map(({ store, problem }) => (problem.includes(store) ? problem : `${store}: ${problem}`))
    .join('; ');
}
