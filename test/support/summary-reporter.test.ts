import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { TestModule } from 'vitest/node';
import { totals } from './summary-reporter.ts';

function moduleOf(
  state: 'passed' | 'failed',
  tests: readonly string[],
  { errors = [], suiteErrors = [] }: { errors?: readonly Error[]; suiteErrors?: readonly Error[] } = {},
): TestModule {
  const module = {
    state: () => state,
    relativeModuleId: 'test/a.test.ts',
    errors: () => errors,
    children: { allTests: () => all, allSuites: () => [{ fullName: 'suite', errors: () => suiteErrors }] },
  };
  const all = tests.map((result, index) => ({
    project: { name: 'unit' },
    module,
    fullName: `number ${index}`,
    result: () => ({
      state: result,
      errors: result === 'failed' ? [new Error('1 is not 2\n\n- 1\n+ 2')] : [],
    }),
  }));
  return module as unknown as TestModule;
}

test('the CI summary counts the tests of a run and names those that failed', () => {
  const modules = [
    moduleOf('passed', ['passed', 'passed', 'skipped']),
    moduleOf('failed', ['passed', 'failed', 'failed']),
  ];
  expect(totals(modules, 0)).toEqual({
    passed: 3,
    failed: 2,
    skipped: 1,
    failures: ['unit test/a.test.ts > number 1: 1 is not 2', 'unit test/a.test.ts > number 2: 1 is not 2'],
    passedLater: [],
  });
});

test('the CI summary counts a load error, a hook error and an unhandled error as failures', () => {
  const errors = [new Error('cannot be found')];
  expect(totals([moduleOf('failed', [], { errors })], 0)).toMatchObject({
    passed: 0,
    failed: 1,
    failures: ['test/a.test.ts: cannot be found'],
  });
  expect(totals([moduleOf('failed', ['passed', 'skipped'], { errors })], 0)).toMatchObject({
    passed: 1,
    failed: 1,
    skipped: 1,
  });
  expect(totals([moduleOf('passed', ['passed'])], 2)).toMatchObject({
    passed: 1,
    failed: 2,
    failures: ['2 unhandled errors'],
  });
});

test('the CI summary lists the errors of file and suite hooks as well as a failed test of that file', () => {
  const hooks = { errors: [new Error('cannot stop')], suiteErrors: [new Error('cannot start')] };
  expect(totals([moduleOf('failed', ['failed'], hooks)], 0)).toMatchObject({
    failed: 3,
    failures: [
      'unit test/a.test.ts > number 0: 1 is not 2',
      'test/a.test.ts: cannot stop',
      'test/a.test.ts > suite: cannot start',
    ],
  });
});

test('the CI reporter for node:test counts passed and failed tests, and names those that failed', {
  tags: 'heavy',
}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'totals-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [checks, file] = [join(folder, 'checks.mjs'), join(folder, 'totals')];
  writeFileSync(
    checks,
    `import { describe, it } from 'node:test';
    describe('pages', () => {
      it('load', () => {});
      it.skip('print', () => {});
      it('link', () => { throw new Error('dead link'); });
    });`,
  );
  const reporter = new URL('../../.ci/node-test-totals.mjs', import.meta.url);
  spawnSync(process.execPath, ['--test', `--test-reporter=${reporter}`, checks], {
    env: { ...process.env, VAULT_LIFECYCLE_TOTALS: file },
  });
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
    passed: 1,
    failed: 1,
    failures: ['link: dead link'],
    passedLater: [],
  });
});

test('the CI summary counts a test that never finished as a failure', () => {
  expect(totals([moduleOf('passed', ['passed', 'pending'])], 0)).toMatchObject({
    passed: 1,
    failed: 1,
    failures: ['unit test/a.test.ts > number 1: did not finish'],
  });
});
