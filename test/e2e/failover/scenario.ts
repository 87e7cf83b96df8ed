import { VaultClient } from '../../../src/client.ts';
import { sleep } from '../../../src/core/wait.ts';
import { type Caller, type CallerContext, describeError } from './callers/caller.ts';
import { casWrites } from './callers/cas-writes.ts';
import { idleSession } from './callers/idle-session.ts';
import { deadlineReads, steadyReads } from './callers/reads.ts';
import { startingProcess } from './callers/starting-process.ts';
import { heal, waitForLeader } from './cluster-state.ts';
import { deployments, type Roles } from './deployments.ts';
import type { Credentials } from './provision.ts';
import { type CallerName, type Scenario, sealedForMs, servedWithinMs } from './table.ts';
import type { Testbed, TestbedNode } from './testbed.ts';
import { type Schedule, Timeline } from './timeline.ts';
import { Trace } from './trace.ts';

const callers: Readonly<Record<CallerName, Caller>> = {
  'steady reads': steadyReads,
  'deadline reads': deadlineReads,
  'cas writes': casWrites,
  'idle session': idleSession,
  'starting process': startingProcess,
};

/**
 * Runs the callers of a healthy cluster through one failure, and heals the cluster.
 *
 * @throws if a caller reports a violation. The message has the trace of each such caller.
 */
export async function runScenario(
  testbed: Testbed,
  credentials: Credentials,
  scenario: Scenario,
  schedule: Schedule,
): Promise<void> {
  const { failure, callers: names = Object.keys(callers) as CallerName[] } = scenario;
  const roles = await findRoles(testbed);
  const timeline = new Timeline(testbed, roles, failure, schedule);
  const violations: string[] = [];
  const traces = new Set<Trace>();
  let count = 0;

  const running = scenario.deployments.flatMap(deployment =>
    deployments[deployment](testbed, roles).flatMap(({ name: entry, ...addresses }) =>
      names.map(name => {
        const trace = new Trace(`${deployment}, ${entry}, ${name}`, timeline, roles);
        const context: CallerContext = {
          testbed,
          timeline,
          credentials,
          path: `writes-${testbed.clock.nowMs()}-${count++}`,
          servedWithinMs: servedWithinMs(deployment, failure),
          sealedForMs: sealedForMs(deployment, failure),
          connect: token =>
            new VaultClient({ ...testbed.clientOptions, ...addresses, token, onEvent: trace.onEvent }),
          note: trace.note,
          violation(line) {
            violations.push(`${trace.title}: ${line}`);
            traces.add(trace);
          },
        };
        return callers[name](context).catch(error => void context.violation(describeError(error)));
      }),
    ),
  );
  const [finalChecks] = await Promise.all([Promise.all(running), timeline.leader]).finally(() =>
    heal(testbed),
  );
  const leader = await waitForLeader(testbed);
  await Promise.all(finalChecks.map(check => check?.(leader)));
  if (violations.length > 0) throw new Error([violations.sort().join('\n'), ...traces].join('\n\n'));
}

/** Waits until the balancers have checked every node of a healthy cluster, and returns who leads it. */
export async function findRoles(testbed: Testbed): Promise<Roles> {
  await sleep(testbed.clock, 2500);
  const leader = await waitForLeader(testbed);
  const [standby, otherStandby] = testbed.nodes.filter(node => node !== leader) as [TestbedNode, TestbedNode];
  return { leader, standby, otherStandby };
}
