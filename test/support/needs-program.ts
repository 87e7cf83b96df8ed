import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

type Context = Pick<TestContext, 'skip'>;

/** The prefix of the note of such a skipped test. The summary of a run finds the test by it. */
export const notRunNote = 'needs ';

/**
 * Skips a test that this machine cannot run, and has it named at the end. On Linux, where CI installs everything, the
 * test fails instead with `CI=true`.
 */
export function notRun({ skip }: Context, needs: string): never {
  if (process.env['CI'] === 'true' && process.platform === 'linux')
    throw new Error(`this test needs ${needs}`);
  return skip(notRunNote + needs);
}

/** Call it at the top of a test that starts other programs than Node. */
export function needsProgram(context: Context, ...names: readonly string[]): void {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const extension = process.platform === 'win32' ? '.exe' : '';
  const missing = names.filter(name => !folders.some(folder => existsSync(join(folder, name + extension))));
  if (missing.length > 0) notRun(context, missing.join(' and '));
  // The `openssl` of macOS is LibreSSL, which has other options and key types.
  if (names.includes('openssl') && execFileSync('openssl', ['version']).includes('LibreSSL'))
    notRun(context, 'OpenSSL in place of LibreSSL');
}

/** Call it before the first step that Windows cannot do. The assertions before it still run there. */
export function needsPosix(context: Context, feature: string): void {
  if (process.platform === 'win32') notRun(context, `POSIX ${feature}`);
}

export function needsProc(context: Context): void {
  if (process.platform !== 'linux' || !existsSync('/proc/self')) notRun(context, "Linux's /proc");
}

/** Windows allows symbolic links only for administrators and in Developer Mode. */
export function needsSymlinks(context: Context): void {
  const folder = mkdtempSync(join(tmpdir(), 'symlink-'));
  try {
    symlinkSync('target', join(folder, 'link'));
    readlinkSync(join(folder, 'link'));
  } catch {
    notRun(context, 'permission to create symbolic links');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
