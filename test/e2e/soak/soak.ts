/**
 * Runs a session on three real nodes, with a token max TTL of 20 seconds and 50 readers. The leader is killed every 30
 * seconds, and once all nodes are sealed for a minute (or for a third of a run that is shorter than three minutes).
 *
 *     npm run soak -- --minutes 3 --server openbao-2.7.2 --readers 50
 *
 * Two monitors measure the servers' availability without the client. One reads; the other polls for an active node,
 * which logins need even where standbys serve reads. The exit code is 1 if a read failed while a node could serve it,
 * if reads resumed more than two seconds after an outage, if logins exceeded those forced by TTLs and outages by more
 * than one a minute, or if the heap grew. The last line is the verdict with its figures.
 */
import { parseArgs } from 'node:util';
import { isVaultError, openSession, type SessionEvent } from '../../../src/index.ts';
import { flavorIdOf, plainRequest, type ServerNode, unsealWith, waitUntil } from '../../servers/index.ts';
import { pause, startSessionServer } from '../live/session-setup.ts';
import { watchHeap } from './heap.ts';
import { type Outage, startMonitor } from './monitor.ts';

const {
  minutes: minutesText,
  server: serverName,
  readers: readersText,
} = parseArgs({
  options: {
    minutes: { type: 'string', default: '3' },
    readers: { type: 'string', default: '50' },
    server: { type: 'string', default: 'openbao-2.7.2' },
  },
}).values;
const minutes = Number(minutesText);
if (!(minutes >= 1)) throw new Error(`--minutes must be a number, 1 or more, not '${minutesText}'`);

const readers = Number(readersText);
if (!(readers >= 1)) throw new Error(`--readers must be a number, 1 or more, not '${readersText}'`);
const tokenSeconds = 20;
const killEveryMs = 30_000;
const sealMs = Math.min(60_000, (minutes * 60_000) / 3);
const recoveryLimitMs = 2000;
/** No token is renewed or replaced before this fraction of its TTL. */
const earliest = 0.6;

await using server = await startSessionServer({ flavor: flavorIdOf(serverName), nodes: 3 });
const { cluster, keys, root } = server;
const { method } = await server.role('app', {
  token_ttl: `${tokenSeconds}s`,
  token_max_ttl: `${tokenSeconds}s`,
});
const { auth } = await root.request('POST /auth/token/create', { body: { policies: ['app'], ttl: '24h' } });

