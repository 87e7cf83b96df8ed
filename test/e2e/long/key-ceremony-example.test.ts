import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { startCluster } from '../../servers/index.ts';
import { loopback } from '../../unit/node/loopback.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

it.each([
  ['need --holders', []],
  ['Pass --folder', ['--holders', 'holders.json']],
])('the example 05-key-ceremony fails with "%s" before it sends any request', async (message, flags) => {
  const { origin, sockets } = await loopback((_, response) => response.end());
  const args = ['--import', 'tsx', 'examples/05-key-ceremony.ts', ...flags, `node1=${origin}`];
  await expect(promisify(execFile)(process.execPath, args, { cwd: root })).rejects.toThrow(message);
  expect(sockets).toEqual([]);
});

it('example 05-key-ceremony keeps the root token of a failed run for the next run', {
  timeout: 120_000,
}, async () => {
  await using server = await startCluster();
  const { folder, first } = server;
  const holders = [
    'age1tfnnydkv4fgysflxmrj6mtts5et4ful4u8q7tqp9aeuhx8ed0unqwpxd0d',
    'age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req',
    'age1udahghvrr7l50rkjddp2wt6a925qr5sja5crfen4arvatak5p5zq3xzj6c',
    'age174rff8j40jddvylxjzpg48m5precctntydrc6wj3w49ewcgpca8qjsdhhn',
  ].map((age, at) => ({ name: `Holder${at}`, age }));
  writeFileSync(join(folder, 'people.json'), JSON.stringify(holders));
  const flags = ['--holders', join(folder, 'people.json'), '--folder', folder, `node1=${first.address}`];
  // Nobody types a share, so even a run that succeeds ends at the rehearsal.
  const run = (): Promise<string> =>
    new Promise(resolve => {
      const args = ['--import', 'tsx', 'examples/05-key-ceremony.ts', ...flags];
      execFile(process.execPath, args, { cwd: root }, (_, out, err) => resolve(out + err)).stdin?.end();
    });
  const rescue = join(folder, 'unfinished.json');

  mkdirSync(join(folder, 'admin.json'));
  const failed = await run();
  const { root_token } = JSON.parse(readFileSync(rescue, 'utf8'));
  expect([failed.includes(`${rescue} has the root token`), failed.includes(root_token)]).toEqual([
    true,
    false,
  ]);

  rmSync(join(folder, 'admin.json'), { recursive: true });
  expect(await run()).toContain('2. A rehearsal');
  expect(existsSync(rescue)).toBe(false);
});
