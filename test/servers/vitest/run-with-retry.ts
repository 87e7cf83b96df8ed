/**
 * `vitest run` for tests on real servers; it takes the same arguments. Each file that fails runs once more, in a new
 * process and so on new servers. Vitest's own retry would skip `beforeAll`, and reuse whatever the failure left behind.
 */
import { createVitest, parseCLI, type TestModule } from 'vitest/node';
import { appendTotals, totals } from '../../support/summary-reporter.ts';

// Only the combined result of both runs counts, so the reporter must not record each of them.
const totalsFile = process.env['VAULT_LIFECYCLE_TOTALS'];
delete process.env['VAULT_LIFECYCLE_TOTALS'];

const { filter, options } = parseCLI(['vitest', 'run', ...process.argv.slice(2)]);
if ('help' in options) process.exit();
const { exclude = [], ...others } = options;
const vitest = await createVitest('test', {
  ...others,
  cliExclude: [exclude].flat(),
  includeTaskLocation: filter.some(path => path.includes(':')),
  watch: false,
});
try {
  const first = await vitest.start(filter);
  // After --bail some files have not run, so a retry could not make the run a success.
  const retried = options.bail ? [] : first.testModules.filter(mayRetry);
  const earlierFailures = new Map(retried.map(module => [module.id, totals([module], 0).failures]));
  if (retried.length > 0)
    console.log(`retrying ${retried.map(module => module.relativeModuleId).join(', ')}`);
  const second =
    retried.length > 0
      ? await vitest.runTestSpecifications(
          retried.map(({ project, moduleId }) => project.createSpecification(moduleId)),
        )
      : first;

  // The second result has the latest state of every file, and the unhandled errors of that run only.
  const unhandledErrors = new Set([...first.unhandledErrors, ...second.unhandledErrors]).size;
  const passedLater = second.testModules.flatMap(module =>
    module.ok() ? (earlierFailures.get(module.id) ?? []) : [],
  );
  const result = { ...totals(second.testModules, unhandledErrors), passedLater };
  appendTotals(totalsFile, result);
  for (const failure of passedLater) console.log(`passed on retry: ${failure}`);
  if (retried.length > 0) process.exitCode = result.failed > 0 ? 1 : 0;
} finally {
  await vitest.exit();
}

/** A test with `retry: 0` is final. So is an assertion in a hook of the file, such as the check for leaked secrets. */
function mayRetry(module: TestModule): boolean {
  const isFinal =
    [...module.children.allTests('failed')].some(test => test.options.retry === 0) ||
    module.errors().some(error => error.name === 'AssertionError');
  return !module.ok() && !isFinal;
}
