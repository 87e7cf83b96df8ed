import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { isVaultError } from '../../../../src/core/index.ts';
import {
  type ByteSource,
  type SnapshotEntry,
  type SnapshotReadProgress,
  snapshotEntries,
  snapshotVerifier,
  verifySnapshot,
  writeSnapshot,
} from '../../../../src/raft/archive/index.ts';
import { archiveOf, filesOf, fixture, fixtures, inPieces, tarEnd, tarHeaderOf, tarOf } from './archives.ts';

const openbao = fixture('openbao-2.7');
const vault = fixture('vault-1.21');

function streamOf(pieces: Iterable<Uint8Array>): ReadableStream<Uint8Array> {
  const all = pieces[Symbol.iterator]();
  return new ReadableStream({
    pull(controller) {
      const { done, value } = all.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
  });
}

describe.each(fixtures)('an archive of $server', ({ bytes, index, term, sha256, unsealKey, flavor }) => {
  it('is valid, and reports its metadata', async () => {
    const verdict = await verifySnapshot(bytes);
    expect(verdict.ok).toBe(true);
    expect(verdict).toMatchObject({ problems: [], sha256, archiveBytes: bytes.length, usualOrder: true });
    expect(verdict.meta).toMatchObject({ version: 1, id: 'bolt-snapshot', index, term });
    expect(verdict.meta?.servers).toMatchObject([{ id: 'node1', suffrage: 'voter' }]);
    expect(verdict.unpackedBytes).toBe(gunzipSync(bytes).length);
    expect(verdict.compressed).toBe(flavor === 'vault-1.21');
    expect(verdict.sealedSums).toBe('unopened');
  });

  it('lists its four members with their sizes and checksums', async () => {
    const { members } = await verifySnapshot(bytes);
    const expected = filesOf(bytes).map(({ name, data }) => {
      return { name, bytes: data.length, sha256: createHash('sha256').update(data).digest('hex') };
    });
    expect(members).toEqual(expected);
  });

  it("has sealed checksums that the cluster's unseal key decrypts", async () => {
    const verdict = await verifySnapshot(bytes, { unsealKey });
    expect(verdict.ok).toBe(true);
    expect(verdict.sealedSums).toBe('opened');
  });

  it('is rejected with the unseal key of another cluster', async () => {
    const other = fixtures.find(one => one.flavor !== flavor);
    const verdict = await verifySnapshot(bytes, { unsealKey: other?.unsealKey });
    expect(verdict.ok).toBe(false);
    expect(verdict.problems).toMatchObject([{ code: 'sealed-sums-refused' }]);
    expect(verdict.sealedSums).toBe('refused');
  });

  it('gives the same verifySnapshot result however the input is chunked', async () => {
    const expectedVerdict = await verifySnapshot(bytes);
    for (const length of [1, 7, 511, 512, 513, 4096, 65_537]) {
      expect(await verifySnapshot(inPieces(bytes, length))).toEqual(expectedVerdict);
    }
  });

  it('is valid at any compression level', async () => {
    for (let level = 0; level <= 9; level++) {
      const again = gzipSync(gunzipSync(bytes), { level });
      expect(await verifySnapshot(again, { unsealKey })).toMatchObject({ ok: true, problems: [] });
    }
  });
});

describe('a valid archive that no server would write', () => {
  it('may have its tar members in any order, and is then reported with usualOrder: false', async () => {
    const verdict = await verifySnapshot(archiveOf(filesOf(openbao.bytes).reverse()), {
      unsealKey: openbao.unsealKey,
    });
    expect(verdict).toMatchObject({ ok: true, usualOrder: false, sealedSums: 'opened' });
  });

  it('may have the lines of SHA256SUMS in any order', async () => {
    const files = filesOf(openbao.bytes).map(file => {
      if (file.name !== 'SHA256SUMS') return file;
      const [first, second] = Buffer.from(file.data).toString().split('\n');
      return { ...file, data: Buffer.from(`${second}\n${first}\n`) };
    });
    const verdict = await verifySnapshot(archiveOf(files), { unsealKey: openbao.unsealKey });
    expect(verdict).toMatchObject({ ok: true, sealedSums: 'opened' });
  });

  it('may end with the zero padding that tar programs add', async () => {
    const archive = archiveOf(filesOf(openbao.bytes), Buffer.alloc(10_240));
    expect((await verifySnapshot(archive)).ok).toBe(true);
  });

  it('may have a gzip header with a name, a time and a comment', async () => {
    const zipped = Buffer.from(openbao.bytes);
    const header = Buffer.from(zipped.subarray(0, 10));
    header[3] = 8 | 16;
    header.writeUInt32LE(1_700_000_001, 4);
    const named = Buffer.concat([header, Buffer.from('raft.snap\0by hand\0'), zipped.subarray(10)]);
    for (const length of [1, 5, 100_000]) {
      expect((await verifySnapshot(inPieces(named, length))).ok).toBe(true);
    }
  });

  it('may have sizes in PAX attributes and in base 256', async () => {
    const [meta, state, sums, sealed] = filesOf(openbao.bytes);
    if (!meta || !state || !sums || !sealed) throw new Error('not four files');
    const attributes = Buffer.from(`19 size=${String(state.data.length).padStart(10, '0')}\n`);
    expect(attributes).toHaveLength(19 + 1 - 1);
    const base256 = Buffer.alloc(12);
    base256[0] = 0x80;
    base256.writeUInt32BE(meta.data.length, 8);
    const tar = Buffer.concat([
      tarOf([{ ...meta, size: base256.toString('latin1') }], Buffer.alloc(0)),
      tarOf([{ name: 'PaxHeaders.0/state.bin', type: 'x', data: attributes }], Buffer.alloc(0)),
      tarHeaderOf({ ...state, size: '00000000000\u0000' }),
      state.data,
      Buffer.alloc((512 - (state.data.length % 512)) % 512),
      tarOf([sums, sealed]),
    ]);
    expect(await verifySnapshot(gzipSync(tar))).toMatchObject({ ok: true, problems: [] });
  });
});

describe('verifySnapshot with different sources', () => {
  const sources: readonly (readonly [string, () => ByteSource])[] = [
    ['a Uint8Array', () => vault.bytes],
    ['a list', () => [...inPieces(vault.bytes, 1000)]],
    ['a generator', () => inPieces(vault.bytes, 1000)],
    ['a Web stream', () => streamOf(inPieces(vault.bytes, 1000))],
    [
      'the body of a response',
      () => new Response(Buffer.from(vault.bytes)).body as ReadableStream<Uint8Array>,
    ],
    ['a Node stream', () => Readable.from(inPieces(vault.bytes, 1000))],
  ];
  it.each(sources)('reads %s', async (_, source) => {
    expect(await verifySnapshot(source())).toMatchObject({ ok: true, sha256: vault.sha256 });
  });

  it('rethrows a source error unchanged', async () => {
    const cut = new Error('socket hang up');
    async function* broken(): AsyncGenerator<Uint8Array> {
      yield vault.bytes.subarray(0, 1000);
      throw cut;
    }
    await expect(verifySnapshot(broken())).rejects.toBe(cut);
  });

  it('closes a source that it stops reading', async () => {
    let closed = false;
    function* endless(): Generator<Uint8Array> {
      try {
        for (;;) yield new TextEncoder().encode('{"errors":["permission denied"]}');
      } finally {
        closed = true;
      }
    }
    const verdict = await verifySnapshot(endless());
    expect(verdict.problems).toMatchObject([{ code: 'not-gzip', looksLike: 'json' }]);
    expect(closed).toBe(true);
  });

  it.each([
    ['a string', 'snapshot'],
    ['undefined', undefined],
    ['a number', 7],
    ['an array of strings', ['a']],
    ['an array of numbers', [1, 2, 3]],
  ])('rejects %s as the source', async (_, source) => {
    await expect(verifySnapshot(source as never)).rejects.toSatisfy(error =>
      isVaultError(error, 'INVALID_INPUT'),
    );
  });

  it('rejects a locked stream', async () => {
    const stream = streamOf([vault.bytes]);
    stream.getReader();
    await expect(verifySnapshot(stream)).rejects.toThrow('source: the stream is being read by someone else');
  });
});

describe('aborting verifySnapshot', () => {
  it('rejects immediately while the source hangs, and cancels the source', async () => {
    const controller = new AbortController();
    let cancelled: unknown;
    const stream = new ReadableStream<Uint8Array>({
      start: own => own.enqueue(vault.bytes.slice(0, 1000)),
      cancel: reason => {
        cancelled = reason ?? 'cancelled';
      },
    });
    const verdict = verifySnapshot(stream, {
      signal: controller.signal,
      onProgress: () => queueMicrotask(() => controller.abort()),
    });
    await expect(verdict).rejects.toSatisfy(error => isVaultError(error, 'ABORTED'));
    expect(cancelled).toBe('cancelled');
  });

  it('rejects if the signal is already aborted', async () => {
    const read = verifySnapshot([vault.bytes], { signal: AbortSignal.abort() });
    await expect(read).rejects.toThrow('verifySnapshot: aborted by the caller');
  });

  it('rejects with ABORTED when a timer aborts the signal, even if the source is an endless synchronous iterator', async () => {
    const controller = new AbortController();
    function* zeros(): Generator<Uint8Array> {
      yield vault.bytes.subarray(0, 10);
      for (;;) yield storedBlock;
    }
    const stored = new Uint8Array(65_535 + 5);
    stored.set([0, 0xff, 0xff, 0, 0]);
    stored.set(tarHeaderOf({ name: 'state.bin', data: new Uint8Array(0), size: '77777777777\u0000' }), 5);
    const storedBlock = stored;
    setTimeout(() => controller.abort(), 20);
    const read = verifySnapshot(zeros(), { signal: controller.signal, hasher: () => createHash('sha256') });
    await expect(read).rejects.toSatisfy(error => isVaultError(error, 'ABORTED'));
  });
});

describe('verifySnapshot options', () => {
  it('onProgress is called for each chunk, and its last call reports the full archive size', async () => {
    const seen: SnapshotReadProgress[] = [];
    const verdict = await verifySnapshot(inPieces(openbao.bytes, 10_000), {
      onProgress: one => seen.push(one),
    });
    expect(seen).toHaveLength(Math.ceil(openbao.bytes.length / 10_000));
    expect(seen.at(-1)).toEqual({
      done: verdict.archiveBytes,
      archiveBytes: verdict.archiveBytes,
      unpackedBytes: verdict.unpackedBytes,
    });
  });

  it('a custom SHA-256 hasher gives the same result as the default hasher', async () => {
    const hasher = () => createHash('sha256');
    const other = await verifySnapshot(vault.bytes, { hasher, unsealKey: vault.unsealKey });
    expect(other).toEqual(await verifySnapshot(vault.bytes, { unsealKey: vault.unsealKey }));
  });

  it('expectedSha256 accepts only the matching archive', async () => {
    const expectedSha256 = openbao.sha256.toUpperCase();
    expect((await verifySnapshot(openbao.bytes, { expectedSha256 })).ok).toBe(true);
    const other = await verifySnapshot(vault.bytes, { expectedSha256 });
    expect(other.problems).toMatchObject([
      { code: 'archive-sum', expected: openbao.sha256, actual: vault.sha256 },
    ]);
  });

  it('a malformed unsealKey or expectedSha256 is rejected before reading', async () => {
    let pulled = false;
    function* source(): Generator<Uint8Array> {
      pulled = true;
      yield openbao.bytes;
    }
    const share = new Uint8Array(33);
    await expect(verifySnapshot(source(), { unsealKey: share })).rejects.toThrow(
      'unsealKey: not an AES key of 16, 24 or 32 bytes; combine the shares first',
    );
    await expect(verifySnapshot(source(), { expectedSha256: 'abc' })).rejects.toThrow(
      'expectedSha256: not 64 hex digits',
    );
    expect(pulled).toBe(false);
  });
});

describe('snapshotVerifier', () => {
  it('retains no reference to a written chunk', async () => {
    const verifier = snapshotVerifier();
    const reused = new Uint8Array(300);
    for (const piece of inPieces(vault.bytes, reused.length)) {
      reused.set(piece);
      verifier.write(reused.subarray(0, piece.length));
      reused.fill(0xff);
    }
    expect(await verifier.finish()).toMatchObject({ ok: true, sha256: vault.sha256 });
  });

  it('retains no reference to a Buffer chunk, whose slice() does not copy', async () => {
    const entries = Array.from({ length: 60 }, (_, at) => ({
      key: `logical/${at}`,
      value: new Uint8Array(1000).fill(at),
    }));
    const { index, term, unsealKey } = openbao;
    const meta = { index, term, configurationIndex: 1, servers: [] };
    const written = writeSnapshot({ flavor: 'openbao-2.7', meta, entries, unsealKey, modifiedAtMs: 0 });
    const bytes = Buffer.from(await new Response(written).arrayBuffer());
    async function* reusing(size: number): AsyncGenerator<Uint8Array> {
      const reused = Buffer.alloc(size);
      for (let at = 0; at < bytes.length; at += size) {
        yield reused.subarray(0, bytes.copy(reused, 0, at));
        reused.fill(0xff);
      }
    }
    // These sizes put chunk boundaries throughout the small files at the end of the archive.
    for (let size = bytes.length - 4000; size < bytes.length; size += 50) {
      expect((await verifySnapshot(reusing(size))).problems).toEqual([]);
    }
    const found: SnapshotEntry[] = [];
    for await (const entry of snapshotEntries(reusing(50_000))) found.push(entry);
    expect(found).toEqual(entries);
  });

  it('reports corrupt data in "problem" before finish() is called, and ignores further input', () => {
    const verifier = snapshotVerifier();
    verifier.write(openbao.bytes.subarray(0, 20_000));
    expect(verifier.problem).toBeUndefined();
    verifier.write(new Uint8Array(70_000).fill(1));
    expect(verifier.problem).toMatchObject({ code: 'gzip-data' });
    expect(verifier.stopped).toBe(true);
    const { archiveBytes } = verifier;
    verifier.write(new Uint8Array(1000));
    expect(verifier.archiveBytes).toBe(archiveBytes);
  });

  it('has an idempotent finish(), and rejects writes after it', async () => {
    const verifier = snapshotVerifier();
    verifier.write(openbao.bytes);
    expect(await verifier.finish()).toBe(await verifier.finish());
    expect(() => verifier.write(new Uint8Array(1))).toThrow('write: the verifier was finished already');
  });

  it('returns a verification result that survives structuredClone', async () => {
    const verdict = await verifySnapshot(openbao.bytes);
    expect(structuredClone(verdict)).toEqual(verdict);
  });

  it('reports an incomplete tar trailer as truncated', async () => {
    const verdict = await verifySnapshot(gzipSync(tarOf(filesOf(openbao.bytes), tarEnd.subarray(0, 512))));
    expect(verdict.problems).toMatchObject([{ code: 'truncated', within: 'tar-end' }]);
  });
});
