import { isRemainingTtl } from './classes.ts';
import { type JsonTree, readJson } from './json-tree.ts';
import type { RecordedScenario } from './recording.ts';

/** Counts the remaining TTLs in bodies, which may be lower on the real server. They are not renamed. */
export function toleratedLeaves(scenarios: Iterable<RecordedScenario>): number {
  let found = 0;
  const walk = (tree: JsonTree, key: string): void => {
    if (tree.kind === 'object') for (const [name, value] of tree.entries) walk(value, name);
    else if (tree.kind === 'array') for (const item of tree.items) walk(item, key);
    else if (tree.kind === 'number' && isRemainingTtl(key) && tree.text !== '0') found++;
  };
  for (const { exchanges } of scenarios) {
    for (const { body } of exchanges) {
      const read = readJson(body);
      if (read !== undefined) walk(read.tree, '');
    }
  }
  return found;
}
