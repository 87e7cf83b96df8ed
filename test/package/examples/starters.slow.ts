/** What can be checked without installing anything. `starters.ts` runs every project as its users do. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { examples, starters } from './starter-folders.ts';

const textOf = (...path: string[]): string => readFileSync(join(examples, ...path), 'utf8');

test('the index of examples/ links to every example', () => {
  const all = [...starters, ...readdirSync(examples).filter(name => /^\d/.test(name))];
  expect(all.filter(name => !textOf('README.md').includes(`](${name}`))).toEqual([]);
});

test.each(starters)('the example project %s has under 100 lines, and depends on this package', name => {
  const program = readdirSync(join(examples, name), { recursive: true, encoding: 'utf8' })
    .filter(file => /\.[jt]sx?$/.test(file) && !/\.test\.|^node_modules|^\.next/.test(file))
    .map(file => textOf(name, file))
    .join('');
  expect(program).toContain('@org/vault-lifecycle');
  expect(program.split('\n').length).toBeLessThan(100);
  // A range would have to be raised with each release, and the version is written only in our package.json.
  expect(JSON.parse(textOf(name, 'package.json')).dependencies['@org/vault-lifecycle']).toBe('*');
});
