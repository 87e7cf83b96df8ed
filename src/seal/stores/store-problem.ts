/** A failure or mismatch of one store in `keyStores`. It contains no secret. */
export interface KeyStoreProblem {
  readonly store: string;
  readonly problem: string;
}

export function listProblems(problems: readonly KeyStoreProblem[]): string {
  return problems
    .map(({ store, problem }) => (problem.includes(store) ? problem : `${store}: ${problem}`))
    .join('; ');
}
