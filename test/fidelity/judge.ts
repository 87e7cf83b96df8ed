import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { Comparison, type Difference } from './compare.ts';
import { play } from './play.ts';
import { type KnownDivergence, knownDivergence } from './register.ts';
import { type LeafCount, type RenamedExchange, rename } from './rename.ts';
import type { Scenario } from './scenario.ts';
import type { Target } from './targets.ts';

/** The result of comparing one step. */
export interface Verdict {
  readonly flavor: FakeFlavor;
  readonly file: string;
  readonly step: number;
  readonly what: string;
  readonly real: RenamedExchange;
  readonly differences: readonly (Difference & { readonly known: string | undefined })[];
}

export interface Renamed {
  readonly exchanges: readonly RenamedExchange[];
  readonly count: LeafCount;
}

/** Plays a scenario on one target, and replaces the volatile values in its responses. */
export async function playRenamed(
  scenario: Scenario,
  flavor: FakeFlavor,
  target: Target,
  startMs?: number,
): Promise<Renamed> {
  return rename(await play(scenario, flavor, target, startMs), flavor);
}

/** Compares step by step. Both sides are of the same scenario file. */
export function judge(
  file: string,
  flavor: FakeFlavor,
  fake: readonly RenamedExchange[],
  real: readonly RenamedExchange[],
  register: readonly KnownDivergence[],
): Verdict[] {
  const comparison = new Comparison(flavor);
  return real.map((other, index) => {
    const one = fake[index];
    if (one === undefined || one.step !== other.step) {
      throw new Error(`scenarios/${file}.json on ${flavor}: the two sides took different steps`);
    }
    return {
      flavor,
      file,
      step: one.step,
      what: one.what,
      real: other,
      differences: comparison.exchange(one, other).map(difference => ({
        ...difference,
        known: knownDivergence(register, file, one.step, flavor, difference)?.id,
      })),
    };
  });
}

/** Formats each difference of a step that is not in the register. */
export function describe({ flavor, file, step, what, differences }: Verdict): string[] {
  return differences
    .filter(({ known }) => known === undefined)
    .map(
      ({ path, fake, real }) =>
        `${flavor}  scenarios/${file}.json step ${step} (${what})  ${path}\n  fake  ${fake}\n  real  ${real}`,
    );
}
