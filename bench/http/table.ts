import { median } from '../shamir/measure.ts';

/** Measures all in each round, so that whatever else the machine does hits all of them. */
export async function inTurns<Item, Result>(
  rounds: number,
  items: readonly Item[],
  measure: (item: Item) => Promise<Result>,
): Promise<Result[][]> {
  const results = items.map((): Result[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, item] of items.entries()) results[index]?.push(await measure(item));
  }
  return results;
}

export function medians<Key extends string>(
  measured: readonly Record<NoInfer<Key>, number>[][],
  key: Key,
): number[] {
  return measured.map(results => median(results.map(result => result[key])));
}

export function print(what: string, figures: readonly number[]): void {
  printRow([
    what,
    ...figures.map(figure => figure.toLocaleString('en', { maximumFractionDigits: figure < 100 ? 1 : 0 })),
  ]);
}

export function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}
