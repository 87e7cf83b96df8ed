import { waitForLeader } from './cluster-state.ts';
import { type LoadScenario, loadSchedule } from './load-table.ts';
import type { Credentials } from './provision.ts';
import { delayHeader } from './requests.ts';
import { runCallers } from './run-callers.ts';
import { findRoles } from './scenario.ts';
import type { Testbed } from './testbed.ts';
import { Timeline } from './timeline.ts';

/** Runs callers under one load, and throws if there is a violation. */
export async function runLoadScenario(
  testbed: Testbed,
  credentials: Credentials,
  { load, deployments, callers, budget }: LoadScenario,
): Promise<void> {
  const roles = await findRoles(testbed);
  const inject = async (): Promise<unknown> => load.inject?.(roles, testbed, timeline);
  const timeline: Timeline = new Timeline(testbed, roles, { causesElection: false, inject }, loadSchedule);
  let delayed = 0;
  await runCallers({
    testbed,
    timeline,
    credentials,
    roles,
    deployments,
    callersOf: () => Object.entries(callers),
    limitsOf: () => ({ servedWithinMs: 0, sealedForMs: 0, slownessMs: load.slownessMs }),
    rewrite(request) {
      const node = testbed.nodes.find(one => [one.address, one.otherName].includes(request.origin));
      const delayMs = load.delayMs?.({ ...roles, product: testbed.product, node, request });
      if (!delayMs || timeline.nowMs() < 0) return request;
      delayed++;
      return { ...request, headers: { ...request.headers, [delayHeader]: String(delayMs) } };
    },
    judge: traffic => [...traffic.overBudget(budget), ...traffic.addedLoad()],
    async restore() {
      await load.remove?.(roles);
      if ((await waitForLeader(testbed)) !== roles.leader)
        throw new Error('the leader changed, so this run says nothing about load');
    },
  });
  if (load.delayMs && delayed === 0) throw new Error(`no request met ${load.name}`);
}
