import { spawn } from 'node:child_process';
import { developerHome } from './developer-home.ts';
import { onExit } from './on-exit.ts';

const installers = new Set(['go', 'micromamba', 'npm', 'python', 'python3']);

export interface CommandResult {
  /** `undefined` when the command could not be started or a signal ended it. */
  readonly code: number | undefined;
  /** Standard output and standard error, interleaved. */
  readonly output: string;
  /** There is no such command. */
  readonly missing: boolean;
}

/** Runs a command to completion. It never throws: a missing command is reported in the result. */
export function run(
  command: string,
  args: readonly string[],
  options: { cwd?: string; env?: Readonly<Record<string, string>> } = {},
): Promise<CommandResult> {
  return new Promise(resolve => {
    const child = spawn(command, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...(installers.has(command) && developerHome), ...options.env },
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    });
    let output = '';
    const append = (chunk: string): void => {
      output += chunk;
    };
    child.stdout.setEncoding('utf8').on('data', append);
    child.stderr.setEncoding('utf8').on('data', append);
    const cancelKill = onExit(() => child.kill('SIGKILL'));
    child.once('error', error => {
      cancelKill();
      const missing = 'code' in error && error.code === 'ENOENT';
      resolve({ code: undefined, output: error.message, missing });
    });
    child.once('close', code => {
      cancelKill();
      resolve({ code: code ?? undefined, output: output.trim(), missing: false });
    });
  });
}
