import { globalState } from './global-state.ts';
import type { WarningTopic } from './warn.ts';
import { warn } from './warn.ts';

type Kind = 'input' | 'options' | 'server';

/** Bounds the memory and the log of a program that generates its paths or its parameter names. */
const maxWarnings = 200;

/**
 * Emits a process warning, unless this process has emitted one with the same key.
 *
 * @param kind - Each kind has its own limit, so that a shared options object cannot crowd out a server's warnings.
 */
export function warnOnce(
  key: string,
  message: string,
  topic: WarningTopic = 'INPUT',
  kind: Kind = 'input',
): void {
  const emitted = emittedKeys();
  const entry = `${kind}: ${key}`;
  if (emitted.has(entry) || emitted.has(kind)) return;
  emitted.add(entry);
  const isLast = [...emitted].filter(other => other.startsWith(`${kind}: `)).length >= maxWarnings;
  if (isLast) emitted.add(kind);
  warn(isLast ? `${message}. Further warnings of this kind are suppressed` : message, topic);
}

/** Returns whether {@link warnOnce} has emitted a warning with this key. */
export function hasWarned(key: string, kind: Kind): boolean {
  return emittedKeys().has(`${kind}: ${key}`);
}

function emittedKeys(): Set<string> {
  return globalState('ignoredInputWarnings', new Set<string>());
}
