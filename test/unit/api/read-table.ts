import { readFileSync } from 'node:fs';

/** An operation as the table has it, and the servers it is said to be on; none named means all. */
export interface TableEntry {
  /** `transit write encrypt/{name}`. */
  readonly name: string;
  readonly on: readonly string[];
}

/** Reads the table of types as a text: it exists in no other form while a program runs. */
export function readTable(): readonly TableEntry[] {
  const text = readFileSync(new URL('../../../src/api/engines.ts', import.meta.url), 'utf8');
  const [tables = '', engines = ''] = text.split('export interface Engines {');
  const nameOf = new Map(
    [...engines.matchAll(/^ {2}'(.+)': (\w+);$/gm)].reverse().map(([, name, type]) => [type, name]),
  );
  const entries: TableEntry[] = [];
  let engine = '';
  let verb = '';
  for (const line of tables.split('\n')) {
    engine = /^export interface (\w+) \{$/.exec(line)?.[1] ?? engine;
    verb = /^ {2}(\w+): \{$/.exec(line)?.[1] ?? verb;
    const [, path, on = ''] = /^ {4}'(.*?)': Op<.*?(?:, ('(?:openbao|vault)-[^;]+))?>;$/.exec(line) ?? [];
    if (path === undefined) continue;
    entries.push({
      name: `${nameOf.get(engine)} ${verb} ${path}`.trimEnd(),
      on: on.match(/[\w.+-]+/g) ?? [],
    });
  }
  return entries;
}
