/**
 * Runs a session for hours of virtual time, through renewals, logins before the max TTL, revoked tokens, dead nodes,
 * seals, rate limits, denied paths and aborted calls, with a cache and leases. Prints the heap size after each hour and
 * a garbage collection, as JSON. Run it with `--expose-gc`; the first argument is the number of hours.
 */
import { subscribe } from 'node:diagnostics_channel';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { LeaseSet, secretCache } from '../../../src/secrets/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ForgetfulServer } from './forgetful-server.ts';
import './no-optimizer.ts';

export interface Growth {
  /** Kibibytes after each hour. */
  readonly heapKib: readonly number[];
  readonly reads: number;
  readonly failed: number;
  readonly logins: number;
  readonly renewals: number;
  /** The number of pending timers at the end, before the session is closed. */
  readonly timers: number;
}

const hours = Number(process.argv[2] ?? 12);
const collect = (globalThis as { gc?: () => void }).gc;
if (collect === undefined) throw new Error('run with --expose-gc');

const clock = new VirtualClock();
const server = new ForgetfulServer(clock);
let seed = 7;
/** A seeded random generator (mulberry32), so that every run is the same. */
const random = (): number => {
  seed = (seed + 0x6d2b79f5) >>> 0;
  let mixed = Math.imul(seed ^ (seed >>> 15), 1 | seed);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
};
const [address = '', ...nodes] = server.nodes;
const vault = new VaultClient({ address, nodes, transport: server.transport, clock, random });
let logins = 0;
let renewals = 0;
subscribe('@org/vault-lifecycle:request', () => {});
const session = await openSession(vault, appRole({ roleId: 'role', secretId: () => 'secret' }), {
  operationMs: 3000,
  onEvent: ({ type }) => {
    if (type === 'login') logins++;
    if (type === 'renewed') renewals++;
  },
});
// This iterator is abandoned, so its buffer must be bounded.
const unread = session.events[Symbol.asyncIterator]();
void unread.next();
const cache = secretCache(session, { ttlMs: 5000, maxAgeMs: 30_000, maxEntries: 20 }).kv('secret');
const leases = new LeaseSet(session);
for (let number = 0; number < 3; number++) await leases.issue('database/creds/app');

const heapKib: number[] = [];
let reads = 0;
let failed = 0;
const one = async (read: (signal: AbortSignal) => Promise<unknown>): Promise<void> => {
  const controller = new AbortController();
  const cancel = clock.schedule(3000, () => controller.abort());
  await read(controller.signal).then(
    () => reads++,
    () => failed++,
  );
  cancel();
};
for (let hour = 0; hour < hours; hour++) {
  for (let second = 0; second < 3600; second++) {
    if (second % 30 === 0) server.nextLeader();
    if (second % 97 === 0) server.revokeAll();
    server.sealed = second % 600 < 20;
    server.limited = second % 211 < 3;
    server.hangs = second % 307 < 5;
    for (let reader = 0; reader < 4; reader++) {
      void one(signal => session.vault.kv('secret').read('app', { signal }));
    }
    void one(signal => cache.read(`app-${second % 50}`, { signal, stale: true }));
    if (second % 10 === 0) void one(signal => session.vault.kv('secret').read('denied', { signal }));
    await clock.advance(1000);
  }
  server.sealed = false;
  server.limited = false;
  server.hangs = false;
  await clock.advance(30_000);
  collect();
  collect();
  heapKib.push(Math.round(process.memoryUsage().heapUsed / 1024));
}
const { timers } = clock;
const growth: Growth = { heapKib, reads, failed, logins, renewals, timers };
console.log(JSON.stringify(growth));
process.exit();
