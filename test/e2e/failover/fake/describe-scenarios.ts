import { describe, it } from 'vitest';
import { runLoadScenario } from '../load-scenario.ts';
import { loadScenarios, loadSchedule, loadTitleOf } from '../load-table.ts';
import { provision } from '../provision.ts';
import { runScenario } from '../scenario.ts';
import { allScenarios, titleOf } from '../table.ts';
import { createFakeTestbed } from './fake-testbed.ts';

/** The first renewals are due from 60 percent of the TTL on, so they fall into the failure. */
const schedule = { ttlMs: 60_000, failAfterMs: 35_500 };

/** Declares a test for every scenario on the fake of each product. The seed decides elections and jitter. */
export function describeScenariosOnFakes(seed: string): void {
  describe.each([
    ['openbao', 'openbao-2.7'],
    ['vault', 'vault-2.0'],
  ] as const)(`failover on the fake of %s, with the seed ${seed}`, (product, flavor) => {
    for (const scenario of allScenarios(product)) {
      it(titleOf(scenario), async () => {
        await using testbed = createFakeTestbed(flavor, `${seed} ${scenario.failure}`);
        const credentials = await provision(testbed, schedule.ttlMs);
        await testbed.run(() => runScenario(testbed, credentials, scenario, schedule));
      });
    }
    for (const scenario of loadScenarios) {
      it(loadTitleOf(scenario), async () => {
        await using testbed = createFakeTestbed(flavor, `${seed} ${scenario.load.name}`);
        const credentials = await provision(testbed, loadSchedule.ttlMs);
        await testbed.run(() => runLoadScenario(testbed, credentials, scenario));
      });
    }
  });
}
