import { isDeepStrictEqual } from 'node:util';
import { afterAll, it } from 'vitest';
import { describeOnServers, showLogsIfThisTestFails } from '../../../servers/vitest/index.ts';
import { needsProgram } from '../../../support/needs-program.ts';
import { type Credentials, provision } from '../provision.ts';
import { runScenario } from '../scenario.ts';
import { type Scenario, titleOf } from '../table.ts';
import type { Product } from '../testbed.ts';
import type { Schedule } from '../timeline.ts';
import { type ServerTestbed, type ServerTestbedOptions, startServerTestbed } from './server-testbed.ts';

/** Declares a test for each scenario on each real server. Consecutive tests share a cluster. */
export function describeScenarios(
  name: string,
  scenariosOf: (product: Product) => readonly Scenario[],
  schedule: Schedule,
): void {
  describeOnServers(name, flavor => {
    let testbed: ServerTestbed | undefined;
    let credentials: Credentials;
    let running: ServerTestbedOptions | undefined;
    const dispose = async (): Promise<void> => {
      await testbed?.[Symbol.asyncDispose]();
      testbed = undefined;
    };
    afterAll(dispose);

    for (const scenario of scenariosOf(flavor.product)) {
      it(titleOf(scenario), { timeout: 300_000 }, async context => {
        needsProgram(context, 'haproxy');
        const withLinks = scenario.failure === 'a broken forwarding link';
        const options: ServerTestbedOptions = {
          withLinks,
          // The links carry raft's heartbeats too. With `quick`, half a second of delay in this process deposes the leader.
          timing: withLinks ? 'product' : 'quick',
          // The manual requires this.
          disableStandbyReads:
            flavor.id.startsWith('openbao-2.6') && scenario.deployments.includes('a balancer over all nodes'),
        };
        if (!isDeepStrictEqual(options, running)) await dispose();
        running = options;
        // A failed test may leave the cluster in any state.
        context.onTestFailed(dispose);
        if (testbed === undefined) {
          testbed = await startServerTestbed(flavor, options);
          credentials = await provision(testbed, schedule.ttlMs);
        }
        showLogsIfThisTestFails(testbed.cluster, 20);
        await runScenario(testbed, credentials, scenario, schedule);
      });
    }
  });
}
