import { readFileSync } from 'node:fs';

const page = readFileSync(new URL('../../../docs/reference/fake.md', import.meta.url), 'utf8');

/** Returns the items of the list under a heading of the fake's reference, each on one line. */
export function documentedList(heading: string): string[] {
  const section = page.split(`## ${heading}\n`)[1]?.split('\n## ')[0] ?? '';
  const items = section.replaceAll('\n  ', ' ').match(/(?<=^- ).*/gm);
  if (items === null) throw new Error(`docs/reference/fake.md has no list under "${heading}"`);
  return items;
}
