import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import {
  type AuthMethod,
  type Clock,
  openSession,
  systemClock,
  type Transport,
  VaultClient,
} from '../src/index.ts';
import { LeaseSet, secretCache } from '../src/secrets/index.ts';
import { responseBody, serveSecret } from './http-server.ts';

export interface SessionFigures {
  /** CPU of a read through a session over that of one with a token of its own. */
  readonly cpuRatio: number;
  readonly cachedReadsPerSecond: number;
  readonly leases: number;
  readonly timers: number;
  /** CPU of the process over time, in per cent, without leases and with them. */
  readonly idleCpu: number;
  readonly leasesCpu: number;
}

const method: AuthMethod = {
  name: 'bench',
  login: async () => ({ client_token: 'hvs.token', lease_duration: 3600, renewable: true }),
};

async function measure(): Promise<SessionFigures> {
  const child = fork(fileURLToPath(import.meta.url), ['serve']);
  try {
    const [port] = (await once(child, 'message')) as [number];
    const address = `http://127.0.0.1:${port}`;
    await using session = await openSession(new VaultClient({ address }), method);
    const overHttp = new VaultClient({ address, token: 'hvs.token' });
    const cpuRatio = await compareCpu(() => overHttp.kv('secret').read('app'));
    const cached = secretCache(session).kv('secret');
    const cachedReadsPerSecond = await rate(() => cached.read('app'));
    return { cpuRatio, cachedReadsPerSecond, ...(await keepLeases(address)) };
  } finally {
    child.kill();
  }
}

/** Responds immediately, so that a read costs only the client's own work. */
const instant: Transport = async () => ({
  status: 200,
  header: () => 'application/json',
  text: async () => responseBody,
  stream: () => new ReadableStream<Uint8Array>(),
});

/**
 * Returns the CPU cost of a session relative to a bare read over HTTP. The overhead is measured without a network,
 * whose noise would exceed it. The rounds alternate to cancel out other load on the machine.
 */
async function compareCpu(overHttp: () => Promise<unknown>): Promise<number> {
  const address = 'http://127.0.0.1:8200';
  await using session = await openSession(new VaultClient({ address, transport: instant }), method);
  const bare = new VaultClient({ address, transport: instant, token: 'hvs.token' });
  const one = (): Promise<unknown> => session.vault.kv('secret').read('app');
  const other = (): Promise<unknown> => bare.kv('secret').read('app');
  for (const warm of [one, other, overHttp, one, other]) await cpuOf(warm);
  const added: number[] = [];
  const total: number[] = [];
  for (let round = 0; round < 21; round++) {
    const first = await cpuOf(round % 2 === 0 ? one : other);
    const second = await cpuOf(round % 2 === 0 ? other : one);
    added.push(round % 2 === 0 ? first - second : second - first);
    total.push(await cpuOf(overHttp));
  }
  return 1 + median(added) / median(total);
}

function median(values: number[]): number {
  return values.sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

async function cpuOf(read: () => Promise<unknown>): Promise<number> {
  let left = 2000;
  const before = process.cpuUsage();
  const worker = async (): Promise<void> => {
    while (left-- > 0) await read();
  };
  await Promise.all(Array.from({ length: 16 }, worker));
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

/** Returns reads per second of this process's CPU time, so that other load on the machine does not count. */
async function rate(read: () => Promise<unknown>): Promise<number> {
  const rates: number[] = [];
  for (let round = 0; round < 7; round++) {
    const before = process.cpuUsage();
    for (let count = 0; count < 300_000; count++) await read();
    const { user, system } = process.cpuUsage(before);
    rates.push(300_000 / ((user + system) / 1e6));
  }
  return rates.sort((a, b) => a - b)[rates.length >> 1] ?? Number.NaN;
}

async function keepLeases(
  address: string,
): Promise<Pick<SessionFigures, 'leases' | 'timers' | 'idleCpu' | 'leasesCpu'>> {
  let timers = 0;
  const clock: Clock = {
    monotonicMs: () => systemClock.monotonicMs(),
    nowMs: () => systemClock.nowMs(),
    schedule(delayMs, callback) {
      timers++;
      const cancel = systemClock.schedule(delayMs, () => {
        timers--;
        callback();
      });
      let cancelled = false;
      return () => {
        if (!cancelled) timers--;
        cancelled = true;
        cancel();
      };
    },
  };
  const set = new LeaseSet(new VaultClient({ address, token: 'hvs.token', clock }));
  const idleCpu = await cpuPercent();
  for (let number = 0; number < 10_000; number++) {
    const lease = { lease_id: `creds/${number}`, lease_duration: 3600, renewable: true, data: {} };
    await set.issue({ name: 'creds', issue: async () => lease as never });
  }
  const leases = set.size;
  const timersSet = timers;
  const leasesCpu = await cpuPercent();
  await set.close({ revoke: false });
  return { leases, timers: timersSet, idleCpu, leasesCpu };
}

async function cpuPercent(): Promise<number> {
  await new Promise(resolve => setTimeout(resolve, 500));
  const before = process.cpuUsage();
  await new Promise(resolve => setTimeout(resolve, 3000));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 30_000;
}

if (process.argv[2] === 'serve') serveSecret();
else {
  console.log(JSON.stringify(await measure()));
  process.exit();
}
