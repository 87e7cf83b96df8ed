import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const script = fileURLToPath(new URL('waiting-script.ts', import.meta.url));

function run(mode: string): Promise<{ stdout: string }> {
  // Port 9 is the discard port, so nothing responds there.
  return promisify(execFile)(process.execPath, ['--import', 'tsx', script, '9', mode], { timeout: 120_000 });
}

it('a request that waits for a token keeps the process alive', {
  timeout: 240_000,
}, async () => {
  expect((await run('waiting')).stdout).toBe('LOGIN_FAILED\n');
});

it('a session alone does not keep a process alive', { timeout: 240_000 }, async () => {
  expect((await run('idle')).stdout).toBe('opened\n');
});
