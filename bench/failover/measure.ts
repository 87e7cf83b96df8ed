import { heal, until } from '../../test/e2e/failover/cluster-state.ts';
import type { Injection } from '../../test/e2e/failover/failures.ts';
import { findRoles } from '../../test/e2e/failover/scenario.ts';
import type { Testbed } from '../../test/e2e/failover/testbed.ts';
import { Timeline } from '../../test/e2e/failover/timeline.ts';
import { type Client, operations, type Result, startClient } from './clients.ts';

/** What one failure has cost one client. */
export interface Cost {
  /** The reads and writes that ended after the failure began, whatever their result. */
  readonly requests: number;
  readonly failed: number;
  /** The longest time between two successes of the same operation. `Infinity` if one did not recover. */
  readonly pauseMs: number;
}

/** How long the clients keep running after there is a leader. A balancer notices a frozen node within this time. */
const watchMs = 5000;

/** Runs all clients through one failure, and heals the cluster. With `nodes`, the failing node is the first address. */
export async function measure(
  testbed: Testbed,
  clients: readonly Client[],
  token: string,
  injection: Injection,
  hitsStandby: boolean,
): Promise<Cost[]> {
  const roles = await findRoles(testbed);
  const [failing, other] = hitsStandby ? [roles.standby, roles.leader] : [roles.leader, roles.standby];
  const nodes = [failing, other, roles.otherStandby].map(({ address }) => address);
  const running = clients.map((client, index) =>
    startClient(client, client.usesNodes ? nodes : [testbed.balancers.allNodes], token, `bench-${index}`),
  );
  await until(testbed, 'every client is served', async () => running.every(one => one.isServedSince(0)));

  const timeline = new Timeline(testbed, roles, injection, { ttlMs: 0, failAfterMs: 1000 });
  const failureMs = Date.now() - timeline.nowMs();
  await timeline.leader;
  const { leaderMs } = timeline;
  await timeline.at(leaderMs + watchMs);
  // The longest request ends with HAProxy's `timeout server` of 90 s.
  const isOver = (): boolean =>
    timeline.nowMs() > 100_000 || running.every(one => one.isServedSince(failureMs + leaderMs + watchMs));
  while (!isOver()) await timeline.at(timeline.nowMs() + 100);
  const results = await Promise.all(running.map(one => one.stop()));
  await heal(testbed);
  return results.map(all => costOf(all, failureMs));
}

function costOf(results: readonly Result[], failureMs: number): Cost {
  const pausesMs = operations.flatMap(operation => {
    const own = results.filter(result => result.operation === operation);
    if (!own.at(-1)?.ok) return [Number.POSITIVE_INFINITY];
    const successesMs = own.filter(({ ok }) => ok).map(({ endMs }) => endMs);
    return successesMs.map((endMs, index) =>
      endMs < failureMs ? 0 : endMs - (successesMs[index - 1] ?? failureMs),
    );
  });
  const counted = results.filter(({ endMs }) => endMs >= failureMs);
  return {
    requests: counted.length,
    failed: counted.filter(({ ok }) => !ok).length,
    pauseMs: Math.max(...pausesMs),
  };
}
