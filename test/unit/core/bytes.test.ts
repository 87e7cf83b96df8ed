import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { concatBytes, fromBase64, toBase64, toHex } from '../../../src/core/bytes.ts';

test('toHex and toBase64 match Buffer, and base64 round-trips with or without padding', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), bytes => {
      expect(toHex(bytes)).toBe(Buffer.from(bytes).toString('hex'));
      expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'));
      expect(fromBase64(toBase64(bytes))).toEqual(bytes);
      expect(fromBase64(toBase64(bytes).replace(/=+$/, ''))).toEqual(bytes);
    }),
  );
});

test('toBase64 encodes a megabyte without overflowing the stack', () => {
  const bytes = new Uint8Array(1_000_003).map((_, at) => at * 7);
  expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'));
});

test.each(['a', 'ab-_', 'YQ=a', '!'])('fromBase64 rejects %j', text => {
  expect(() => fromBase64(text)).toThrow();
});

test('concatBytes joins its parts in order', () => {
  expect(concatBytes([Uint8Array.of(1), new Uint8Array(), Uint8Array.of(2, 3)])).toEqual(
    Uint8Array.of(1, 2, 3),
  );
  expect(concatBytes([])).toEqual(new Uint8Array());
});
