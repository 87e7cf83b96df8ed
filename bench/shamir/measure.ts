/** Work that is measured: called over and over. */
export type Work = () => unknown;

/** How many calls of the work fill about `ms` milliseconds, found while it warms up. */
async function calibrate(work: Work, ms: number): Promise<number> {
  for (let calls = 1; ; calls *= 2) {
    const took = await time(work, calls);
    if (took >= ms) return Math.max(1, Math.round((calls * ms) / took));
  }
}

async function time(work: Work, calls: number): Promise<number> {
  const start = performance.now();
  for (let call = 0; call < calls; call++) {
    const result = work();
    if (result instanceof Promise) await result;
  }
  return performance.now() - start;
}

/** Calls per second of each work, round by round: every round runs all of them, one after the other. */
export async function interleave(works: readonly Work[], rounds: number, ms: number): Promise<number[][]> {
  const calls: number[] = [];
  for (const work of works) calls.push(await calibrate(work, ms));
  const rates: number[][] = works.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, work] of works.entries()) {
      rates[index]!.push((calls[index]! * 1000) / (await time(work, calls[index]!)));
    }
  }
  return rates;
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[sorted.length >> 1]!;
}
