import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

let reaper: ChildProcess | undefined;

/**
 * Creates a temporary folder that cannot outlive this process. When this process exits, even by SIGKILL, a helper
 * process kills every server whose configuration is in the folder, and removes the folder.
 */
export function createDoomedFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
  notifyReaper(`+${folder}`);
  return folder;
}

/** Removes such a folder now. The caller must have stopped the servers in it. */
export function removeDoomedFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 50 });
  notifyReaper(`-${folder}`);
}

function notifyReaper(line: string): void {
  reaper ??= startReaper();
  reaper.stdin?.write(`${line}\n`);
}

function startReaper(): ChildProcess {
  // The reaper has its own session, so that Ctrl-C in a terminal does not kill it before it has cleaned up.
  const child = spawn(process.execPath, [fileURLToPath(new URL('./reaper-process.mjs', import.meta.url))], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: {},
  });
  child.once('exit', () => {
    if (reaper === child) reaper = undefined;
  });
  child.stdin?.on('error', () => {});
  // A test worker can outlive a killed runner until it next sends it a message.
  if (process.connected) process.once('disconnect', () => child.stdin?.end());
  child.unref();
  if (child.stdin !== null && 'unref' in child.stdin) (child.stdin as unknown as { unref(): void }).unref();
  return child;
}
