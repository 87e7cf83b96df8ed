import { type RunnerTask, type RunnerTestFile, TestRunner } from 'vitest';
import { serverAvailable } from '../servers/index.ts';
import { targets } from './target-ids.ts';

/**
 * If the real server of a project is unavailable, removes the hooks that would start it. `skipWithoutServer` then
 * skips every test, and the summary of the run reports that. With `CI=true` the hooks stay, and the run fails.
 */
export default class SkippingRunner extends TestRunner {
  onCollected(files: RunnerTestFile[]): void {
    const target = Object.values(targets).find(({ id }) => this.config.name?.endsWith(`:${id}`));
    if (target?.flavor === undefined || serverAvailable(target.flavor).ok) return;
    if (process.env['CI'] !== 'true') for (const file of files) removeHooks(file);
  }
}

function removeHooks(task: RunnerTask): void {
  if (!('tasks' in task)) return;
  const hooks = TestRunner.getSuiteHooks(task);
  hooks.beforeAll = [];
  hooks.afterAll = [];
  for (const child of task.tasks) removeHooks(child);
}
