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

/**
 * The number of the caller's own requests, and the result. An error counts by its code, not its message. Every address
 * here reports itself as active, so which of them gets a retry means nothing.
 */
const outcomeOf = ({ requests, result }: Run): string =>
  `${requests.filter(request => request.includes(':')).length} attempts -> ${result}`;

/** A needless lookup did not change the result. An error for a KV write that can be found is corrected to a success. */
function wasRight(scenario: Scenario, run: Run): boolean {
  const missedItsWrite = isKvWrite(scenario) && !run.result.startsWith('ok') && run.applied.length > 0;
  return !missedItsWrite && violations(scenario, run).every(what => what === 'a lookup without a reason');
}

/** A standby that was told not to forward cannot redirect after the commit, so that run repeats the one with a plain 307. */
function playedItsFaults({ faults, requests }: Run): boolean {
  const attempts = requests.filter(request => request.includes(':'));
  return faults.split(',').every((fault, at) => fault !== '307!' || !attempts[at]?.endsWith('local-307'));
}

describe.each(scenarios.map(scenario => [nameOf(scenario), scenario] as const))('%s', (name, scenario) => {
  it(`every sequence of up to three failures has a true result, which is that of ${lastRelease} if that was true`, async () => {
    const runs = await playAll(VaultClient, scenario, 3);
    const wrong = runs.flatMap(run => violations(scenario, run).map(what => `${run.faults}: ${what}`));
    expect(wrong).toEqual([]);

    const today = new Map(runs.map(run => [run.faults, outcomeOf(run)]));
    const right = recorded[name]!.filter(run => playedItsFaults(run) && wasRight(scenario, run));
    const changed = right
      .filter(run => today.get(run.faults) !== outcomeOf(run))
      .map(run => `${run.faults}: was ${outcomeOf(run)}, is ${today.get(run.faults)}`);
    expect(right.length).toBeGreaterThan(0);
    expect(changed).toEqual([]);
  });
});
