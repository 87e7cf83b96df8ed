import { sleep } from '../../../src/core/wait.ts';
import type { Caller } from './callers/caller.ts';
import { casWrites } from './callers/cas-writes.ts';
import { idleSession } from './callers/idle-session.ts';
import { deadlineReads, steadyReads } from './callers/reads.ts';
import { startingProcess } from './callers/starting-process.ts';
import { unsentCalls } from './callers/unsent-calls.ts';
import { heal, waitForLeader } from './cluster-state.ts';
import type { Roles } from './deployments.ts';
import { failures } from './failures.ts';
import type { Credentials } from './provision.ts';
import { runCallers } from './run-callers.ts';
import { budgetOf, type CallerName, callersOf, type Scenario, sealedForMs, servedWithinMs } from './table.ts';
import type { Testbed, TestbedNode } from './testbed.ts';
import { type Schedule, Timeline } from './timeline.ts';

const callers: Readonly<Record<CallerName, Caller>> = {
  'steady reads': steadyReads,
  'deadline reads': deadlineReads,
  'cas writes': casWrites,
  'idle session': idleSession,
  'starting process': startingProcess,
  'unsent calls': unsentCalls,
};

/** Runs the callers of a healthy cluster through one failure, heals the cluster, and throws if there is a violation. */
export async function runScenario(
  testbed: Testbed,
  credentials: Credentials,
  scenario: Scenario,
  schedule: Schedule,
): Promise<void> {
  const { failure, deployments } = scenario;
  const roles = await findRoles(testbed);
  const timeline = new Timeline(testbed, roles, failures[failure], schedule);
  await runCallers({
    testbed,
    timeline,
    credentials,
    roles,
    deployments,
    callersOf: deployment =>
      (scenario.callers ?? callersOf(deployment, failure)).map(name => [name, callers[name]]),
    limitsOf: deployment => ({
      servedWithinMs: servedWithinMs(deployment, failure),
      sealedForMs: sealedForMs(deployment, failure),
      slownessMs: 0,
    }),
    judge: (traffic, caller) => traffic.overBudget(budgetOf(caller, timeline.leaderMs)),
    restore: () => heal(testbed),
  });
}

/** Waits until the balancers have checked every node of a healthy cluster, and returns who leads it. */
export async function findRoles(testbed: Testbed): Promise<Roles> {
  await sleep(testbed.clock, 2500);
  const leader = await waitForLeader(testbed);
  const [standby, otherStandby] = testbed.nodes.filter(node => node !== leader) as [TestbedNode, TestbedNode];
  return { leader, standby, otherStandby };
}
