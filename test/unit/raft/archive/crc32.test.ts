import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { crc32 } from '../../../../src/raft/archive/crc32.ts';

it('crc32 of "123456789" is the standard check value 0xcbf43926', () => {
  expect(crc32(new TextEncoder().encode('123456789'))).toBe(0xcbf43926);
});

it('crc32 matches the gzip trailer, however the input is chunked', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 4000 }), fc.nat(4000), (bytes, cut) => {
      const zipped = gzipSync(bytes);
      const checksum = crc32(bytes.subarray(cut), crc32(bytes.subarray(0, cut)));
      expect(checksum).toBe(zipped.readUInt32LE(zipped.length - 8));
    }),
    { numRuns: 300 },
  );
});
