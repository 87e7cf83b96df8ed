import { readFileSync } from 'node:fs';

/** An operation in the type table, and the servers that support it. An empty list means all servers. */
export interface TableEntry {
  /** `transit write encrypt/{name}`. */
  readonly name: string;
  readonly on: readonly string[];
}

/** Parses the source of the type table, because types do not exist at run time. */
export function readTable(): readonly TableEntry[] {
  const text = readFileSync(new URL('../../../src/api/engines.ts', import.meta.url), 'utf8');
  const [tables = '', engines = ''] = text.split('export interface Engines {');
  const nameOf = new Map(
    [...engines.matchAll(/^ {2}'(.+)': (\w+);$/gm)].reverse().map(([, name, type]) => [type, name]),
  );
  const aliases = new Map(
    [...tables.matchAll(/^type (Servers\d*) = (.+);$/gm)].map(([, name, type]) => [name, type]),
  );
  const entries: TableEntry[] = [];
  let engine = '';
  let verb = '';
  for (const line of tables.split('\n')) {
    engine = /^export interface (\w+) \{$/.exec(line)?.[1] ?? engine;
    verb = /^ {2}(\w+): \{$/.exec(line)?.[1] ?? verb;
    const [, path, servers = ''] =
      /^ {4}'(.*?)': Op<.*?(?:, (Servers\d*|(?:IfExact<(?:never, )?)?'(?:openbao|vault)-[^;]+))?>;$/.exec(
        line,
      ) ?? [];
    const [exact = ''] = (aliases.get(servers) ?? servers).split(',');
    if (path === undefined) continue;
    entries.push({
      name: `${nameOf.get(engine)} ${verb} ${path}`.trimEnd(),
      on: exact.match(/\w+-[\w.+]+/g) ?? [],
    });
  }
  return entries;
}
