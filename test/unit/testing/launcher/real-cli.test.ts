// @module-tag heavy

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { linkLauncher } from '../../../interop/suites/server-under-test.ts';
import { needsPosix } from '../../../support/needs-program.ts';

const folder = mkdtempSync(join(tmpdir(), 'real-cli-'));
const at = (...names: string[]) => join(folder, ...names);
afterAll(() => rmSync(folder, { recursive: true }));

beforeEach(context => needsPosix(context, 'shell scripts'));

// `bin` has symbolic links to the fake, and `linked` and `again` the scripts of `link`.
beforeAll(async () => {
  if (process.platform === 'win32') return;
  const launcher = join(await linkLauncher(folder), 'vault-fake.mjs');
  for (const name of ['linked', 'again']) execFileSync(process.execPath, [launcher, 'link', at(name)]);
  for (const name of ['node', 'real', 'plain', 'folder/vault']) mkdirSync(at(name), { recursive: true });
  symlinkSync(process.execPath, at('node/node'));
  writeFileSync(at('plain/vault'), 'not executable');
  const script = `#!/bin/sh
    [ "$1" = agent ] && { trap 'exit 5' TERM; echo started; while :; do /bin/sleep 0.05; done; }
    [ "$1" = exec ] && exec vault kv
    [ "$1" = crash ] && kill -KILL $$
    read -r line; printf '%s|' "$@" "$line" "$VAULT_ADDR"; echo problem >&2; exit 2`;
  writeFileSync(at('real/vault'), script, { mode: 0o755 });
});

const env = (...names: string[]) => ({
  PATH: ['linked', 'bin', 'again', 'plain', 'folder', 'missing', 'node', ...names]
    .map(name => at(name))
    .join(':'),
  VAULT_ADDR: 'address',
});
const run = (name: string, args: string[], variables: object) =>
  spawnSync(name, args, { env: { ...variables }, input: 'typed\n', encoding: 'utf8' });

test('the vault wrapper script that "vault-fake link" writes passes unsupported commands to the real CLI, with stdio and exit code', () => {
  const variables = { ...env('real'), VAULT_FAKE_FLAVOR: 'openbao-2.6' };
  expect(run('vault', ['kv', 'put', 'a b', ''], variables)).toMatchObject({
    stdout: 'kv|put|a b||typed|address|',
    stderr: 'problem\n',
    status: 2,
  });
  expect(run('vault', ['version'], variables).stdout).toMatch(/^OpenBao v2\.6/);
});

test('the vault wrapper script that "vault-fake link" writes does not loop if a shim on the PATH calls it back', () => {
  mkdirSync(at('shim'));
  const shim = `#!/bin/sh
    [ -n "$CALLED" ] && exit 99
    CALLED=1 exec vault "$@"`;
  writeFileSync(at('shim/vault'), shim, { mode: 0o755 });
  expect(run('vault', ['kv'], env('shim', 'real'))).toMatchObject({ stdout: 'kv|typed|address|', status: 2 });
});

test('the vault wrapper script that "vault-fake link" writes passes a nested vault command, run by the real CLI itself, to the real CLI too', () => {
  expect(run('vault', ['exec'], env('real'))).toMatchObject({ stdout: 'kv|typed|address|', status: 2 });
});

test('the vault wrapper script that "vault-fake link" writes exits with 1 if no real CLI of the same name is on the PATH', () => {
  expect(run('bao', ['kv', 'put'], env('real'))).toMatchObject({
    stderr: expect.stringContaining('no other "bao" is on the PATH'),
    status: 1,
  });
});

test('the vault wrapper script that "vault-fake link" writes forwards SIGTERM to the real CLI, and exits with 137 if the CLI gets SIGKILL', async () => {
  const child = spawn('vault', ['agent'], { env: env('real') });
  await once(child.stdout, 'data');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([5, null]);
  expect(run('vault', ['crash'], env('real')).status).toBe(137);
});
