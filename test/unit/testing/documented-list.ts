import { readFileSync } from 'node:fs';

const source = readFileSync(new URL('../../../src/testing/api/fake.ts', import.meta.url), 'utf8');

/** Returns the items of the list under a heading in the doc comment of `Fake`, each on one line. */
export function documentedList(heading: string): string[] {
  const section = source.split(`## ${heading}\n`)[1]?.split(/## |\*\//)[0] ?? '';
  const items = section.replaceAll('\n *   ', ' ').match(/(?<=^ \* - ).*/gm);
  if (items === null) throw new Error(`the doc comment of Fake has no list under "${heading}"`);
  return items;
}
