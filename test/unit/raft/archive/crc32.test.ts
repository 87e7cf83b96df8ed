import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { crc32 } from '../../../../src/raft/archive/crc32.ts';

it('gives the published check value of CRC-32', () => {
  expect(crc32(new TextEncoder().encode('123456789'))).toBe(0xcbf43926);
});

it('gives what gzip writes at its end, however the bytes are cut', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 4000 }), fc.nat(4000), (bytes, cut) => {
      const zipped = gzipSync(bytes);
      const whole = crc32(bytes.subarray(cut), crc32(bytes.subarray(0, cut)));
      expect(whole).toBe(zipped.readUInt32LE(zipped.length - 8));
    }),
    { numRuns: 300 },
  );
});
