import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { TestProjectInlineConfiguration } from 'vitest/config';
import config from '../../../vitest.config.ts';

/** Runs these test files in a project of their own. `isFirstRun()` is true for its first caller only. */
function run(files: Record<string, string>, ...options: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'retry-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(cwd, 'node_modules'));
  const setupFiles = [join(import.meta.dirname, 'skip-after-failure.ts')];
  const own = { test: { projects: [{ test: { globals: true, isolate: false, setupFiles } }] } };
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify(own)};`);
  for (const [name, code] of Object.entries(files)) {
    const prelude = `import { existsSync, mkdirSync } from 'node:fs';
      const isFirstRun = () => !existsSync('${name}.ran') && !mkdirSync('${name}.ran');`;
    writeFileSync(join(cwd, `${name}.test.mjs`), prelude + code);
  }
  const program = join(import.meta.dirname, 'run-with-retry.ts');
  const env = { ...process.env, VAULT_LIFECYCLE_TOTALS: join(cwd, 'totals') };
  const { status } = spawnSync(process.execPath, ['--import', 'tsx', program, ...options], { cwd, env });
  return { status, ...JSON.parse(readFileSync(env.VAULT_LIFECYCLE_TOTALS, 'utf8')) };
}

test('a failed test file is retried in a new process, and the summary shows its first error even if the retry passes', () => {
  const flaky = `beforeAll(() => { globalThis.setups = (globalThis.setups ?? 0) + 1; });
    test('elects', () => { if (isFirstRun()) throw new Error('no leader'); });
    test('starts fresh', () => expect(globalThis.setups).toBe(1));`;
  expect(run({ flaky, steady: `test('runs once', () => expect(isFirstRun()).toBe(true));` })).toEqual({
    status: 0,
    passed: 3,
    failed: 0,
    skipped: 0,
    failures: [],
    passedLater: [expect.stringContaining('flaky.test.mjs > elects: no leader')],
  });
});

test('after a test fails, the runner skips only tests that share its beforeAll, and does not retry a test with retry: 0', () => {
  const broken = `describe('shared', () => {
      beforeAll(() => {});
      test('seals', () => { throw new Error('sealed'); });
      test('waits', () => new Promise(() => {}));
    });
    test('independent', () => {});`;
  const strict = `test('once', { retry: 0 }, () => { if (isFirstRun()) throw new Error('lost a write'); });
    test('independent', () => {});`;
  const { failures, ...counts } = run({ broken, strict });
  expect(counts).toEqual({ status: 1, passed: 2, failed: 2, skipped: 1, passedLater: [] });
  expect(failures.sort()).toEqual([
    expect.stringContaining('broken.test.mjs > shared > seals: sealed'),
    expect.stringContaining('strict.test.mjs > once: lost a write'),
  ]);
});

test("skipping the tests that follow a failure does not skip the failed test itself under vitest's --retry", () => {
  const broken = `beforeAll(() => {}); test('seals', () => { throw new Error('sealed'); });`;
  expect(run({ broken }, '--retry', '1')).toMatchObject({ status: 1, failed: 1, skipped: 0 });
});

test('a test file is not retried after a failed assertion in a hook, but is retried if its server did not start', () => {
  const leaks = `afterAll(() => expect(isFirstRun(), 'a leak').toBe(false)); test('reads', () => {});`;
  const starts = `beforeAll(() => { if (isFirstRun()) throw new Error('no leader'); }); test('reads', () => {});`;
  expect(run({ leaks, starts })).toMatchObject({
    status: 1,
    failures: [expect.stringContaining('a leak')],
    passedLater: [expect.stringContaining('no leader')],
  });
});

test('the retrying test runner honours --exclude, and retries nothing with --bail, since some files may not have run', () => {
  const flaky = `test('elects', () => { if (isFirstRun()) throw new Error('no leader'); });`;
  const result = run({ flaky, left: `throw new Error('excluded');` }, '--exclude', 'left.*', '--bail', '2');
  expect(result).toMatchObject({ status: 1, failures: [expect.stringContaining('no leader')] });
});

test.each(['live', 'long', 'interop'])('vitest --mode %s skips after failures, never retries', mode => {
  vi.stubEnv('VAULT_LIFECYCLE_SERVERS', 'all');
  const projects = config({ mode, command: 'serve' }).test?.projects ?? [];
  expect(projects.length).toBeGreaterThan(0);
  for (const { test: project } of projects as TestProjectInlineConfiguration[]) {
    expect(project?.setupFiles).toContain('test/servers/vitest/skip-after-failure.ts');
    expect(project?.retry).toBeUndefined();
  }
});
