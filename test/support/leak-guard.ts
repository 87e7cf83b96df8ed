/**
 * Fails a file that leaves fake timers or open handles, and removes them. Files share a worker, so a session that one
 * leaves open would otherwise set its next timer on the fake clock of another.
 */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { aroundAll, inject, vi } from 'vitest';
import { type OpenHandle, openHandles } from './open-handles.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** How often the guard checks, 10 ms apart, before it reports a handle. Unlike a deadline, this survives a stall. */
    leakChecks?: number;
  }
}

/** The handles that these files open belong to no test. */
const shared = [
  // The sweeps of idle connections have no `close`, and end by themselves. The connections are still checked.
  /^an interval .*\/src\/node\/transport\/close-when-idle\.ts/,
  // Node's `fetch` has one timer for all requests.
  /^a timeout .*node:internal\/deps\/undici/,
  // Each worker keeps its range of ports, the process that cleans up after it, and the service of esbuild.
  /\/test\/servers\/(?:free-port|reaper)\.ts|\/node_modules\/esbuild\//,
];

// A file that fails to load, or whose tests are all skipped, runs no hooks. This file is not to blame for it.
vi.useRealTimers();
for (const handle of leftOpen()) handle.close();

// Unlike `afterAll`, this also runs if another hook throws.
aroundAll(async runFile => {
  await runFile();
  const leaks = vi.isFakeTimers() || vi.getMockedSystemTime() !== null ? ['fake timers'] : [];
  vi.useRealTimers();
  await setImmediate();
  for (let checks = inject('leakChecks') ?? 1000; checks > 0 && isBusy(); checks--) await setTimeout(10);
  for (const handle of leftOpen()) {
    const when = handle.test === undefined ? 'outside a test' : `during "${handle.test}"`;
    leaks.push([`${handle.kind}, opened ${when}`, ...callers(handle)].join('\n    from '));
    handle.close();
  }
  if (leaks.length > 0)
    throw new Error(
      `this file left ${[...new Set(leaks)].join('\nand ')}\nClean up with \`await using\` or \`onTestFinished\`.`,
    );
});

/** A loop that polls a file has no timer while it reads. */
function isBusy(): boolean {
  return (
    leftOpen().length > 0 || process.getActiveResourcesInfo().some(name => /^FSReq|CloseReq$/.test(name))
  );
}

function leftOpen(): OpenHandle[] {
  return openHandles().filter(handle => {
    const opener = callers(handle).find(caller => !/node:child_process|\/src\/core\/timers\.ts/.test(caller));
    return !shared.some(pattern => pattern.test(`${handle.kind} ${opener}`));
  });
}

/** The stack of the call that opened a handle, without the message and the recorder's own frames. */
function callers({ origin }: OpenHandle): string[] {
  return (origin?.stack ?? '')
    .replaceAll('\\', '/')
    .split('\n    at ')
    .slice(1)
    .filter(frame => !frame.includes('/open-handles.ts'));
}
