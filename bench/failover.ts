// What each failure of one node costs the built package, Go's vault/api and node-vault, behind the same HAProxy.
//
//   npm run servers && npm run build && npx tsx bench/failover.ts
//     --server vault-2.0.1   measures only this server; can be repeated
//     --failure SIGKILL      injects only this failure; can be repeated
//     --default-timing       leaves raft's timeouts at the servers' default, instead of performance_multiplier = 1
import { parseArgs } from 'node:util';
import { heal, until } from '../test/e2e/failover/cluster-state.ts';
import type { Failure } from '../test/e2e/failover/failures.ts';
import { provision } from '../test/e2e/failover/provision.ts';
import { findRoles } from '../test/e2e/failover/scenario.ts';
import { type ServerTestbed, startServerTestbed } from '../test/e2e/failover/servers/server-testbed.ts';
import { allFailures } from '../test/e2e/failover/table.ts';
import { Timeline } from '../test/e2e/failover/timeline.ts';
import { flavorIdOf, flavors } from '../test/servers/index.ts';
import { type Operation, operations, prepareClients, type Result, startClient } from './failover/clients.ts';
import { printRow } from './http/table.ts';

const nodeFailures = allFailures.filter(failure => failure !== 'a broken forwarding link');
const { values: options } = parseArgs({
  options: {
    server: { type: 'string', multiple: true, default: ['openbao-2.7.2', 'vault-2.0.1'] },
    failure: { type: 'string', multiple: true, default: nodeFailures },
    'default-timing': { type: 'boolean' },
  },
});
const failures = options.failure.map(name => {
  const failure = nodeFailures.find(one => one === name);
  if (failure === undefined) throw new Error(`no failure "${name}"; there are ${nodeFailures.join(', ')}`);
  return failure;
});
const clients = prepareClients();

/** How long the clients keep running after there is a leader. A balancer notices a frozen node within this time. */
const watchMs = 5000;

interface Row {
  readonly failure: Failure;
  readonly leaderMs: number;
  /** The requests of each client. Their times are relative to the failure. */
  readonly results: readonly (readonly Result[])[];
}

for (const server of options.server) {
  const timing = options['default-timing'] ? 'product' : 'quick';
  await using testbed = await startServerTestbed(flavors[flavorIdOf(server)], { timing });
  const { token } = await provision(testbed, 60_000);
  const rows: Row[] = [];
  for (const failure of failures) rows.push(await measure(testbed, token, failure));
  for (const operation of operations) printTable(server, operation, rows);
}
console.log(
  '\nfailed requests / from the new leader to the first success / the longest time without a success',
);

async function measure(testbed: ServerTestbed, token: string, failure: Failure): Promise<Row> {
  const roles = await findRoles(testbed);
  const [failing, other] =
    failure === 'a frozen standby' ? [roles.standby, roles.leader] : [roles.leader, roles.standby];
  const nodes = [failing, other, roles.otherStandby].map(({ address }) => address);
  const running = clients.map((client, index) =>
    startClient(client, client.usesNodes ? nodes : [testbed.balancers.allNodes], token, `bench-${index}`),
  );
  await until(testbed, 'every client is served', async () => running.every(one => one.isServedSince(0)));

  const timeline = new Timeline(testbed, roles, failure, { ttlMs: 0, failAfterMs: 1000 });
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
  return {
    failure,
    leaderMs,
    results: results.map(all => all.map(result => ({ ...result, endMs: result.endMs - failureMs }))),
  };
}

function printTable(server: string, operation: Operation, rows: readonly Row[]): void {
  console.log();
  printRow([`${server}, ${operation}s`, 'no leader for', ...clients.map(({ name }) => name)]);
  printRow(['---', '--:', ...clients.map(() => '--:')]);
  for (const { failure, leaderMs, results } of rows) {
    const cells = results.map(all =>
      cellOf(
        all.filter(result => result.operation === operation),
        leaderMs,
      ),
    );
    printRow([failure, seconds(leaderMs), ...cells]);
  }
}

function cellOf(results: readonly Result[], leaderMs: number): string {
  const failed = results.filter(({ ok, endMs }) => !ok && endMs >= 0).length;
  const successesMs = results.filter(({ ok }) => ok).map(({ endMs }) => endMs);
  // Behind a balancer, a request can succeed by chance before the next one hangs on the frozen node.
  const lastHit = results.findLast(
    ({ ok, endMs }, index) => !ok || endMs - (results[index - 1]?.endMs ?? endMs) > 1000,
  );
  const firstMs = successesMs.find(endMs => endMs >= Math.max(leaderMs, lastHit?.endMs ?? 0));
  if (firstMs === undefined || !results.at(-1)?.ok) return `${failed} / did not recover`;
  const gapsMs = successesMs.map((endMs, index) => (endMs < 0 ? 0 : endMs - (successesMs[index - 1] ?? 0)));
  return `${failed} / ${seconds(firstMs - leaderMs)} / ${seconds(Math.max(...gapsMs))}`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
