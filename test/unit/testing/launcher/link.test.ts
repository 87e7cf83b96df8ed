import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { needsPosix, needsSymlinks } from '../../../support/needs-program.ts';
import { launcherIn } from './launched.ts';

const folder = mkdtempSync(join(tmpdir(), "it's $a folder-"));
afterAll(() => rmSync(folder, { recursive: true }));
const { run } = launcherIn(folder);

const standIn = join(folder, 'launcher.cjs');
writeFileSync(standIn, 'console.log([process.env.VAULT_FAKE_FLAVOR, ...process.argv.slice(2)].join())');
const link = (...args: string[]) => run(`..${standIn}`, ['link', ...args]);

test('vault-fake link is idempotent, and writes vault and bao scripts that pass on their flavor and arguments', {
  tags: 'heavy',
}, async context => {
  needsPosix(context, 'shell scripts');
  const bin = join(folder, 'test/bin');
  await link(bin);
  expect(await link(bin)).toEqual([0, `${bin}/vault: vault-1.21\n${bin}/bao: openbao-2.7\n`]);
  expect(String(execFileSync(join(bin, 'vault'), ['a b', 'c']))).toBe('vault-1.21,a b,c\n');
  const env = { ...process.env, VAULT_FAKE_FLAVOR: 'openbao-2.6' };
  expect(String(execFileSync(join(bin, 'bao'), { env }))).toBe('openbao-2.6\n');
});

test.for<[string, (path: string) => void]>([
  ['file', (path: string) => writeFileSync(path, 'the real one')],
  ['link', (path: string) => symlinkSync(standIn, path)],
])('vault-fake link writes nothing if a %s named bao already exists', async ([kind, make], context) => {
  if (kind === 'link') needsSymlinks(context);
  const bao = join(mkdtempSync(join(folder, 'bin-')), 'bao');
  make(bao);
  const before = readFileSync(bao);
  expect(await link(join(bao, '..'))).toEqual([
    1,
    `vault-fake: ${bao} already exists; remove it or choose another folder\n`,
  ]);
  expect(readFileSync(bao)).toEqual(before);
  expect(existsSync(join(bao, '../vault'))).toBe(false);
});

test('vault-fake link exits with 1 unless its only argument is a folder', async context => {
  for (const args of [[], ['--help'], ['a', 'b']]) {
    expect(await link(...args)).toEqual([1, expect.stringContaining('link takes one folder')]);
  }
  needsPosix(context, 'error codes');
  expect(await link(standIn)).toEqual([1, `vault-fake: write ${standIn}: ENOTDIR\n`]);
});

test('vault-fake.js, when run directly, prints which product it emulates unless VAULT_FAKE_FLAVOR is set', async () => {
  const file = 'node_modules/dist/vault-fake.js';
  expect((await run(file, ['version']))[1]).toContain('running as openbao-2.7, because');
  expect((await run(file, ['version'], { VAULT_FAKE_FLAVOR: 'vault-1.21' }))[1]).toMatch(/^Vault v.*\n$/);
});
