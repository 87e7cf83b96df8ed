import * as fc from 'fast-check';
import type { Kill } from '../script.ts';
import type { Finish, Ledger } from './ledger.ts';

/** An operation with its choices. If it `stops`, it is left half done, and returns how to finish it. */
export interface Action {
  readonly name: string;
  readonly chosen: object;
  run(ledger: Ledger, stops: boolean): Promise<Finish | undefined>;
}

export interface Operation {
  readonly name: string;
  readonly weight: number;
  readonly arbitrary: fc.Arbitrary<Action>;
  actionOf(chosen: object): Action;
}

interface Description<Choices> {
  /** How often it is drawn, compared with others. Default 1. */
  readonly weight?: number;
  readonly choices: { readonly [Name in keyof Choices]: fc.Arbitrary<Choices[Name]> };
  run(ledger: Ledger, choices: Choices, stops: boolean): Promise<Finish | undefined>;
}

export function operation<Choices extends object>(
  name: string,
  { weight = 1, choices, run }: Description<Choices>,
): Operation {
  const actionOf = (chosen: object): Action => ({
    name,
    chosen,
    run: (ledger, stops) => run(ledger, chosen as Choices, stops),
  });
  return { name, weight, arbitrary: fc.record<Choices>(choices).map(actionOf), actionOf };
}

/** Kills a script at any request up to this one. */
export function killsOf(requests: number): fc.Arbitrary<Kill> {
  return fc.record({ atRequest: fc.nat(requests), sent: fc.boolean() });
}

/** Many procedures cannot succeed beside a half-done one, and real servers would wait two minutes for each. */
export const patience = { timeoutMs: 40_000 } as const;
