import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mutants } from './mutants.ts';

test.each(mutants)('$file has the code that mutation testing edits to inject $what', ({ file, from }) => {
  const source = readFileSync(new URL(`../../../src/testing/${file}`, import.meta.url), 'utf8');
  expect(source).toContain(from);
});
