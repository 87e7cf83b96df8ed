import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { createFakeCluster } from '../../../src/testing/index.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));
const program = (file: string, ...args: readonly string[]) =>
  run(process.execPath, ['--import', 'tsx', `examples/${file}`, ...args], { cwd: root });

test('01-bootstrap bootstraps three servers and stores the keys', { timeout: 240_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'example-'));
  const cluster = createFakeCluster({ nodes: 3 });
  const { close, urls } = await cluster.listen();
  const hurry = setInterval(() => cluster.clock.advance(500), 20);
  try {
    const path = join(folder, 'keys.json');
    const nodes = cluster.nodes.map(({ id }, index) => `${id}=${urls[index]}`);
    const { stdout } = await program('01-bootstrap.ts', path, ...nodes);
    expect(stdout).toContain('revoke-root done  every node rejects it');
    const keys = JSON.parse(readFileSync(path, 'utf8')) as { keys: string[] };
    expect(keys.keys).toHaveLength(5);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    for (const key of keys.keys) expect(stdout).not.toContain(key);
  } finally {
    clearInterval(hurry);
    await close();
    rmSync(folder, { recursive: true });
  }
});

test('04-backup restores its backup on a throwaway server', {
  timeout: 240_000,
}, async () => {
  const { stdout } = await program('04-backup.ts');
  expect(stdout).toMatch(/^restored on a throw-away server: .* \(opened\) .* the value is there;/m);
});

test('demo.ts runs a backup and a failover on the fake, and prints no token', {
  timeout: 240_000,
}, async () => {
  const { stdout } = await program('demo.ts');
  expect(stdout).toMatch(/A snapshot of \d+ bytes is taken and verified/);
  expect(stdout).toMatch(/still reads version 1, and node-?[23] takes over/);
  expect(stdout).toContain('the root token is revoked');
  expect(stdout).not.toMatch(/\b(s|hvs|hvb)\.[A-Za-z0-9]{20,}/);
});
