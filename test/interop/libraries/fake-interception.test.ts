/** Runs "Intercept other clients" of docs/testing.md with node-vault, axios and fetch, against a decoy's address. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { blockOf, mswEntries, outputOf } from '../../package/examples/migration-pages.ts';
import { installPeers, peers } from '../../support/other-clients.ts';

beforeAll(installPeers);

const agents = blockOf('testing.md', '## Intercept other clients').code;
const msw = blockOf('testing.md', 'The global `fetch` ignores agents').code;

/** Returns what a program prints, and how many of its connections bypassed the fake. */
async function run(
  program: string,
  scheme: string,
  hasProxy = false,
): Promise<{ output: string; bypassed: number }> {
  let bypassed = 0;
  await using decoy = createServer(socket => {
    bypassed++;
    socket.destroy();
  });
  await once(decoy.listen(0, '127.0.0.1'), 'listening');
  const host = `127.0.0.1:${(decoy.address() as AddressInfo).port}`;
  const folder = mkdtempSync(join(tmpdir(), 'testing-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(peers, join(folder, 'node_modules'));
  const { outputFiles } = await build({
    stdin: {
      contents: program.replaceAll('https://vault.invalid', `${scheme}://${host}`),
      resolveDir: join(import.meta.dirname, '../../..'),
    },
    alias: Object.fromEntries(mswEntries),
    external: ['axios', 'node-vault', ...mswEntries.map(([, url]) => url)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node26',
  });
  const env = hasProxy ? { HTTP_PROXY: `http://${host}`, HTTPS_PROXY: `http://${host}` } : {};
  const output = await outputOf({ language: 'js', code: outputFiles[0]?.text ?? '' }, { folder, env }).catch(
    String,
  );
  return { output, bypassed };
}

it.each([
  ['https', false],
  ['https', true],
  ['http', false],
  ['http', true],
])('every client reaches only the fake at an %s address (proxy: %s)', async (scheme, hasProxy) => {
  expect(await run(`${agents}\n${msw}`, scheme, hasProxy)).toEqual({ output: '3\n200', bypassed: 0 });
});

it.each([
  ['httpsAgent', /, httpsAgent: fake.agent\(\)/],
  ['no_proxy', /^process.env.no_proxy.*/m],
])('a request bypasses the fake without %s, as the page warns', async (_name, line) => {
  expect(await run(agents.replace(line, ''), 'https', true)).toMatchObject({ bypassed: 1 });
});
