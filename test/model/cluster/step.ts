import * as fc from 'fast-check';
import { checkInvariants } from './invariants.ts';
import type { Model } from './model.ts';

/** The second argument of a command is not used, because the model also holds the site. */
export type Command = fc.AsyncCommand<Model, undefined>;

export interface Step {
  readonly name: string;
  readonly weight: number;
  readonly arbitrary: fc.Arbitrary<Command>;
}

interface Description<Choices> {
  /** How often it is drawn, compared with others. Default 1. */
  readonly weight?: number;
  /** Whether it restores, joins, upgrades or migrates. On real servers, only such a step gets the sixth invariant. */
  readonly isProcedure?: boolean;
  readonly choices: { readonly [Name in keyof Choices]: fc.Arbitrary<Choices[Name]> };
  readonly when?: (model: Readonly<Model>) => boolean;
  readonly run: (model: Model, choices: Choices) => Promise<void>;
}

/** One thing that can happen in a history. The invariants are checked after it. */
export function step<Choices>(
  name: string,
  { weight = 1, isProcedure = false, choices, when = () => true, run }: Description<Choices>,
): Step {
  const arbitrary = fc.record<Choices>(choices).map(
    (chosen): Command => ({
      check: model => model.stepsLeft > 0 && when(model),
      async run(model) {
        model.stepsLeft--;
        model.messages = [];
        model.met(name);
        await run(model, chosen as Choices);
        await checkInvariants(model, isProcedure);
      },
      toString: () => `\n${name} ${JSON.stringify(chosen)}`,
    }),
  );
  return { name, weight, arbitrary };
}

/** True one time in four. */
export const seldom: fc.Arbitrary<boolean> = fc.constantFrom(false, false, false, true);

/** For `pick`. */
export const anyOne: fc.Arbitrary<number> = fc.nat(59);

export function pick<Item>(items: readonly Item[], which: number): Item {
  return items[which % items.length] as Item;
}
