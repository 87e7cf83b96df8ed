/** Prints a warning that has no report or listener to go to. Programs capture it by replacing `console.warn`. */
export function printWarning(message: string): void {
  console.warn(message);
}

/** The subject of a process warning. Hosts filter by its code, which is `VAULT_LIFECYCLE_` and this name. */
export type WarningTopic = 'AUDIT' | 'CREDENTIALS' | 'INPUT' | 'KEYS' | 'SERVER' | 'TLS';

interface Host {
  readonly [Symbol.toStringTag]?: string;
  emitWarning?(message: string, options: { readonly code: string }): void;
}

/**
 * Emits a process warning, which goes to stderr and to `process.on('warning')`, or prints it where there are none.
 *
 * This does not come from `#platform`, because a browser loads `./shamir` and `./raft/archive` without a bundler. The tag
 * tells the real object from the stand-ins of bundlers and edge runtimes, whose `emitWarning` throws or does nothing.
 */
export function warn(message: string, topic: WarningTopic): void {
  const host: Host | undefined = Reflect.get(globalThis, 'process');
  if (host?.[Symbol.toStringTag] === 'process' && host.emitWarning)
    host.emitWarning(message, { code: `VAULT_LIFECYCLE_${topic}` });
  else printWarning(message);
}
