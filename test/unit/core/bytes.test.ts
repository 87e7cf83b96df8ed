import { expect, test } from 'vitest';
import { concatBytes } from '../../../src/core/bytes.ts';

test('concatBytes joins its parts in order', () => {
  expect(concatBytes([Uint8Array.of(1), new Uint8Array(), Uint8Array.of(2, 3)])).toEqual(
    Uint8Array.of(1, 2, 3),
  );
  expect(concatBytes([])).toEqual(new Uint8Array());
});
