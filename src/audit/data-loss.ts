import type { SkippedLine } from './log-parser.ts';

/**
 * A log has this property, set to `true`, once it may have lost an entry. The symbol is in the global
 * registry because each subpath is bundled separately and has its own copy of this module.
 */
const incomplete = Symbol.for('vault-lifecycle.audit.incomplete');

export function mayLoseEntry({ reason }: SkippedLine): boolean {
  return reason !== 'not-an-entry';
}

export function markIncomplete(log: object): void {
  Object.defineProperty(log, incomplete, { value: true });
}

export function isIncomplete(log: object): boolean {
  return incomplete in log;
}
