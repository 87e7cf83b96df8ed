import type { Reporter, TestModule } from 'vitest/node';

/** The fake has no plugin directory. This returns nothing, and `e2e/live/configured-engines.test.ts` calls it. */
const cannotSucceed = ['Plugins.register'];

/**
 * Fails a complete run of a contract project in which some hand-written method never returned. No test can know that,
 * because the files run in several workers.
 */
export default class UncheckedReporter implements Reporter {
  readonly #project: string;

  constructor({ project }: { readonly project: string }) {
    this.#project = project;
  }

  async onTestRunEnd(all: readonly TestModule[]): Promise<void> {
    const modules = all.filter(({ project }) => project.name === this.#project);
    const project = modules[0]?.project;
    if (project === undefined || project.globalConfig.testNamePattern !== undefined) return;
    const { testFiles } = await project.globTestFiles();
    if (modules.filter(module => module.ok()).length < testFiles.length) return;

    const checked = new Set(modules.flatMap(module => Object.keys(module.meta().checkedResults ?? {})));
    const { names } = project.getProvidedContext().declared;
    const unchecked = names.filter(name => !checked.has(name) && !cannotSucceed.includes(name));
    if (unchecked.length === 0) return;
    console.error(`FAILED: add a contract test that gets a result from each of: ${unchecked.join(', ')}`);
    process.exitCode = 1;
  }
}
