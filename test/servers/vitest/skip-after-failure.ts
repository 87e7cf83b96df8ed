/**
 * A setup file for tests on real servers. A failed test can leave its servers sealed or without a leader, so the tests
 * that share its `beforeAll` are skipped. Each of them would otherwise wait for its timeout.
 */
import { beforeEach, type RunnerTask, type RunnerTestSuite, TestRunner } from 'vitest';
import { notRunNote } from '../../support/needs-program.ts';

const broken = new WeakSet<RunnerTestSuite>();

beforeEach(({ task, skip, onTestFailed }) => {
  const shared = suitesAround(task).filter(suite => TestRunner.getSuiteHooks(suite).beforeAll.length > 0);
  // Skipping a retry of the failed test itself would hide its failure.
  if (!task.result?.retryCount && shared.some(suite => broken.has(suite)))
    skip(`${notRunNote}the servers of a test that failed`);
  onTestFailed(() => {
    for (const suite of shared) broken.add(suite);
  });
});

function suitesAround(task: RunnerTask): RunnerTestSuite[] {
  return task.suite === undefined ? [task.file] : [task.suite, ...suitesAround(task.suite)];
}
