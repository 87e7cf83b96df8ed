import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

type Context = Pick<TestContext, 'skip'>;

/** The prefix of the note of such a skipped test. The summary of a run finds the test by it. */
export const notRunNote = 'needs ';

/** Skips a test that this machine cannot run, and has it named at the end. With `CI=true` the test fails instead. */
export function notRun({ skip }: Context, needs: string): never {
  if (process.env['CI'] === 'true') throw new Error(`this test needs ${needs}`);
  return skip(notRunNote + needs);
}

/** Call it at the top of a test that starts other programs than Node. */
export function needsProgram(context: Context, ...names: readonly string[]): void {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const missing = names.filter(name => !folders.some(folder => existsSync(join(folder, name))));
  if (missing.length > 0) notRun(context, missing.join(' and '));
}
