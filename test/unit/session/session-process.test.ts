// @module-tag heavy

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { loopback } from '../node/loopback.ts';

const script = fileURLToPath(new URL('waiting-script.ts', import.meta.url));

async function run(mode: string): Promise<{ stdout: string }> {
  // The server is closed at once, so that nothing responds on its port.
  const { origin, server } = await loopback(() => {});
  await new Promise(resolve => server.close(resolve));
  return await runAt(origin, mode);
}

async function runAt(origin: string, ...args: string[]): Promise<{ stdout: string }> {
  const { port } = new URL(origin);
  return await promisify(execFile)(process.execPath, ['--import', 'tsx', script, port, ...args], {
    timeout: 120_000,
  });
}

it('a request that waits for a token keeps the process alive', {
  timeout: 240_000,
}, async () => {
  expect((await run('waiting')).stdout).toBe('LOGIN_FAILED\n');
});

it('a session alone does not keep a process alive', { timeout: 240_000 }, async () => {
  expect((await run('idle')).stdout).toBe('opened\n');
});

it('a listener keeps the process alive for a first login of 3 s, and no longer', {
  timeout: 240_000,
}, async () => {
  const auth = { client_token: 's.test', lease_duration: 3600, renewable: true };
  const { origin } = await loopback(({ url }, response) => {
    response.setHeader('content-type', 'application/json');
    if (url?.includes('slow')) setTimeout(() => response.end(JSON.stringify({ auth })), 3000);
  });
  const runs = ['option', 'onEvent', 'events'].map(listening => runAt(origin, 'slow', listening));
  expect((await Promise.all(runs)).map(({ stdout }) => stdout)).toEqual(Array(3).fill('login\n'));
});
