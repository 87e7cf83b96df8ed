/** Prints a warning that has no report or listener to go to. Programs capture it by replacing `console.warn`. */
export function printWarning(message: string): void {
  console.warn(message);
}

/** The subject of a process warning. Hosts filter by its code, which is `VAULT_LIFECYCLE_` and this name. */
export type WarningTopic = 'AUDIT' | 'CREDENTIALS' | 'INPUT' | 'KEYS' | 'SERVER' | 'TLS';

/** This is `#warn` outside Node. Other runtimes have no process warnings. */
export function warn(message: string, _topic: WarningTopic): void {
  printWarning(message);
}
