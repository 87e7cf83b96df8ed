import { DefaultReporter, type TestCase, type TestModule, type TestModuleState } from 'vitest/node';

/** Lists only the tests that fail. Unlike vitest's `minimal`, it shows progress on a terminal, and stray output. */
export default class QuietReporter extends DefaultReporter {
  protected override printTestModule(module: TestModule): void {
    if (!module.ok()) super.printTestModule(module);
  }

  protected override printTestCase(state: TestModuleState, test: TestCase): void {
    if (!test.ok()) super.printTestCase(state, test);
  }
}
