import { type ChildProcess, execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

interface Run {
  readonly input?: string;
  /** Keeps stdin open as a terminal does, so that a command which reads more input blocks. */
  readonly keepsInputOpen?: boolean;
  readonly env?: Readonly<Record<string, string>>;
  readonly onStart?: (child: ChildProcess) => void;
}

export interface Operator {
  run(words: string | readonly string[], options?: Run): Promise<{ code: unknown; out: string; err: string }>;
  /** The output of all runs so far. */
  printed(): string;
}

/** Builds the operator's example, to be run in `folder`. */
export function operatorIn(
  folder: string,
  { addresses = [], token }: { readonly addresses?: readonly string[]; readonly token?: string } = {},
): Operator {
  const program = join(folder, 'operator.mjs');
  buildSync({
    entryPoints: [fileURLToPath(new URL('../../../examples/07-operator.ts', import.meta.url))],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    outfile: program,
  });
  return runnerOf(folder, token, words => [
    program,
    '--timeout=60',
    ...words,
    ...addresses.map(address => `--node=${address}`),
  ]);
}

/** Builds a program that imports the package, to be run in `folder`. */
export function programIn(folder: string, contents: string): Operator {
  const outfile = join(folder, 'program.mjs');
  buildSync({
    stdin: { contents, loader: 'ts', resolveDir: import.meta.dirname },
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    outfile,
  });
  return runnerOf(folder, undefined, args => [outfile, ...args]);
}

/** Runs Node in `folder`. The `code` of a run is its exit code, or the signal that ended it. */
function runnerOf(
  folder: string,
  token: string | undefined,
  argsOf: (words: readonly string[]) => string[],
): Operator {
  let printed = '';
  return {
    printed: () => printed,
    run: (words, { input = '', keepsInputOpen, env, onStart } = {}) =>
      new Promise(resolve => {
        const args = argsOf(typeof words === 'string' ? words.split(' ') : words);
        const options = { cwd: folder, env: { HOME: folder, VAULT_TOKEN: token, ...env } };
        const child = execFile(process.execPath, args, options, (error, out, err) => {
          printed += out + err;
          resolve({ code: error?.code ?? error?.signal ?? 0, out, err });
        });
        child.stdin?.[keepsInputOpen ? 'write' : 'end'](input);
        onStart?.(child);
      }),
  };
}
