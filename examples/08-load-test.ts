/**
 * Reads and writes one secret at a fixed rate for a bounded time, and prints latency percentiles and errors.
 * Run it on your own cluster before going live, or after an upgrade. It exits with 1 if a request failed or
 * could not be sent, and with 2 if the test could not start.
 *
 *   VAULT_ADDR=https://vault.internal:8200 VAULT_TOKEN=... \
 *     npx tsx examples/08-load-test.ts --rate 50 --seconds 30 --write-percent 10 --mount secret
 *
 * The mount is a KV v2 engine. The token needs create, update and read on MOUNT/data/load-test/*, and delete
 * on MOUNT/metadata/load-test/*. The secret has a random name, and is deleted at the end, also after Ctrl-C
 * or SIGTERM.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { isVaultError, VaultClient } from '@org/vault-lifecycle';
import { fromEnv } from '@org/vault-lifecycle/node';

function cannotStart({ message }: Error): never {
  console.error(`${message}\nFlags: --rate 50 --seconds 30 --write-percent 10 --mount secret`);
  process.exit(2);
}

// For an unknown flag, a missing address, and a first write that fails.
process.on('uncaughtException', cannotStart);
const { values } = parseArgs({
  options: {
    rate: { type: 'string', default: '50' },
    seconds: { type: 'string', default: '30' },
    'write-percent': { type: 'string', default: '10' },
    mount: { type: 'string', default: 'secret' },
  },
});

function numberOf(name: keyof typeof values, min: number, max: number): number {
  const value = Number(values[name]);
  if (value >= min && value <= max) return value;
  throw new Error(`--${name} must be a number from ${min} to ${max}`);
}

const rate = numberOf('rate', 1, 5000);
const seconds = numberOf('seconds', 1, 3600);
const writePercent = numberOf('write-percent', 0, 100);

// Retries would hide errors, and add load.
const options = fromEnv(process.env, { timeoutMs: 5000, retry: { attempts: 1 } });
const kv = new VaultClient(options).kv(values.mount);
const path = `load-test/${randomUUID()}`;
const requests = { read: () => kv.get(path), write: () => kv.write(path, { value: randomUUID() }) };
const latencies = { read: [] as number[], write: [] as number[] };
const errors = new Map<string, number>();
const countError = (name: string) => errors.set(name, (errors.get(name) ?? 0) + 1);
const inFlight = new Set<Promise<unknown>>();

/** Latency counts from when a request was due, so a stall shows in every request that it delays. */
function send(kind: 'read' | 'write', dueMs: number): void {
  const request: Promise<unknown> = requests[kind]()
    .then(() => latencies[kind].push(performance.now() - dueMs))
    .catch(error => countError(`${kind} ${isVaultError(error) ? error.code : error}`))
    .finally(() => inFlight.delete(request));
  inFlight.add(request);
}

let stopped = false;
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => (stopped = true));
await requests.write();
process.off('uncaughtException', cannotStart);
const startMs = performance.now();
const endMs = startMs + seconds * 1000;
for (let count = 0, dueMs = startMs; !stopped && dueMs < endMs; dueMs = startMs + (++count * 1000) / rate) {
  while (performance.now() < dueMs) await sleep(dueMs - performance.now());
  if (inFlight.size >= 500) countError('not sent: 500 requests were in flight');
  else send((count * writePercent) % 100 < writePercent ? 'write' : 'read', dueMs);
}
await Promise.all(inFlight);

const row = (...cells: unknown[]) => console.log(cells.map(cell => String(cell).padStart(8)).join(''));
row('', 'ok', 'p50 ms', 'p90 ms', 'p99 ms', 'max ms');
for (const [kind, all] of Object.entries(latencies)) {
  all.sort((one, other) => one - other);
  const percentile = (percent: number) => all[Math.ceil((all.length * percent) / 100) - 1]?.toFixed(1) ?? '-';
  row(kind, all.length, ...[50, 90, 99, 100].map(percentile));
}
console.log(`errors: ${[...errors].map(([name, count]) => `${count} ${name}`).join(', ') || 'none'}`);
if (errors.size > 0) process.exitCode = 1;
await kv.deleteMetadata(path).catch(error => console.error(`delete ${path} yourself: ${error.message}`));
