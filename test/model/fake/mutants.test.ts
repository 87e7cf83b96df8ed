import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mutants } from './mutants.ts';

test.each(mutants)('the fake\'s $file still has the code that mutant "$what" edits', ({ file, from }) => {
  const source = readFileSync(new URL(`../../../src/testing/${file}`, import.meta.url), 'utf8');
  expect(source).toContain(from);
});
