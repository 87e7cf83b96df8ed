import { appendFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule } from 'vitest/node';

/**
 * Appends the totals of a run as one line of JSON to the file that `VAULT_LIFECYCLE_TOTALS` names, so that several
 * runs can be added up. The line names the tests that failed or passed only on a retry. Without the variable, the
 * reporter does nothing.
 */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[] = []): void {
    appendTotals(process.env['VAULT_LIFECYCLE_TOTALS'], totals(modules, unhandledErrors.length));
  }
}

export function appendTotals(file: string | undefined, result: Totals): void {
  if (file) appendFileSync(file, `${JSON.stringify(result)}\n`);
}

export interface Totals {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Each failure, with its error. */
  readonly failures: readonly string[];
  /** Each failure of a file that passed on its retry. */
  readonly passedLater: readonly string[];
}

/** Load errors and unhandled errors count as failures, so that such a run never reports "0 failed". */
export function totals(modules: readonly TestModule[], unhandledErrors: number): Totals {
  const counts = { passed: 0, failed: unhandledErrors, skipped: 0 };
  const failures = unhandledErrors > 0 ? [`${unhandledErrors} unhandled errors`] : [];
  for (const module of modules) {
    const before = failures.length;
    for (const test of module.children.allTests()) {
      const { state, errors } = test.result();
      if (state === 'passed') counts.passed++;
      else if (state === 'skipped') counts.skipped++;
      else failures.push(`${nameOf(test)}: ${firstLine(errors)}`);
    }
    failures.push(...hookFailures(module));
    if (module.state() === 'failed' && failures.length === before)
      failures.push(`${module.relativeModuleId}: failed without an error`);
    counts.failed += failures.length - before;
  }
  return { ...counts, failures, passedLater: [] };
}

/** The errors of a file that does not load, and of its `beforeAll` and `afterAll` hooks. They belong to no test. */
function hookFailures(module: TestModule): string[] {
  const suites = [...module.children.allSuites()].map(suite => [` > ${suite.fullName}`, suite] as const);
  return [['', module] as const, ...suites]
    .filter(([, scope]) => scope.errors().length > 0)
    .map(([name, scope]) => `${module.relativeModuleId}${name}: ${firstLine(scope.errors())}`);
}

function nameOf(test: TestCase): string {
  return `${test.project.name} ${test.module.relativeModuleId} > ${test.fullName}`;
}

function firstLine(errors: readonly { readonly message: string }[] | undefined): string {
  return (errors?.[0]?.message ?? 'did not finish').split('\n', 1)[0] ?? '';
}
