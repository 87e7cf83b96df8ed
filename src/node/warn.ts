import type { WarningTopic } from '../core/warn.ts';

/** Emits a process warning, which goes to stderr and to `process.on('warning')`. */
export function warn(message: string, topic: WarningTopic): void {
  process.emitWarning(message, { code: `VAULT_LIFECYCLE_${topic}` });
}
