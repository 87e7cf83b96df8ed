import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { sha256 } from '../../../../src/raft/archive/sha256.ts';

function digestOf(pieces: readonly Uint8Array[]): string {
  const hash = sha256();
  for (const piece of pieces) hash.update(piece);
  return Buffer.from(hash.digest()).toString('hex');
}

// FIPS 180-4 examples, as published in the "Secure Hash Standard" example values.
it.each([
  ['', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'],
  ['abc', 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad'],
  [
    'abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq',
    '248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1',
  ],
])('sha256 hashes %j to the published digest', (text, digest) => {
  expect(digestOf([new TextEncoder().encode(text)])).toBe(digest);
});

it('sha256 agrees with node:crypto at every length around the block boundaries', () => {
  const bytes = Uint8Array.from({ length: 300 }, (_, at) => (at * 131) & 0xff);
  for (let length = 0; length <= 300; length++) {
    const some = bytes.subarray(0, length);
    expect(digestOf([some])).toBe(createHash('sha256').update(some).digest('hex'));
  }
});

it('sha256 agrees with node:crypto however the input is chunked', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 20 }), pieces => {
      expect(digestOf(pieces)).toBe(createHash('sha256').update(Buffer.concat(pieces)).digest('hex'));
    }),
    { numRuns: 500 },
  );
});
