import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { notRunNote } from '../../support/needs-program.ts';
import type { FlavorId } from '../flavors.ts';
import { knownFlavorIds, serverAvailable } from '../flavors.ts';
import { suiteSuffix } from './suite-suffix.ts';

/** Lists, at the end of a run, the tests that were skipped because a server or a program is missing. */
export default class NotRunReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const line of notRunLines(modules)) console.log(line);
  }
}

export function notRunLines(modules: readonly TestModule[]): readonly string[] {
  const skipped = modules.flatMap(module => [...module.children.allTests('skipped')]);
  return [...withoutProgram(skipped), ...withoutServer(skipped)];
}

function withoutProgram(skipped: readonly TestCase[]): readonly string[] {
  const notes = new Set(skipped.map(noteOf).filter(note => note.startsWith(notRunNote)));
  return [...notes].map(note => `NOT RUN, ${note}: ${named(skipped.filter(test => noteOf(test) === note))}`);
}

function noteOf(test: TestCase): string {
  const result = test.result();
  return (result.state === 'skipped' && result.note) || '';
}

function named(tests: readonly TestCase[]): string {
  const files = new Set(tests.map(test => test.module.relativeModuleId));
  return `${tests.length} tests of ${[...files].join(', ')}`;
}

function withoutServer(skipped: readonly TestCase[]): readonly string[] {
  return knownFlavorIds.flatMap(id => {
    const available = serverAvailable(id);
    const missed = skipped.filter(test => needs(test, id));
    if (available.ok || missed.length === 0) return [];
    const reason = available.reason.replaceAll(/\s*\n\s*/g, ' | ');
    return [`NOT RUN on ${id}: ${named(missed)}, because: ${reason}`];
  });
}

/** The name of a suite or a project that needs one server ends with the ID of that server. */
function needs(test: TestCase, id: FlavorId): boolean {
  if (test.project.name.endsWith(`:${id}`)) return true;
  for (let parent = test.parent; parent.type === 'suite'; parent = parent.parent) {
    if (parent.name.endsWith(suiteSuffix(id))) return true;
  }
  return false;
}
