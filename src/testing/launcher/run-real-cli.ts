import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, realpathSync, statSync } from 'node:fs';
import { constants as os } from 'node:os';
import { basename, delimiter, resolve } from 'node:path';
import type { LauncherIo } from './launcher-io.ts';
import { isLinkScript } from './run-link.ts';
import { systemError } from './server-options.ts';

/** The real CLI that the fake hides: the first executable of this name on the `PATH` that does not start the fake. */
export function findRealCli(
  name: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): string | undefined {
  const folders = env['PATH']?.split(delimiter) ?? [];
  const isUntried = (file: string): boolean => !env['VAULT_FAKE_TRIED']?.includes(callId(file, args));
  return folders.map(folder => resolve(folder, name)).find(file => isRealCli(file) && isUntried(file));
}

/**
 * A version manager's shim may call the fake back with the same arguments, so the environment lists the calls under
 * way. It lists hashes, because arguments may be secret.
 */
function callId(file: string, args: readonly string[]): string {
  return createHash('sha256')
    .update(JSON.stringify([file, args]))
    .digest('hex');
}

/** Runs the CLI with the standard streams of this process, and passes signals on. Returns its exit code. */
export async function runRealCli(file: string, args: readonly string[], io: LauncherIo): Promise<number> {
  const { VAULT_FAKE_COMMAND: _, ...env } = io.env;
  env['VAULT_FAKE_TRIED'] = `${env['VAULT_FAKE_TRIED'] ?? ''} ${callId(file, args)}`;
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;
  let child: ChildProcess | undefined;
  const forward = (signal: NodeJS.Signals): void => void child?.kill(signal);
  // The listeners come first. Otherwise an early signal would end this process and leave the CLI running.
  for (const signal of signals) process.on(signal, forward);
  try {
    child = spawn(file, args, { env, stdio: 'inherit' });
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    // A shell reports a signal in this way.
    return code ?? 128 + os.signals[signal];
  } catch (error) {
    io.err(`vault-fake: ${systemError('exec', file, error)}\n`);
    return 126;
  } finally {
    for (const signal of signals) process.off(signal, forward);
  }
}

function isRealCli(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    const target = realpathSync(file);
    return statSync(target).isFile() && !basename(target).startsWith('vault-fake') && !isLinkScript(target);
  } catch {
    // Like a shell, skip whatever is missing or cannot be executed.
    return false;
  }
}
