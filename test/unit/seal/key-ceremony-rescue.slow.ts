import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { loopback } from '../node/loopback.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const holders = [
  'age1tfnnydkv4fgysflxmrj6mtts5et4ful4u8q7tqp9aeuhx8ed0unqwpxd0d',
  'age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req',
  'age1udahghvrr7l50rkjddp2wt6a925qr5sja5crfen4arvatak5p5zq3xzj6c',
  'age174rff8j40jddvylxjzpg48m5precctntydrc6wj3w49ewcgpca8qjsdhhn',
].map((age, at) => ({ name: `Holder${at}`, age }));

it('the example 05-key-ceremony retries saving the keys after a disk failure', {
  timeout: 240_000,
}, async () => {
  const base = mkdtempSync(join(tmpdir(), 'ceremony-'));
  onTestFinished(() => rmSync(base, { recursive: true }));
  const [folder, moved, people] = [join(base, 'disk'), join(base, 'moved'), join(base, 'people.json')];
  writeFileSync(people, JSON.stringify(holders));
  await using fake = createFakeVault({ state: 'uninitialized' });
  const { url } = await fake.listen();
  const { origin } = await loopback(async (request, response) => {
    const { method = 'GET' } = request;
    if (method !== 'GET' && request.url === '/v1/sys/init') {
      renameSync(folder, moved);
      writeFileSync(folder, '');
    }
    const real = await fetch(url + request.url, { method, body: (await text(request)) || null });
    response.writeHead(real.status, { 'content-type': 'application/json' }).end(await real.text());
  });
  const flags = ['--holders', people, '--folder', folder, `node1=${origin}`];
  const args = ['--import', 'tsx', 'examples/05-key-ceremony.ts', ...flags];
  const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void child.kill());
  child.stdout.on('data', chunk => {
    if (!String(chunk).includes('Do not stop') || !existsSync(moved)) return;
    rmSync(folder);
    renameSync(moved, folder);
  });
  await once(child, 'close');
  const saved = JSON.parse(readFileSync(join(folder, 'unfinished.json'), 'utf8'));
  expect([saved.keys.length, typeof saved.root_token]).toEqual([3, 'string']);
});
