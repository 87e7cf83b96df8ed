import { globalState } from './global-state.ts';
import type { WarningTopic } from './warn.ts';
import { warn } from './warn.ts';

type Kind = 'input' | 'options' | 'server';

/** Bounds the memory and the log of a program that generates its paths or its parameter names. */
const maxWarnings = 200;

/** The same for one group, which must leave room for the other warnings of its kind. */
const maxInGroup = 20;

/**
 * Emits a process warning, unless this process has emitted one with the same key.
 *
 * @param kind - Each kind has its own limit, so that a program's mistakes cannot crowd out a server's warnings.
 * @param group - What the warnings have in common that differ only in a name. The key must begin with it.
 */
export function warnOnce(
  key: string,
  message: string,
  topic: WarningTopic = 'INPUT',
  kind: Kind = 'input',
  group?: string,
): void {
  const emitted = emittedKeys();
  const entry = `${kind}: ${key}`;
  if (emitted.has(entry) || emitted.has(kind) || emitted.has(`${kind} ${group}`)) return;
  emitted.add(entry);
  const count = (start: string): number =>
    [...emitted].filter(other => other.startsWith(`${kind}: ${start}`)).length;
  const isGroupFull = group !== undefined && count(group) >= maxInGroup;
  const full = count('') >= maxWarnings ? kind : isGroupFull ? `${kind} ${group}` : undefined;
  if (full !== undefined) emitted.add(full);
  warn(full === undefined ? message : `${message}. Further warnings of this kind are suppressed`, topic);
}

/** Returns whether {@link warnOnce} has emitted a warning with this key. */
export function hasWarned(key: string, kind: Kind): boolean {
  return emittedKeys().has(`${kind}: ${key}`);
}

function emittedKeys(): Set<string> {
  return globalState('ignoredInputWarnings', new Set<string>());
}
