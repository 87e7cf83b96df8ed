import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { loopback } from '../node/loopback.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

it.each([
  ['need --holders', []],
  ['Pass --folder', ['--holders', 'holders.json']],
])('05-key-ceremony says "%s" before it makes keys that nobody would have', async (message, flags) => {
  const { origin, sockets } = await loopback((_, response) => response.end());
  const args = ['--import', 'tsx', 'examples/05-key-ceremony.ts', ...flags, `node1=${origin}`];
  await expect(promisify(execFile)(process.execPath, args, { cwd: root })).rejects.toThrow(message);
  expect(sockets).toEqual([]);
});
