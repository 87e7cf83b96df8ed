import { existsSync } from 'node:fs';
import { basename, resolve as resolvePath } from 'node:path';
import { CredentialsError } from '../../auth/credentials-error.ts';
import { shownName } from '../../core/key-material.ts';
import { runAtMost } from '../../core/wait.ts';
import { type Environment, readSetting } from '../environment/environment.ts';
import type { TokenHelper } from './cli-token-file.ts';

interface HelperOptions {
  readonly environment: Environment;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
}

const maxOutputLength = 65_536;

/** A program that takes `get`, `store` or `erase` as its argument, and the token on stdin or stdout. */
export function externalTokenHelper(
  configured: string,
  { environment, signal, timeoutMs }: HelperOptions,
): TokenHelper {
  const program = resolvePath(configured);
  const shown = mayHoldCredential(configured) ? '(name not shown, it may contain a credential)' : program;
  // Helpers keep one token for each address. As with `bao`, they find it under either name.
  const address = readSetting(environment, 'ADDR')?.value;
  const env = { ...environment, BAO_ADDR: address, VAULT_ADDR: address };

  async function run(operation: 'get' | 'store' | 'erase', input = ''): Promise<string> {
    const where = `token helper "${shown} ${operation}"`;
    const result = await runAtMost(
      timeoutMs,
      stop =>
        outputOf(program, operation, { env, input, stop }).catch(
          ({ code, message }: NodeJS.ErrnoException) => {
            const advice = 'token_helper must be the absolute path of an executable file, without arguments';
            throw new CredentialsError(
              `${where} ${code ? `cannot be started (${code}); ${advice}` : message}`,
            );
          },
        ),
      { signal, where },
    );
    if (result !== undefined) return result.value;
    throw new CredentialsError(`${where} did not finish within ${timeoutMs} ms`, { code: 'TIMEOUT' });
  }

  return {
    name: `token helper ${shown}`,
    get: () => run('get'),
    store: async token => void (await run('store', token)),
    erase: async () => void (await run('erase')),
  };
}

/** People mistake `token_helper` for a command line, whose arguments can be any secret, or for the token itself. */
function mayHoldCredential(configured: string): boolean {
  if (existsSync(configured)) return false;
  const parts = [configured, ...configured.split(/[\s"'=/\\]/)];
  return (
    /\s/.test(basename(configured)) ||
    /^\w+\s|\s[-/~.]/.test(configured) ||
    parts.some(part => shownName(part) !== part)
  );
}

function outputOf(
  program: string,
  operation: string,
  { env, input, stop }: { readonly env: Environment; readonly input: string; readonly stop: AbortSignal },
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = process.getBuiltinModule('node:child_process').spawn(program, [operation], {
      env,
      // Its diagnostics are discarded, because they may contain the token, as with `set -x`.
      stdio: ['pipe', operation === 'get' ? 'pipe' : 'ignore', 'ignore'],
    });
    const kill = (): void => {
      if (child.pid !== undefined) child.kill('SIGKILL');
      // A process that the helper started may hold the pipe open, which would keep this one alive.
      child.stdout?.destroy();
    };
    stop.addEventListener('abort', kill);
    let output = '';
    child.stdout?.setEncoding('utf8').on('data', (chunk: string) => {
      output += chunk;
      if (output.length <= maxOutputLength) return;
      reject(new Error('printed more than 64 kB'));
      kill();
    });
    child.on('error', reject).on('close', (code, killedBy) => {
      if (code === 0) resolve(output);
      else reject(new Error(`failed with ${killedBy ?? `exit code ${code}`}; run it yourself to see why`));
    });
    // A helper may exit without reading its input, and its exit code then says whether it has failed.
    child.stdin?.on('error', () => {}).end(input);
  });
}
