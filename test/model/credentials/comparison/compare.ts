import type { Build } from './builds.ts';
import { type Cost, type Costs, risenCosts } from './costs.ts';
import { type History, variantsOf } from './history.ts';
import { play } from './play.ts';

interface Change {
  readonly history: History;
  readonly before: Costs;
  readonly after: Costs;
}

export interface TradeOff {
  readonly reason: string;
  readonly costs: readonly Cost[];
  applies(change: Change): boolean;
}

export interface Regression extends Change {
  readonly costs: readonly Cost[];
  /** The seed, the costs and both timelines. */
  readonly report: string;
}

const variantCount = 8;

/** Returns what has become worse in a history. To rule out luck, it must also be worse on average with other jitter. */
export async function findRegression(
  older: Build,
  newer: Build,
  history: History,
  tradeOffs: readonly TradeOff[] = [],
): Promise<Regression | undefined> {
  const unaccepted = (before: Costs, after: Costs) =>
    risenCosts(before, after).filter(
      cost =>
        !tradeOffs.some(({ costs, applies }) => costs.includes(cost) && applies({ history, before, after })),
    );
  const before = await play(older, history);
  const after = await play(newer, history);
  const suspected = unaccepted(before.costs, after.costs);
  if (suspected.length === 0) return undefined;

  const variants = variantsOf(history, variantCount);
  const confirmed = unaccepted(await meanCosts(older, variants), await meanCosts(newer, variants));
  const costs = suspected.filter(cost => confirmed.includes(cost));
  if (costs.length === 0) return undefined;

  const changes = costs.map(cost => `${cost} from ${before.costs[cost]} to ${after.costs[cost]}`);
  const report = [
    `Seed ${history.seed} got worse: ${changes.join(', ')}`,
    JSON.stringify(history),
    [`${older.name}: ${JSON.stringify(before.costs)}`, ...before.timeline].join('\n  '),
    [`${newer.name}: ${JSON.stringify(after.costs)}`, ...after.timeline].join('\n  '),
  ].join('\n');
  return { history, before: before.costs, after: after.costs, costs, report };
}

async function meanCosts(build: Build, histories: readonly History[]): Promise<Costs> {
  const mean = {} as Costs;
  for (const history of histories) {
    const { costs } = await play(build, history);
    for (const cost of Object.keys(costs) as Cost[])
      mean[cost] = (mean[cost] ?? 0) + costs[cost] / histories.length;
  }
  return mean;
}
