import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { FlavorId } from '../flavors.ts';
import { knownFlavorIds, serverAvailable } from '../flavors.ts';
import { suiteSuffix } from './suite-suffix.ts';

/** Ends a run with which tests did not run because their server is not here, and why. */
export default class NotRunReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const line of notRunLines(modules)) console.log(line);
  }
}

export function notRunLines(modules: readonly TestModule[]): readonly string[] {
  const skipped = modules.flatMap(module => [...module.children.allTests('skipped')]);
  return knownFlavorIds.flatMap(id => {
    const available = serverAvailable(id);
    const missed = skipped.filter(test => needs(test, id));
    if (available.ok || missed.length === 0) return [];
    const files = new Set(missed.map(test => test.module.relativeModuleId));
    const reason = available.reason.replaceAll(/\s*\n\s*/g, ' | ');
    return [`NOT RUN on ${id}: ${missed.length} tests of ${[...files].join(', ')}, because: ${reason}`];
  });
}

/** A suite made for one server says so at the end of its name, a project at the end of its own. */
function needs(test: TestCase, id: FlavorId): boolean {
  if (test.project.name.endsWith(`:${id}`)) return true;
  for (let parent = test.parent; parent.type === 'suite'; parent = parent.parent) {
    if (parent.name.endsWith(suiteSuffix(id))) return true;
  }
  return false;
}
