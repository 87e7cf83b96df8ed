/** Follows docs/getting-started.md with the page's own files and commands, against the command `vault-fake`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../servers/free-port.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const page = readFileSync(join(root, 'docs/getting-started.md'), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'getting-started-'));

beforeAll(() => {
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const [, code = '', name = ''] of page.matchAll(/^```ts\n(\/\/ (\S+)\n.*?)^```$/gms))
    writeFileSync(join(folder, name), code);
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the line of a shell block that contains these words. */
function commandWith(words: string): string {
  const lines = (page.match(/^```sh\n.*?^```$/gms) ?? []).flatMap(block => block.split('\n'));
  const command = lines.find(line => line.includes(words));
  if (command === undefined) throw new Error(`the page has no command with "${words}"`);
  return command;
}

/** Starts a command with only these variables, so that it reaches no other server. It is stopped after the test. */
function start(command: string, variables: Record<string, string> = {}) {
  const env = {
    ...variables,
    HOME: folder,
    PATH: dirname(process.execPath) + delimiter + process.env.PATH,
    // Its `paths` resolve the package to the sources.
    TSX_TSCONFIG_PATH: join(root, 'tsconfig.json'),
  };
  const child = spawn('sh', ['-c', `exec env ${command} 2>&1`], { cwd: folder, env });
  const closed = once(child, 'close');
  onTestFinished(async () => {
    child.kill();
    await closed;
  });
  let output = '';
  child.stdout.on('data', chunk => {
    output += chunk;
  });
  return {
    async succeeded() {
      expect((await closed)[0], output).toBe(0);
      return output;
    },
    async printed(pattern: RegExp) {
      await expect
        .poll(() => pattern.test(output) || child.exitCode !== null, { timeout: 200_000 })
        .toBe(true);
      expect(output).toMatch(pattern);
      return pattern.exec(output)?.[1] ?? '';
    },
  };
}

test('the getting-started service logs in with the role that setup.mts creates, serves the secret, and keeps ~/.vault-token', async () => {
  const vaultFake = `node --import tsx "${join(root, 'src/testing/launcher/vault-fake.ts')}"`;
  const command = commandWith('npx').replace('npx @org/vault-lifecycle', vaultFake);
  const tokenFile = join(folder, '.vault-token');
  writeFileSync(tokenFile, 'the token of the reader');
  const server = start(`${command} -dev-listen-address=127.0.0.1:${await freePort()}`);
  const VAULT_ADDR = await server.printed(/_ADDR='(.+)'/);

  await start(commandWith('setup.mts'), { VAULT_ADDR }).succeeded();
  const url = await start(commandWith('main.mts'), { VAULT_ADDR, PORT: '0' }).printed(/Listening on (.+)\n/);
  expect(await (await fetch(url)).text()).toBe('Hello');
  expect(readFileSync(tokenFile, 'utf8')).toBe('the token of the reader');
});

test('the example test of the getting-started page passes without a server', async () => {
  const output = await start(commandWith('app.test.mts')).succeeded();
  expect(output).toMatch(/ pass 1$/m);
});