const startedMs = performance.now();
const endsMs = startedMs + minutes * 60_000;
const log = (text: string): void => {
  console.log(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(7)} s  ${text}`);
};

const logins = new Map<string, number>();
const failedLogins = new Map<string, number>();
const count = (counts: Map<string, number>, name: string): void => {
  counts.set(name, (counts.get(name) ?? 0) + 1);
};
const onEvent = (event: SessionEvent): void => {
  if (event.type === 'login') count(logins, event.reason);
  if (event.type === 'login-failed') count(failedLogins, event.code);
};
// The timeout is below the default, because a TTL of 20 seconds leaves no time for an operation that hangs for 10.
const session = await openSession(server.client(), method, { onEvent, operationMs: 3000 });

interface Recovery {
  readonly outage: Outage;
  /** For each reader, the time from the end of the outage to its next successful read. */
  readonly afterMs: (number | undefined)[];
}
const recoveries: Recovery[] = [];
const lastGoodMs = Array.from({ length: readers }, () => startedMs);
let readsEnded = false;
const monitor = startMonitor(cluster.nodes, 'secret/data/app', auth.client_token, outage => {
  log(`no node served reads for ${seconds(outage.untilMs - outage.fromMs)}`);
  readsEnded = true;
  noteEnd(outage);
});
const leaders = startMonitor(cluster.nodes, 'sys/health', undefined, outage => {
  log(`no node was active for ${seconds(outage.untilMs - outage.fromMs)}`);
  noteEnd(outage);
});

/** Starts measuring the recovery time, once the servers can do everything that a session needs. */
function noteEnd(outage: Outage): void {
  if (monitor.isDown || leaders.isDown || (!readsEnded && session.health().ready)) return;
  readsEnded = false;
  const afterMs = lastGoodMs.map(goodMs => (goodMs >= outage.untilMs ? goodMs - outage.untilMs : undefined));
  recoveries.push({ outage, afterMs });
}

let reads = 0;
let failedInOutages = 0;
let slowestMs = 0;
interface FailedRead {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly what: string;
  /** There was no token to read with. */
  readonly tokenless: boolean;
}
const doubtful: FailedRead[] = [];
let running = true;
const loops = lastGoodMs.map(async (_, reader) => {
  while (running) {
    const fromMs = performance.now();
    try {
      await session.vault.kv('secret').read('app', { timeoutMs: 3000 });
      const untilMs = performance.now();
      reads++;
      slowestMs = Math.max(slowestMs, untilMs - fromMs);
      lastGoodMs[reader] = untilMs;
      const last = recoveries.at(-1);
      if (last !== undefined) last.afterMs[reader] ??= untilMs - last.outage.untilMs;
    } catch (error) {
      const what = isVaultError(error) ? `${error.code} ${error.message}` : String(error);
      // A read that fails during an outage is excused. The others are judged at the end.
      if (monitor.isDown) failedInOutages++;
      else doubtful.push({ fromMs, untilMs: performance.now(), what, tokenless: !session.health().ready });
    }
    await pause(100);
  }
});
const heap = watchHeap({
  everyMs: 3000,
  warmUpMs: (minutes * 60_000) / 3,
  quiet: () => !monitor.isDown && !leaders.isDown && session.health().state === 'fresh',
});

await disturb();
await pause(Math.max(0, endsMs - performance.now()));
const health = session.health();
heap.stop();
running = false;
await Promise.all(loops);
await Promise.all([monitor.stop(), leaders.stop()]);
const ranMinutes = (performance.now() - startedMs) / 60_000;
await session.close();
report();

/** Kills leaders until the time is up, and seals all nodes once in the middle. */
async function disturb(): Promise<void> {
  let sealed = false;
  await pause(killEveryMs / 2);
  while (performance.now() + killEveryMs / 2 < endsMs) {
    const nextMs = performance.now() + killEveryMs;
    if (!sealed && performance.now() > startedMs + (minutes * 60_000) / 2 - killEveryMs / 2) {
      sealed = true;
      await sealAll();
    } else {
      await killLeader();
    }
    await pause(Math.max(5000, nextMs - performance.now()));
  }
}

async function killLeader(): Promise<void> {
  const leader = await findLeader();
  log(`${leader.id}, the leader, is killed`);
  await leader.kill();
  await pause(8000);
  await leader.start();
  await unsealWith(leader, keys.slice(0, 1));
  log(`${leader.id} is back`);
}

async function sealAll(): Promise<void> {
  log(`all nodes are sealed, for ${seconds(sealMs)}`);
  await Promise.all(cluster.nodes.map(node => node.kill()));
  await Promise.all(cluster.nodes.map(node => node.start()));
  await pause(sealMs);
  log(`all nodes are unsealed; the session is ${session.health().state}`);
  await Promise.all(cluster.nodes.map(node => unsealWith(node, keys.slice(0, 1))));
}

async function findLeader(): Promise<ServerNode> {
  return await waitUntil('there is a leader', async () => {
    for (const node of cluster.nodes) {
      if (node.pid === undefined) continue;
      const response = await plainRequest(node, 'GET', 'sys/health', { timeoutMs: 1000 }).catch(
        () => undefined,
      );
      if (response?.status === 200) return node;
    }
    return false;
  });
}

function report(): void {
  const failed = doubtful.filter(
    ({ fromMs, untilMs, tokenless }) =>
      ![...monitor.outages, ...(tokenless ? leaders.outages : [])].some(
        outage => fromMs <= outage.seenMs && untilMs >= outage.fromMs,
      ),
  );
  const lengths = (outages: readonly Outage[]): string =>
    outages.map(outage => seconds(outage.untilMs - outage.fromMs)).join(', ') || 'none';
  // An outage that is directly followed by another is judged together with that one.
  const judged = recoveries.filter(({ outage }, index) => {
    const next = recoveries[index + 1];
    return next === undefined || next.outage.fromMs > outage.untilMs + recoveryLimitMs;
  });
  const times = judged.map(({ afterMs }) => afterMs.map(ms => ms ?? Number.POSITIVE_INFINITY));
  const first = times.map(afterMs => Math.min(...afterMs));
  const all = times.map(afterMs => Math.max(...afterMs));
  const loginCount = (...reasons: string[]): number =>
    reasons.reduce((sum, reason) => sum + (logins.get(reason) ?? 0), 0);
  const total = loginCount(...logins.keys());
  // The first login is forced, and so are logins at a token's max TTL, up to the number of lifetimes that fit into the
  // run.
  const lifetimes = Math.ceil((ranMinutes * 60) / (tokenSeconds * earliest));
  // Each outage excuses at most one expired token.
  const outages = monitor.outages.length + leaders.outages.length;
  const forced =
    loginCount('open') +
    Math.min(outages, loginCount('expired')) +
    Math.min(lifetimes, loginCount('expiring'));
  const beyond = (total - forced) / ranMinutes;
  const slope = heap.slope();
  // V8's internal tables keep the capacity that an outage needed, which is a step of a few hundred KiB.
  const slopeLimit = Math.max(50, 1200 / minutes);
  const checks: readonly (readonly [what: string, figure: string, holds: boolean])[] = [
    [
      'reads',
      `${reads}, ${Math.round(reads / ranMinutes / 60)} a second, slowest ${seconds(slowestMs)}`,
      reads > 0,
    ],
    ['reads failed while a node could serve them', String(failed.length), failed.length === 0],
    ['reads failed in outages', String(failedInOutages + doubtful.length - failed.length), true],
    ['without a node that serves reads', lengths(monitor.outages), !monitor.isDown],
    ['without an active node', lengths(leaders.outages), !leaders.isDown],
    ['first read after each', first.map(seconds).join(', '), first.every(ms => ms <= recoveryLimitMs)],
    [`all ${readers} readers after each`, all.map(seconds).join(', '), true],
    ['logins', `${total}, ${(total / ranMinutes).toFixed(2)} a minute: ${list(logins)}`, true],
    ['logins beyond those forced', `${beyond.toFixed(2)} a minute`, beyond <= 1],
    ['logins that failed', list(failedLogins), true],
    [
      'heap',
      `${heap.lastMiB.toFixed(1)} MiB, ${slope.toFixed(1)} KiB a minute by ${heap.samples} samples (limit ${slopeLimit})`,
      slope <= slopeLimit && heap.samples > 3,
    ],
    ['health at the end', health.state, health.ready],
  ];
  console.log(`\n${cluster.flavor.id}, ${ranMinutes.toFixed(2)} minutes`);
  for (const [what, figure, holds] of checks) {
    console.log(`  ${holds ? 'ok  ' : 'FAIL'} ${what.padEnd(40)} ${figure}`);
  }
  for (const { fromMs, untilMs, what } of failed.slice(0, 20)) {
    console.log(`    failed from ${seconds(fromMs - startedMs)} to ${seconds(untilMs - startedMs)}: ${what}`);
  }
  const missed = checks.filter(([, , holds]) => !holds).map(([what]) => what);
  if (missed.length > 0) process.exitCode = 1;
  const verdict = missed.length === 0 ? 'ok' : `MISSED ${missed.join(', ')}`;
  const slowest = first.length === 0 ? 'none needed' : seconds(Math.max(...first));
  console.log(
    `soak ${cluster.flavor.id} ${ranMinutes.toFixed(1)} min: ${verdict}; ${failed.length} of ${reads} reads failed while a node could serve them, ` +
      `recovery ${slowest} at most, ${beyond.toFixed(2)} logins a minute beyond those forced, heap ${slope.toFixed(1)} KiB a minute`,
  );
}

function list(counts: ReadonlyMap<string, number>): string {
  return [...counts].map(([name, times]) => `${name} ${times}`).join(', ') || 'none';
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
