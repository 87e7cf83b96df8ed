import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { Comparison } from './compare.ts';
import { countSymbols, type Draw, mutators } from './mutators.ts';
import type { RecordedScenario } from './recording.ts';
import type { RenamedExchange } from './rename.ts';

export const killSeed = 20_261_125;
/** The number of mutated responses per mutator and flavor. */
export const killsEach = 12;

export interface KillCount {
  readonly mutator: string;
  readonly made: number;
  readonly killed: number;
  /** Mutated responses that the comparator did not detect. */
  readonly survivors: readonly string[];
}

/** Mutates recorded responses one at a time, and counts how many the comparator detects. */
export function measureKills(
  flavor: FakeFlavor,
  scenarios: readonly RecordedScenario[],
  each: number,
  seed: number,
): KillCount[] {
  const draw = drawFrom(seed);
  return Object.entries(mutators).map(([mutator, mutate]) => {
    let made = 0;
    let killed = 0;
    const survivors: string[] = [];
    for (let attempts = 0; made < each && attempts < each * 30; attempts++) {
      const scenario = scenarios[Math.floor(draw() * scenarios.length)];
      const at = Math.floor(draw() * (scenario?.exchanges.length ?? 0));
      const right = scenario?.exchanges[at];
      if (scenario === undefined || right === undefined) continue;
      const seen = countSymbols(scenario.exchanges);
      const wrong = mutate(right, { draw, seen, others: scenario.exchanges });
      if (wrong === undefined) continue;
      made++;
      if (isDetected(flavor, scenario.exchanges, at, wrong)) killed++;
      else survivors.push(`${scenario.file} step ${right.step}: ${wrong.body}`);
    }
    return { mutator, made, killed, survivors };
  });
}

function isDetected(
  flavor: FakeFlavor,
  right: readonly RenamedExchange[],
  at: number,
  wrong: RenamedExchange,
): boolean {
  const comparison = new Comparison(flavor);
  return right.some((each, index) => comparison.exchange(index === at ? wrong : each, each).length > 0);
}

function drawFrom(seed: number): Draw {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
