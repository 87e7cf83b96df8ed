import { warn } from '#platform';
import { globalState } from '../../core/global-state.ts';
import type { WarningTopic } from '../../core/warn.ts';

/** Bounds the memory and the log of a program that generates its paths or its parameter names. */
const maxWarnings = 200;

/** Emits a process warning about ignored input, unless this process has emitted one with the same key. */
export function warnOnce(key: string, message: string, topic: WarningTopic = 'INPUT'): void {
  const emitted = globalState('ignoredInputWarnings', new Set<string>());
  if (emitted.has(key) || emitted.size >= maxWarnings) return;
  emitted.add(key);
  warn(
    emitted.size < maxWarnings ? message : `${message}. Further warnings of this kind are suppressed`,
    topic,
  );
}
