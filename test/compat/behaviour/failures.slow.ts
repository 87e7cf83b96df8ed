import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import {
  isKvWrite,
  nameOf,
  playAll,
  type Run,
  type Scenario,
  scenarios,
  violations,
} from '../../unit/http/failure-sequences.ts';
import { lastRelease, readKept } from '../releases.ts';

const recorded: Readonly<Record<string, readonly Run[]>> = readKept(lastRelease, 'failures');

/** The caller's own requests, each with its node, and the result. An error counts by its code, not its message. */
const outcomeOf = ({ requests, result }: Run): string =>
  `${requests.filter(request => request.includes(':'))} -> ${result}`;

/** A needless lookup did not change the result. An error for a KV write that can be found is corrected to a success. */
function wasRight(scenario: Scenario, run: Run): boolean {
  const missedItsWrite = isKvWrite(scenario) && !run.result.startsWith('ok') && run.applied.length > 0;
  return !missedItsWrite && violations(scenario, run).every(what => what === 'a lookup without a reason');
}

describe.each(scenarios.map(scenario => [nameOf(scenario), scenario] as const))('%s', (name, scenario) => {
  it(`every sequence of up to three failures has a true result, which is that of ${lastRelease} if that was true`, async () => {
    const runs = await playAll(VaultClient, scenario, 3);
    const wrong = runs.flatMap(run => violations(scenario, run).map(what => `${run.faults}: ${what}`));
    expect(wrong).toEqual([]);

    const today = new Map(runs.map(run => [run.faults, outcomeOf(run)]));
    const right = recorded[name]!.filter(run => wasRight(scenario, run));
    const changed = right
      .filter(run => today.get(run.faults) !== outcomeOf(run))
      .map(run => `${run.faults}: was ${outcomeOf(run)}, is ${today.get(run.faults)}`);
    expect(right.length).toBeGreaterThan(0);
    expect(changed).toEqual([]);
  });
});
