import { onTestFinished, vi } from 'vitest';
import { globalState } from '../../src/core/global-state.ts';

/** Collects the process warnings of one test, including those that a process emits only once. */
export function captureWarnings(): readonly string[] {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(text => void warnings.push(String(text)));
  onTestFinished(() => spy.mockRestore());
  globalState('ignoredInputWarnings', new Set()).clear();
  return warnings;
}
