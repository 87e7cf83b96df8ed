import { createHash } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { verifySnapshot } from '../../../../src/raft/archive/index.ts';
import { fixture, tarHeaderOf } from './archives.ts';

const vault = fixture('vault-1.21');

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Garbage does not count, because a busy machine frees it late. */
function retainedBytes(): number {
  collect();
  collect(); // It waits until the buffers of the first one are freed.
  return process.memoryUsage().arrayBuffers;
}

describe('the memory of verifySnapshot', () => {
  it.each([
    ['without a signal', undefined],
    ['with a signal', new AbortController().signal],
  ])('stays flat over 256 MiB of newly allocated chunks, %s', { timeout: 240_000 }, async (_, signal) => {
    let most = 0;
    async function* pieces(): AsyncGenerator<Uint8Array> {
      yield vault.bytes.subarray(0, 10);
      for (let at = 0; at < 4096; at++) {
        const stored = new Uint8Array(65_535 + 5);
        stored.set([0, 0xff, 0xff, 0, 0]);
        if (at === 0) {
          stored.set(tarHeaderOf({ name: 'state.bin', data: stored, size: '77777777777\u0000' }), 5);
        }
        if (at % 512 === 511) most = Math.max(most, retainedBytes());
        yield stored;
      }
    }
    const before = retainedBytes();
    const verdict = await verifySnapshot(pieces(), { signal, hasher: () => createHash('sha256') });
    expect(verdict.problems).toMatchObject([{ code: 'truncated', member: 'state.bin' }]);
    expect(verdict.archiveBytes).toBeGreaterThan(256 << 20);
    expect(most - before).toBeLessThan(16 << 20);
  });
});
