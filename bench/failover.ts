// What a failed node or a slow leader costs the built package, Go's vault/api and node-vault, behind the same HAProxy.
//
//   npm run servers && npm run build && npx tsx bench/failover.ts
//     --runs 3               how often each server meets each failure
//     --server vault-2.0.1   measures only this server; can be repeated
//     --failure SIGKILL      injects only this failure, or "a slow leader"; can be repeated
//     --default-timing       leaves raft's timeouts at the servers' default, instead of performance_multiplier = 1
import { parseArgs } from 'node:util';
import { sleep } from '../src/core/wait.ts';
import { failures, type Injection } from '../test/e2e/failover/failures.ts';
import { provision } from '../test/e2e/failover/provision.ts';
import { isForwarded } from '../test/e2e/failover/requests.ts';
import {
  type ServerTestbedOptions,
  startServerTestbed,
} from '../test/e2e/failover/servers/server-testbed.ts';
import { allFailures } from '../test/e2e/failover/table.ts';
import { type Flavor, flavorIdOf, flavors } from '../test/servers/index.ts';
import { prepareClients } from './failover/clients.ts';
import { type Cost, measure } from './failover/measure.ts';
import { printRow } from './http/table.ts';
import { median } from './shamir/measure.ts';

const slowLeader = { name: 'a slow leader', delayMs: 3000, forMs: 15_000 };
const nodeFailures = allFailures.filter(failure => failure !== 'a broken forwarding link');
const names = [...nodeFailures, slowLeader.name];
const { values: options } = parseArgs({
  options: {
    runs: { type: 'string', default: '3' },
    server: { type: 'string', multiple: true, default: ['openbao-2.7.2', 'vault-2.0.1'] },
    failure: {
      type: 'string',
      multiple: true,
      default: names.filter(name => !name.endsWith('drops packets')),
    },
    'default-timing': { type: 'boolean' },
  },
});
const runs = Number(options.runs);
if (!Number.isInteger(runs) || runs < 1) throw new Error('--runs must be a positive integer');
for (const name of options.failure)
  if (!names.includes(name)) throw new Error(`no failure "${name}"; there are ${names.join(', ')}`);
const servers = options.server.map(server => flavors[flavorIdOf(server)]);
const clients = prepareClients();

/** For each failure, what each of its runs has cost each client. */
const rows = new Map(options.failure.map((name): [string, Cost[][]] => [name, []]));

// Most of the time goes into waiting for elections and timeouts, so the servers run side by side.
await Promise.all(
  servers.map(async flavor => {
    await measureRows(
      flavor,
      nodeFailures.map(name => [name, failures[name]]),
    );
    await measureSlowLeader(flavor);
  }),
);

printRow(['', ...clients.map(({ name }) => name)]);
printRow(['---', ...clients.map(() => '--:')]);
for (const [name, row] of rows)
  printRow([name, ...byClient(row).map(costs => `${failedIn(costs)} (${pauseIn(costs)})`)]);
const totals = byClient([...rows.values()].flat());
printRow([
  'total',
  ...totals.map(costs => `${failedIn(costs)} of ${requestsIn(costs).toLocaleString('en')}`),
]);
console.log(`\nFailed reads and writes, summed over ${runs} run(s) on each of ${options.server.join(', ')}.`);
console.log(
  "In parentheses, the median of each run's longest pause between successful reads or successful writes.",
);

async function measureRows(
  flavor: Flavor,
  injections: readonly (readonly [name: string, injection: Injection])[],
  testbedOptions: ServerTestbedOptions = {},
): Promise<void> {
  const selected = injections.filter(([name]) => rows.has(name));
  if (selected.length === 0) return;
  const timing = options['default-timing'] ? 'product' : 'quick';
  await using testbed = await startServerTestbed(flavor, { ...testbedOptions, timing });
  const { token } = await provision(testbed, 60_000);
  for (let run = 1; run <= runs; run++) {
    for (const [name, injection] of selected) {
      const costs = await measure(testbed, clients, token, injection, name.includes('standby'));
      rows.get(name)?.push(costs);
      console.error(
        `${flavor.id}, run ${run}, ${name}: ${costs.map(cost => `${cost.failed} (${pauseIn([cost])})`).join(', ')}`,
      );
    }
  }
}

/** This needs a cluster of its own, because the proxies that delay responses would change how a failure looks. */
function measureSlowLeader(flavor: Flavor): Promise<void> {
  let slowIndex: number | undefined;
  const injection: Injection = {
    causesElection: false,
    async inject({ leader }, { nodes, clock }) {
      slowIndex = nodes.indexOf(leader);
      await sleep(clock, slowLeader.forMs);
      slowIndex = undefined;
    },
  };
  return measureRows(flavor, [[slowLeader.name, injection]], {
    delayMsOf: (request, index) =>
      slowIndex !== undefined && (index === slowIndex || isForwarded(flavor.product, request))
        ? slowLeader.delayMs
        : 0,
  });
}

function byClient(row: readonly Cost[][]): Cost[][] {
  return clients.map((_, index) => row.map(costs => costs[index] as Cost));
}

function failedIn(costs: readonly Cost[]): number {
  return costs.reduce((sum, { failed }) => sum + failed, 0);
}

function requestsIn(costs: readonly Cost[]): number {
  return costs.reduce((sum, { requests }) => sum + requests, 0);
}

function pauseIn(costs: readonly Cost[]): string {
  const pausesMs = costs.map(({ pauseMs }) => pauseMs);
  // A median would hide the worst result of all.
  const stuck = pausesMs.filter(ms => !Number.isFinite(ms)).length;
  return stuck > 0
    ? `no recovery in ${stuck} of ${costs.length}`
    : `${(median(pausesMs) / 1000).toFixed(1)} s`;
}
