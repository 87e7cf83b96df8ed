import { onTestFinished, vi } from 'vitest';
import { globalState } from '../../src/core/global-state.ts';

/** The state of `warning-guard.ts`. */
export const guard: {
  emitWarning?: typeof process.emitWarning;
  allowed: RegExp[];
  allowedCodes?: RegExp | undefined;
} = globalState('warning-guard', {
  allowed: [],
});

/** Lets the package emit again what it emits only once. */
export function forgetWarnings(): void {
  globalState('ignoredInputWarnings', new Set()).clear();
}

/** Collects the process warnings of one test, including those that a process emits only once. */
export function captureWarnings(): readonly string[] {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(text => void warnings.push(String(text)));
  onTestFinished(() => spy.mockRestore());
  forgetWarnings();
  return warnings;
}

/** Lets the tests of this file cause warnings that are beside their point. Call it at the top of the file. */
export function allowWarnings(...patterns: readonly RegExp[]): void {
  guard.allowed.push(...patterns);
}
