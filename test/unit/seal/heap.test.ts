import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { createFakeCluster, realTime } from '../../support/fakes.ts';

it('no share remains as a string on the heap after unsealNode or rehearseShares', {
  timeout: 180_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'heap-'));
  const fake = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1, now: realTime });
  onTestFinished(async () => {
    await fake[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });
  const { keys, rootToken } = fake.initAndUnseal({ shares: 3, threshold: 2 });
  for (const [at, key] of keys.entries()) writeFileSync(join(folder, `${at}`), key);
  fake.restart('node1');
  const { url } = await fake.listen();

  const program = fileURLToPath(new URL('heap-program.ts', import.meta.url));
  const args = ['--import', 'tsx', program, url, rootToken, folder];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(JSON.parse(stdout)).toMatchObject({ sealed: false, proven: ['0', '1', '2'] });

  const texts = keys.flatMap(key => [key, Buffer.from(key, 'hex').toString('base64')]);
  for (const name of ['unseal', 'rehearsal']) {
    const heap = readFileSync(join(folder, name));
    expect(heap.includes(rootToken), 'a string that is kept is found').toBe(true);
    expect(texts.filter(text => heap.includes(text)).length, name).toBe(0);
  }
});
