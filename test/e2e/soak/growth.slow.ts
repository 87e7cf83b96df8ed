import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import type { Growth } from './growth-program.ts';
import type { SocketGrowth } from './socket-growth.ts';

/** Only ends a hang. Without the optimizer, a program needs minutes on a processor that other test files share. */
const timeout = 900_000;

/** Runs a program in a separate process, so that the test runner's own memory is not measured. */
async function run<Result>(program: string, ...args: string[]): Promise<Result> {
  const path = fileURLToPath(new URL(program, import.meta.url));
  const options = ['--expose-gc', '--import', 'tsx', path, ...args];
  const { stdout } = await promisify(execFile)(process.execPath, options, { timeout });
  return JSON.parse(stdout) as Result;
}

/**
 * Returns the median growth per round. A leak adds to every round, whereas a hash table that doubles adds to only one.
 */
function growthKib(heapKib: readonly number[]): number {
  const grown = heapKib.slice(1).map((kib, index) => kib - (heapKib[index] ?? 0));
  return grown.sort((a, b) => a - b)[grown.length >> 1] ?? Number.POSITIVE_INFINITY;
}

it('a session, a cache and leases leak no memory or timers in hours of renewals, logins, outages and aborts', {
  timeout,
}, async () => {
  const { heapKib, reads, logins, renewals, timers } = await run<Growth>('growth-program.ts', '5');
  console.log(
    `heap after each hour of virtual time: ${heapKib.join(', ')} KiB; ${logins} logins, ${reads} reads`,
  );
  expect(logins).toBeGreaterThan(500);
  expect(renewals).toBeGreaterThan(1000);
  expect(reads).toBeGreaterThan(50_000);
  // One for the session, one for the leases, one for the cache.
  expect(timers).toBeLessThanOrEqual(3);
  // At 225 logins and 17,000 reads an hour, this detects half a kilobyte per login, or seven bytes per read.
  expect(growthKib(heapKib)).toBeLessThan(110);
});

it('connections that break, hang and reconnect leak no memory or sockets', { timeout }, async () => {
  const { heapKib, reads, failed, open } = await run<SocketGrowth>('socket-growth.ts', '6');
  console.log(`heap after each 1500 reads: ${heapKib.join(', ')} KiB; ${failed} of ${reads + failed} failed`);
  expect(reads).toBeGreaterThan(8000);
  // This detects a leak of 70 bytes per read.
  expect(growthKib(heapKib)).toBeLessThan(100);
  // Idle connections are kept for the next request, as many as there were requests at a time.
  expect(open['TCPSocketWrap'] ?? 0).toBeLessThanOrEqual(50);
});
