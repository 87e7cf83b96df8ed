/** Counts steps, each of which takes about as long as a comparison of two path segments. */
export type Spend = (steps: number) => void;

/** Thrown by a budget that is used up. It is one instance, because a stack trace for each block would be slow. */
export const budgetExhausted: Error = /* @__PURE__ */ new Error('the work budget is exhausted');

/**
 * Bounds the time and memory for a policy of this length. Whether patterns override each other takes cubic time at
 * worst, but the policies of `bench/lint-policy.ts` need less than half of this budget.
 */
export function workBudget(characters: number): Spend {
  let left = 1_000_000 + 25 * characters;
  return steps => {
    left -= steps;
    if (left < 0) throw budgetExhausted;
  };
}
