/** Fails a contract file in which a hand-written method has returned something other than it declares. */
import { afterAll, expect } from 'vitest';
import { watch } from './watch-package.ts';

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires the first parameter to be destructured.
afterAll(({}, file) => {
  const { counts, mismatches } = watch.take();
  file.meta.checkedResults = counts;
  expect([...mismatches], 'results that differ from their declared type').toEqual([]);
});
