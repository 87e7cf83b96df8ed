/**
 * Records the timers, servers, sockets, file watchers and child processes of this process, from the first import on.
 *
 * It wraps the functions that open them. `process.getActiveResourcesInfo()` omits unref'd handles, such as the timers of
 * a session, and an async hook would slow down every promise.
 */
import { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Server, type Socket } from 'node:net';
import { TestRunner } from 'vitest';

export interface OpenHandle {
  readonly kind: string;
  /** The test that was running when the handle was opened. */
  readonly test: string | undefined;
  readonly origin: Error | undefined;
  isOpen(): boolean;
  close(): void;
}

// After `vi.resetModules` this module runs again, and must not wrap the functions twice.
const key = Symbol.for('open-handles');
if (!(key in globalThis)) {
  Reflect.set(globalThis, key, new Set());
  startRecording();
}
const handles: Set<OpenHandle> = Reflect.get(globalThis, key);
let pruneAt = 0;

export function openHandles(): OpenHandle[] {
  return [...handles].filter(handle => handle.isOpen());
}

/** Forgets closed handles. Servers stay, because one that does not listen may still be looking up its host name. */
export function forgetClosedHandles(): void {
  for (const handle of handles) if (handle.kind !== 'a server' && !handle.isOpen()) handles.delete(handle);
  pruneAt = 2 * handles.size + 100;
}

function record(kind: string, { isOpen, close }: Pick<OpenHandle, 'isOpen' | 'close'>): void {
  if (handles.size >= pruneAt) forgetClosedHandles();
  const handle: OpenHandle = {
    kind,
    test: TestRunner.getCurrentTest()?.name,
    // Virtual clocks set immediates at every step, which makes their stacks too expensive.
    origin: kind === 'an immediate' ? undefined : new Error(),
    isOpen,
    close() {
      handles.delete(handle);
      close();
    },
  };
  handles.add(handle);
}

function afterCall<Result, This = unknown>(
  owner: object,
  method: string,
  listener: (result: Result, self: This) => void,
): void {
  const apply = (original: () => Result, self: This, args: unknown[]): Result => {
    const result = Reflect.apply(original, self, args);
    listener(result, self);
    return result;
  };
  Reflect.set(owner, method, new Proxy(Reflect.get(owner, method), { apply }));
}

function recordTimers<Timer>(kind: string, method: string, clear: (timer: Timer) => void): void {
  // Node has no public way to tell whether a timer has fired or was cleared.
  afterCall(globalThis, method, (timer: Timer & { _destroyed: boolean }) =>
    record(kind, { isOpen: () => !timer._destroyed, close: () => clear(timer) }),
  );
}

function startRecording(): void {
  recordTimers('a timeout', 'setTimeout', clearTimeout);
  recordTimers('an interval', 'setInterval', clearInterval);
  recordTimers('an immediate', 'setImmediate', clearImmediate);

  afterCall(Server.prototype, 'listen', (_, server: Server) =>
    record('a server', { isOpen: () => server.listening, close: () => server.close() }),
  );

  for (const side of ['client', 'server']) {
    subscribe(`net.${side}.socket`, message => {
      const { socket } = message as { socket: Socket };
      record(`a ${side} socket`, { isOpen: () => !socket.destroyed, close: () => socket.destroy() });
    });
  }

  afterCall(ChildProcess.prototype, 'spawn', (_, child: ChildProcess) =>
    record('a child process', {
      isOpen: () => child.pid !== undefined && child.exitCode === null && child.signalCode === null,
      close: () => child.kill('SIGKILL'),
    }),
  );

  afterCall(fs, 'watchFile', (watcher: fs.StatWatcher) =>
    record('a file watcher', {
      isOpen: () => watcher.listenerCount('change') > 0,
      close: () => watcher.removeAllListeners('change').unref(),
    }),
  );
  syncBuiltinESMExports();
}
