import { randomBytes } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type SnapshotEntry,
  type SnapshotFlavor,
  snapshotEntries,
  verifySnapshot,
  type WriteSnapshotOptions,
  writeSnapshot,
} from '../../../../src/raft/archive/index.ts';
import { fixture, fixtures } from './archives.ts';

const flavors: readonly SnapshotFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

async function bytesOf(stream: ReadableStream<Uint8Array>): Promise<Buffer> {
  return Buffer.from(await new Response(stream as ReadableStream<Uint8Array<ArrayBuffer>>).arrayBuffer());
}

async function entriesOf(bytes: Uint8Array, prefix?: string): Promise<SnapshotEntry[]> {
  const entries: SnapshotEntry[] = [];
  for await (const entry of snapshotEntries(bytes, { prefix })) entries.push(entry);
  return entries;
}

const unsealKey = new Uint8Array(32).fill(7);
const plain: WriteSnapshotOptions = {
  flavor: 'openbao-2.7',
  meta: {
    index: 12,
    term: 2,
    configurationIndex: 1,
    servers: [{ id: 'a', address: '127.0.0.1:8201', suffrage: 'nonvoter' }],
  },
  entries: [],
  unsealKey,
  modifiedAtMs: Date.UTC(2026, 0, 1),
};

describe.each(fixtures)('an archive of $server, read and written again', fixed => {
  it('has the same tar, byte for byte', async () => {
    const { meta } = await verifySnapshot(fixed.bytes);
    if (meta === undefined) throw new Error('no meta');
    const { flavor, unsealKey, nonce } = fixed;
    const written = await bytesOf(
      writeSnapshot({
        flavor,
        meta,
        entries: await entriesOf(fixed.bytes),
        unsealKey,
        nonce,
        modifiedAtMs: Date.parse(fixed.takenAt),
      }),
    );
    expect(gunzipSync(written).equals(gunzipSync(fixed.bytes))).toBe(true);
    // the data in Vault's archives is deflated, and two deflaters need not do it alike
    if (flavor !== 'vault-1.21') expect(written.equals(fixed.bytes)).toBe(true);
    else expect(written.subarray(0, 10).equals(fixed.bytes.subarray(0, 10))).toBe(true);
  });
});

describe('writeSnapshot', () => {
  it.each(flavors)('round-trips any entries in the %s format', async flavor => {
    await fc.assert(
      fc.property(
        fc.array(
          fc.record({
            key: fc.string({ unit: 'grapheme', minLength: 1 }),
            value: fc.uint8Array({ maxLength: 70_000 }),
          }),
          { maxLength: 12 },
        ),
        async entries => {
          const written = await bytesOf(writeSnapshot({ ...plain, flavor, entries }));
          const verdict = await verifySnapshot(written, { unsealKey });
          expect(verdict).toMatchObject({ ok: true, sealedSums: 'opened', usualOrder: true });
          expect(verdict.meta).toMatchObject(plain.meta);
          expect(await entriesOf(written)).toEqual(entries);
        },
      ),
      { numRuns: 40 },
    );
  });

  it('encrypts SHA256SUMS.sealed with a fresh nonce each time', async () => {
    const one = await bytesOf(writeSnapshot(plain));
    const two = await bytesOf(writeSnapshot(plain));
    expect(one.equals(two)).toBe(false);
    expect((await verifySnapshot(two, { unsealKey: new Uint8Array(32) })).ok).toBe(false);
  });

  it('rejects a bad unseal key, a bad nonce and a one-shot iterator', () => {
    expect(() => writeSnapshot({ ...plain, unsealKey: new Uint8Array(33) })).toThrow(
      /^unsealKey: not an AES key/,
    );
    expect(() => writeSnapshot({ ...plain, nonce: new Uint8Array(11) })).toThrow('nonce: not 12 bytes');
    function* once(): Generator<SnapshotEntry> {}
    expect(() => writeSnapshot({ ...plain, entries: once() })).toThrow(
      'entries: can be iterated only once; pass an array',
    );
  });

  it('throws if "entries" yields different data on its second iteration', async () => {
    let walks = 0;
    const entries = {
      *[Symbol.iterator]() {
        yield { key: 'a', value: new Uint8Array(walks++) };
      },
    };
    await expect(bytesOf(writeSnapshot({ ...plain, entries }))).rejects.toThrow(
      'entries: changed between the two iterations; pass an array',
    );
  });

  it.each(flavors)('stops iterating when the reader cancels (%s)', async flavor => {
    // Random bytes do not compress, so the archive has output long before its last entry.
    const value = randomBytes(100_000);
    const passes: { given: number; closed: boolean }[] = [];
    const entries = {
      *[Symbol.iterator]() {
        const pass = { given: 0, closed: false };
        passes.push(pass);
        try {
          for (; pass.given < 200; pass.given++) yield { key: `k${pass.given}`, value };
        } finally {
          pass.closed = true;
        }
      },
    };
    const reader = writeSnapshot({ ...plain, flavor, entries }).getReader();
    // The first pass only adds up the sizes.
    while (passes.length < 2) expect((await reader.read()).done).toBe(false);
    await reader.cancel();
    expect(passes[1]?.closed).toBe(true);
    expect(passes[1]?.given).toBeLessThan(20);
  });
});

describe('snapshotEntries', () => {
  it('yields only the keys under a prefix', async () => {
    const { bytes } = fixture('vault-1.21');
    const some = await entriesOf(bytes, 'core/hsm/');
    expect(some.map(({ key }) => key)).toEqual(['core/hsm/barrier-unseal-keys']);
    const all = await entriesOf(bytes);
    expect(all.find(({ key }) => key === 'core/hsm/barrier-unseal-keys')).toEqual(some[0]);
  });

  it('returns the verification result of the archive when the iteration is done', async () => {
    const walk = snapshotEntries(fixture('openbao-2.6').bytes, { prefix: 'none' });
    expect(await walk.next()).toMatchObject({ done: true, value: { ok: true } });
  });

  it('throws at the end of a truncated archive', async () => {
    const { bytes } = fixture('openbao-2.7');
    const walk = entriesOf(bytes.subarray(0, 60_000));
    await expect(walk).rejects.toMatchObject({
      name: 'SnapshotInvalidError',
      code: 'SNAPSHOT_INVALID',
      message:
        'snapshot: the archive ends too early, at byte 60000 in its gzip-data, inside "state.bin"; take the snapshot again',
      verdict: { ok: false },
    });
  });

  it('rejects a value larger than maxValueBytes', async () => {
    const written = await bytesOf(
      writeSnapshot({ ...plain, entries: [{ key: 'a', value: new Uint8Array(2000) }] }),
    );
    const walk = snapshotEntries(written, { maxValueBytes: 1999 }).next();
    await expect(walk).rejects.toMatchObject({
      message: 'snapshot: state.bin at byte 8: a value exceeds the limit of 1999 bytes',
    });
  });
});
