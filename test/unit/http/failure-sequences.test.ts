// @module-tag heavy

import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nameOf, playAll, scenarios, violations } from './failure-sequences.ts';

// `test/compat/behaviour/failures.slow.ts` plays three failures in a row.
it.each(scenarios.filter(({ addresses }) => addresses === 1).map(one => [nameOf(one), one] as const))(
  'after one or two failed attempts, a call reports correctly whether the server applied it (rival = a concurrent writer): %s',
  async (_, scenario) => {
    const runs = await playAll(VaultClient, scenario, 2);
    expect(runs.length).toBeGreaterThan(14);
    expect(runs.flatMap(run => violations(scenario, run).map(what => `${run.faults}: ${what}`))).toEqual([]);
  },
);
