import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { sha256 } from '../../../../src/raft/archive/sha256.ts';

it('sha256 hashes input longer than 2^32 bits correctly', { timeout: 240_000 }, () => {
  const piece = new Uint8Array(1 << 20).fill(0xa5);
  const ours = sha256();
  const theirs = createHash('sha256');
  for (let at = 0; at < 513; at++) {
    ours.update(piece);
    theirs.update(piece);
  }
  expect(Buffer.from(ours.digest()).toString('hex')).toBe(theirs.digest('hex'));
});
