/** Prints a warning that has no report or listener to go to. */
export function printWarning(message: string): void {
  console.warn(message);
}

/** The subject of a process warning. Hosts filter by its code, which is `VAULT_LIFECYCLE_` and this name. */
export type WarningTopic = 'AUDIT' | 'CREDENTIALS' | 'INPUT' | 'KEYS' | 'SERVER' | 'TLS';

interface Host {
  readonly [Symbol.toStringTag]?: string;
  emitWarning?(message: string, options: { readonly code: string }): void;
  emit(event: 'warning', warning: Error): void;
  on(event: 'exit', listener: () => void): void;
  off(event: 'exit', listener: () => void): void;
  listenerCount(event: 'exit'): number;
  getMaxListeners(): number;
  setMaxListeners(max: number): void;
  nextTick(work: () => void): void;
}

/** The warnings that Node has queued for its next tick. */
const undelivered = new Set<Error>();

/**
 * Emits a process warning, which goes to stderr and to `process.on('warning')`, or prints it where there are none.
 *
 * This does not come from `#platform`, because a browser loads `./shamir` and `./raft/archive` without a bundler. The tag
 * tells the real object from the stand-ins of bundlers and edge runtimes, whose `emitWarning` throws or does nothing.
 */
export function warn(message: string, topic: WarningTopic): void {
  const host: Host | undefined = Reflect.get(globalThis, 'process');
  if (host?.[Symbol.toStringTag] === 'process' && host.emitWarning) {
    const code = `VAULT_LIFECYCLE_${topic}`;
    const warning = Object.assign(new Error(message), { name: 'Warning', code });
    // Only the host's own function reads `detail`. One that replaces it has dealt with the warning when it returns.
    const get = (): void => keepUntilDelivered(host, warning);
    host.emitWarning(message, Object.defineProperty({ code }, 'detail', { get }));
  } else printWarning(message);
}

/**
 * A process that exits or crashes never reaches its next tick, so its `exit` event delivers the warning. The tick that
 * forgets it is queued just before Node's own, because a listener for warnings may end the process.
 */
function keepUntilDelivered(host: Host, warning: Error): void {
  if (undelivered.size === 0) {
    // This listener is not the leak that Node would report.
    const max = host.getMaxListeners();
    const isFull = host.listenerCount('exit') === max;
    if (isFull) host.setMaxListeners(0);
    host.on('exit', deliverAll);
    if (isFull) host.setMaxListeners(max);
  }
  undelivered.add(warning);
  host.nextTick(() => {
    undelivered.delete(warning);
    if (undelivered.size === 0) host.off('exit', deliverAll);
  });
}

/** Node prints warnings from a listener of this event, which obeys `--no-warnings` and `--disable-warning`. */
function deliverAll(): void {
  const host: Host = Reflect.get(globalThis, 'process');
  for (const warning of undelivered) {
    undelivered.delete(warning);
    try {
      host.emit('warning', warning);
    } catch {
      // A listener may throw to end the process, which would now skip the program's own exit listeners.
    }
  }
}
