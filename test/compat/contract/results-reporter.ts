import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';
import { notRunNote } from '../../support/needs-program.ts';

export interface Results {
  readonly passed: number;
  readonly failures: readonly string[];
  /** The programs for whose absence tests were skipped. */
  readonly missing: readonly string[];
}

/** Writes `results.json`. Errors of hooks count apart, so that a corrected test hides no leaked secret in its file. */
export default class ResultsReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly { readonly message: string }[]): void {
    const failures = unhandled.map(({ message }) => `outside of every test: ${message}`);
    const missing = new Set<string>();
    let passed = 0;
    for (const module of modules) {
      const file = module.relativeModuleId;
      for (const suite of [module, ...module.children.allSuites()])
        failures.push(...suite.errors().map(({ message }) => `${file}: ${message}`));
      for (const test of module.children.allTests()) {
        const result = test.result();
        if (result.state === 'passed') passed++;
        else if (result.state !== 'skipped')
          failures.push(`${file} > ${test.fullName}: ${result.errors?.[0]?.message ?? 'did not finish'}`);
        else if (result.note?.startsWith(notRunNote)) missing.add(result.note.slice(notRunNote.length));
      }
    }
    const results: Results = { passed, failures, missing: [...missing] };
    writeFileSync('results.json', JSON.stringify(results));
  }
}
