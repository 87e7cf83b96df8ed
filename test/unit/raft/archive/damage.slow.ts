import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import {
  type SnapshotProblem,
  type SnapshotVerdict,
  snapshotVerifier,
  verifySnapshot,
} from '../../../../src/raft/archive/index.ts';
import {
  archiveOf,
  filesOf,
  fixture,
  fixtures,
  inPieces,
  randomNumbers,
  type TarFile,
  tarHeaderOf,
  tarOf,
} from './archives.ts';

const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 500);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 7);
const openbao = fixture('openbao-2.7');
const files = filesOf(openbao.bytes);
const [meta, state, sums, sealed] = files as [TarFile, TarFile, TarFile, TarFile];

function verify(bytes: Uint8Array): Promise<SnapshotVerdict> {
  const verifier = snapshotVerifier({ hasher: () => createHash('sha256') });
  verifier.write(bytes);
  return verifier.finish();
}

async function problemsOf(archive: Uint8Array): Promise<readonly SnapshotProblem[]> {
  return (await verify(archive)).problems;
}

describe.each(fixtures)('an archive of $server', ({ bytes }) => {
  it('is rejected when truncated at any multiple of 97 bytes, with the offset', async () => {
    for (let length = 1; length < bytes.length; length += 97) {
      const verdict = await verify(bytes.subarray(0, length));
      expect(verdict.ok).toBe(false);
      expect(verdict.problems[0]).toMatchObject({ code: 'truncated', archiveOffset: length });
      expect(verdict.sha256).toBe(createHash('sha256').update(bytes.subarray(0, length)).digest('hex'));
    }
  });

  it('is rejected when truncated at every 4 KiB and at every byte of the gzip header and trailer', async () => {
    const cuts = new Set<number>();
    for (let length = 4096; length < bytes.length; length += 4096) cuts.add(length);
    for (let at = 1; at <= 40; at++) cuts.add(at).add(bytes.length - at);
    const within = new Map<number, unknown>();
    for (const length of cuts) {
      const [problem] = (await verify(bytes.subarray(0, length))).problems;
      expect(problem?.code).toBe('truncated');
      within.set(length, problem?.code === 'truncated' && problem.within);
    }
    for (let length = 1; length < 10; length++) expect(within.get(length)).toBe('gzip-header');
    expect(within.get(11)).toBe('gzip-data');
    for (let at = 1; at <= 8; at++) expect(within.get(bytes.length - at)).toBe('gzip-trailer');
    expect(within.get(bytes.length - 9)).toBe('gzip-data');
  });

  it('is rejected when its tar is truncated at any boundary inside an intact gzip stream', async () => {
    const tar = gunzipSync(bytes);
    const edges = [0];
    for (const file of filesOf(bytes)) {
      const start = (edges.at(-1) as number) + 512;
      edges.push(start, start + file.data.length, start + Math.ceil(file.data.length / 512) * 512);
    }
    edges.push((edges.at(-1) as number) + 512);
    const where = new Set<string>();
    for (const edge of edges) {
      for (const length of [edge - 1, edge, edge + 1]) {
        if (length < 0 || length >= tar.length) continue;
        const verdict = await verify(gzipSync(tar.subarray(0, length), { level: 1 }));
        const [problem] = verdict.problems;
        expect(problem).toMatchObject({ code: 'truncated', unpackedOffset: length });
        if (problem?.code === 'truncated') where.add(problem.within);
      }
    }
    expect([...where].sort()).toEqual(['tar-end', 'tar-header', 'tar-member', 'tar-padding']);
  });

  it(`is rejected for each of ${trials} random bit flips, unless it unpacks to the same tar`, {
    timeout: 600_000,
  }, async () => {
    const next = randomNumbers(seed);
    const original = gunzipSync(bytes);
    const damaged = bytes.slice();
    const accepted: number[] = [];
    for (let trial = 0; trial < trials; trial++) {
      const bit = next(bytes.length * 8);
      damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
      if ((await verify(damaged)).ok && !gunzipSync(damaged).equals(original)) accepted.push(bit);
      damaged[bit >> 3] = bytes[bit >> 3] as number;
    }
    expect(accepted, `seed ${seed}`).toEqual([]);
  });

  it(`is rejected for ${trials >> 2} random overwritten, deleted or duplicated ranges`, {
    timeout: 600_000,
  }, async () => {
    const next = randomNumbers(seed + 1);
    const accepted: string[] = [];
    for (let trial = 0; trial < trials >> 2; trial++) {
      const at = next(bytes.length - 1);
      const length = 1 + next(Math.min(5000, bytes.length - at));
      const kind = (['garbage', 'hole', 'repeat'] as const)[next(3)] as string;
      const [before, part, after] = [
        bytes.subarray(0, at),
        bytes.subarray(at, at + length),
        bytes.subarray(at + length),
      ];
      const middle =
        kind === 'garbage'
          ? part.map(() => next(256))
          : kind === 'hole'
            ? new Uint8Array(0)
            : Buffer.concat([part, part]);
      const damaged = Buffer.concat([before, middle, after]);
      if ((await verify(damaged)).ok && !damaged.equals(bytes)) accepted.push(`${kind} ${at}+${length}`);
    }
    expect(accepted, `seed ${seed}`).toEqual([]);
  });

  it('is rejected with trailing bytes', async () => {
    for (const extra of [[0], [0x1f], [10], [0x1f, 0x8c], [0, 0, 0, 0]]) {
      const [problem] = await problemsOf(Buffer.concat([bytes, Uint8Array.from(extra)]));
      expect(problem).toMatchObject({ code: 'trailing-bytes', after: 'gzip', archiveOffset: bytes.length });
    }
  });

  it('is rejected with a second gzip stream appended, however the input is chunked', async () => {
    const two = Buffer.concat([bytes, bytes]);
    for (const length of [1, 1000, two.length]) {
      const { problems } = await verifySnapshot(inPieces(two, length));
      expect(problems).toMatchObject([{ code: 'gzip-concatenated', archiveOffset: bytes.length }]);
    }
  });

  it('is rejected with an empty gzip stream before or after it', async () => {
    const nothing = gzipSync(Buffer.alloc(0));
    expect((await verify(Buffer.concat([bytes, nothing]))).ok).toBe(false);
    expect((await verify(Buffer.concat([nothing, bytes]))).ok).toBe(false);
  });
});

it('single-bit flips throughout an OpenBao archive are rejected', { timeout: 120_000 }, async () => {
  const { bytes } = fixture('openbao-2.6');
  const damaged = bytes.slice();
  const step = trials >= 10_000 ? 1 : 37;
  let accepted = 0;
  for (let bit = 0; bit < bytes.length * 8; bit += step) {
    damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
    if ((await verify(damaged)).ok) accepted++;
    damaged[bit >> 3] = bytes[bit >> 3] as number;
  }
  expect(accepted).toBe(0);
});

describe('input that is not a snapshot', () => {
  const cases: readonly (readonly [string, Uint8Array, object])[] = [
    ['an empty file', new Uint8Array(0), { code: 'empty' }],
    ['JSON', Buffer.from('{"errors":[]}'), { code: 'not-gzip', looksLike: 'json' }],
    ['an HTML page', Buffer.from('<!doctype html>'), { code: 'not-gzip', looksLike: 'html' }],
    ['an uncompressed tar', tarOf(files), { code: 'not-gzip', looksLike: 'tar' }],
    ['some text', Buffer.from('hello'), { code: 'not-gzip', looksLike: 'unknown' }],
    ['gzip of text', gzipSync(Buffer.alloc(2000, 'words ')), { code: 'not-tar' }],
    ['gzip of zeros', gzipSync(Buffer.alloc(2000)), { code: 'not-tar' }],
    ['gzip of an empty file', gzipSync(Buffer.alloc(0)), { code: 'truncated', within: 'tar-end' }],
  ];
  it.each(cases)('is rejected: %s', async (_, bytes, problem) => {
    expect((await problemsOf(bytes))[0]).toMatchObject(problem);
  });
});

describe('a gzip stream with invalid metadata', () => {
  it('is rejected for a wrong CRC', async () => {
    const wrong = openbao.bytes.slice();
    wrong[wrong.length - 5] = (wrong[wrong.length - 5] as number) ^ 1;
    expect(await problemsOf(wrong)).toMatchObject([{ code: 'gzip-crc' }]);
  });

  it('is rejected for a wrong length', async () => {
    const wrong = openbao.bytes.slice();
    wrong[wrong.length - 1] = (wrong[wrong.length - 1] as number) ^ 1;
    expect(await problemsOf(wrong)).toMatchObject([{ code: 'gzip-length' }]);
  });

  it.each([
    [2, 9, 'unknown compression method 9'],
    [3, 0x20, 'unexpected flags'],
    [3, 1, 'unexpected flags'],
    [5, 0x10, 'the time has one flipped bit; servers write 0'],
    [8, 1, 'unknown compression hint'],
    [8, 2, 'it has a compression hint, but the data is not compressed'],
    [9, 0x7f, 'unknown operating system'],
  ])('is rejected when header byte %i is %i, with the detail "%s"', async (at, value, detail) => {
    const wrong = openbao.bytes.slice();
    wrong[at] = value;
    expect(await problemsOf(wrong)).toMatchObject([{ code: 'gzip-header', detail }]);
  });

  it('is rejected for an unterminated file name', async () => {
    const wrong = new Uint8Array(10_000).fill(0x41);
    wrong.set([0x1f, 0x8b, 8, 8, 0, 0, 0, 0, 0, 255]);
    for (const length of [1, 100, 10_000]) {
      const { problems } = await verifySnapshot(inPieces(wrong, length));
      expect(problems).toMatchObject([{ code: 'gzip-header', detail: 'it is too long' }]);
    }
  });
});

describe('an archive with invalid tar members', () => {
  it.each(files)('is rejected without $name', async ({ name }) => {
    const problems = await problemsOf(archiveOf(files.filter(file => file.name !== name)));
    expect(problems).toContainEqual(expect.objectContaining({ code: 'member-missing', member: name }));
  });

  it.each(files)('is rejected with $name twice', async file => {
    const [problem] = await problemsOf(archiveOf([...files, file]));
    expect(problem).toMatchObject({ code: 'member-duplicated', member: file.name });
  });

  it.each(['extra', './meta.json', '../state.bin', 'META.JSON', 'state.bin ', 'SHA256SUMS.sealed.1'])(
    'is rejected with an extra member named %j',
    async name => {
      const [problem] = await problemsOf(archiveOf([{ name, data: Buffer.from('x') }, ...files]));
      expect(problem).toMatchObject({ code: 'member-unexpected', member: name });
    },
  );

  it.each(['1', '2', '5', '3'])('is rejected for a member of the non-file tar type %s', async type => {
    const [problem] = await problemsOf(archiveOf([{ ...meta, type }, state, sums, sealed]));
    expect(problem).toMatchObject({ code: 'member-type', member: 'meta.json', type });
  });

  it('is rejected with bytes after the end of the tar', async () => {
    const [problem] = await problemsOf(
      archiveOf(files, Buffer.concat([Buffer.alloc(1024), Buffer.from('x')])),
    );
    expect(problem).toMatchObject({ code: 'trailing-bytes', after: 'tar' });
  });

  it('is rejected with 4 MiB of zeros after the end of the tar', async () => {
    const [problem] = await problemsOf(archiveOf(files, Buffer.alloc(4 << 20)));
    expect(problem).toMatchObject({ code: 'trailing-bytes', after: 'tar' });
  });

  it('is rejected for a header that does not match its checksum', async () => {
    const problems = await problemsOf(
      archiveOf([meta, { ...state, checksum: '000000\u0000 ' }, sums, sealed]),
    );
    expect(problems).toMatchObject([{ code: 'tar-checksum', unpackedOffset: 1024 }]);
  });

  it.each([
    '-0000000001\u0000',
    'garbage    \u0000',
    '\u0080\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff',
  ])('is rejected for a size that is not a number (case %#)', async size => {
    const problems = await problemsOf(archiveOf([{ ...meta, size }, state, sums, sealed]));
    expect(problems).toMatchObject([{ code: 'tar-header', detail: 'its size is not a number' }]);
  });

  it.each([
    ['x', Buffer.from('99 size=1\n'), 'its extended attributes cannot be read'],
    ['x', Buffer.from('10 size=x\n'), 'its extended attributes cannot be read'],
    ['x', Buffer.alloc(9000), 'its extended attributes are too long'],
    ['L', Buffer.from('x'), 'it declares a long name, which no snapshot file has'],
  ])('is rejected for an invalid extended header of tar type %s (case %#)', async (type, data, detail) => {
    const problems = await problemsOf(archiveOf([{ name: 'attributes', data, type }, ...files]));
    expect(problems).toMatchObject([{ code: 'tar-header', detail }]);
  });

  it('is reported with fewer than 32 problems even if it has 500 extra members', async () => {
    const many = Array.from({ length: 500 }, (_, at) => ({ name: `extra-${at}`, data: new Uint8Array(0) }));
    expect((await problemsOf(archiveOf([...many, ...files]))).length).toBeLessThan(32);
  });
});

describe('an archive with invalid checksums', () => {
  const withSums = (text: string): Uint8Array =>
    archiveOf([meta, state, { ...sums, data: Buffer.from(text) }, sealed]);
  const right = Buffer.from(sums.data).toString();

  it('is rejected when state.bin was modified', async () => {
    const data = state.data.slice();
    data[1000] = (data[1000] as number) ^ 1;
    const verdict = await verify(archiveOf([meta, { ...state, data }, sums, sealed]));
    expect(verdict.problems).toMatchObject([
      {
        code: 'sum-mismatch',
        member: 'state.bin',
        expected: createHash('sha256').update(state.data).digest('hex'),
        actual: createHash('sha256').update(data).digest('hex'),
      },
    ]);
  });

  it('is rejected when meta.json was modified', async () => {
    const data = Buffer.from(Buffer.from(meta.data).toString().replace('"Term":3', '"Term":4'));
    expect(await problemsOf(archiveOf([{ ...meta, data }, state, sums, sealed]))).toMatchObject([
      { code: 'sum-mismatch', member: 'meta.json' },
    ]);
  });

  it('is rejected if state.bin and SHA256SUMS were both forged, but only when unsealKey is given', async () => {
    const data = state.data.slice();
    data[1000] = (data[1000] as number) ^ 1;
    const text = right.replace(/[0-9a-f]{64}(?= {2}state)/, createHash('sha256').update(data).digest('hex'));
    const forged = archiveOf([meta, { ...state, data }, { ...sums, data: Buffer.from(text) }, sealed]);
    expect((await verify(forged)).ok).toBe(true);
    const verdict = await verifySnapshot(forged, { unsealKey: openbao.unsealKey });
    expect(verdict.problems).toMatchObject([{ code: 'sealed-sums-mismatch' }]);
  });

  it.each([
    ['a line too many', `${right}${'0'.repeat(64)}  other\n`, { code: 'sums-line', line: 3 }],
    ['a line twice', `${right}${right.split('\n')[0]}\n`, { code: 'sums-line', line: 3 }],
    ['no last line end', right.slice(0, -1), { code: 'sums-line', line: 2 }],
    ['one space', right.replace('  ', ' '), { code: 'sums-line', line: 1 }],
    [
      'upper-case digits',
      right.toUpperCase().replace('META.JSON', 'meta.json'),
      { code: 'sums-line', line: 1 },
    ],
    ['a short sum', right.slice(1), { code: 'sums-line', line: 1 }],
    ['an empty line', `\n${right}`, { code: 'sums-line', line: 1 }],
    ['only one line', `${right.split('\n')[0]}\n`, { code: 'sums-missing' }],
    ['nothing', '', { code: 'sums-missing' }],
  ])('is rejected with %s in SHA256SUMS', async (_, text, problem) => {
    expect((await problemsOf(withSums(text)))[0]).toMatchObject(problem);
  });
});

describe('SHA256SUMS.sealed', () => {
  const withSealed = (data: Uint8Array): Uint8Array => archiveOf([meta, state, sums, { ...sealed, data }]);
  const { unsealKey } = openbao;

  it('is rejected when empty, with and without the unseal key', async () => {
    for (const options of [{}, { unsealKey }]) {
      const { problems } = await verifySnapshot(withSealed(new Uint8Array(0)), options);
      expect(problems).toMatchObject([{ code: 'sealed-sums-empty' }]);
    }
  });

  it('is rejected for a bit flip in any byte of the ciphertext if unsealKey is given', async () => {
    const data = sealed.data.slice();
    for (let at = 3; at < data.length - 2; at++) {
      data[at] = (data[at] as number) ^ (1 << (at & 7));
      expect(await verifySnapshot(withSealed(data), { unsealKey })).toMatchObject({
        ok: false,
        problems: [{ code: 'sealed-sums-refused' }],
        sealedSums: 'refused',
      });
      data[at] = sealed.data[at] as number;
    }
  });

  it.each([
    ['garbage', Buffer.from('garbage')],
    ['a protobuf message without the ciphertext field', Uint8Array.of(0x2a, 0)],
    ['a protobuf field longer than its message', Uint8Array.of(0x0a, 0xff, 1)],
    ['too few bytes', Uint8Array.of(0x0a, 2, 1, 2)],
    ['an endless varint', new Uint8Array(40).fill(0xff)],
  ])('is rejected as malformed if it contains %s and unsealKey is given', async (_, data) => {
    const { problems } = await verifySnapshot(withSealed(data), { unsealKey });
    expect(problems).toMatchObject([{ code: 'sealed-sums-malformed' }]);
  });

  it('is reported as KMS-encrypted when auto-unseal wrote it', async () => {
    // field 5 (key info) with a key id, as auto-unseal writes it
    const data = Buffer.concat([sealed.data.subarray(0, -2), Uint8Array.of(0x2a, 4, 0x1a, 2, 0x6b, 0x31)]);
    const { problems } = await verifySnapshot(withSealed(data), { unsealKey: new Uint8Array(32) });
    expect(problems[0]?.message).toBe(
      'SHA256SUMS.sealed: encrypted by a KMS (auto-unseal); only a server with that seal, or openSnapshot, can decrypt it',
    );
  });
});

describe('meta.json', () => {
  const text = Buffer.from(meta.data).toString();
  /** An archive whose checksums match the changed meta.json. */
  function withMeta(changed: string): Uint8Array {
    const sum = createHash('sha256').update(changed).digest('hex');
    const lines = Buffer.from(sums.data)
      .toString()
      .replace(/[0-9a-f]{64}(?= {2}meta)/, sum);
    return archiveOf([
      { ...meta, data: Buffer.from(changed) },
      state,
      { ...sums, data: Buffer.from(lines) },
      sealed,
    ]);
  }

  it('is accepted with unknown fields and trailing spaces', async () => {
    expect(await problemsOf(withMeta(text.replace('{', '{"New":[1],')))).toEqual([]);
    expect(await problemsOf(withMeta(`${text}${' '.repeat(500)}`))).toEqual([]);
  });

  it.each([
    ['truncated JSON', text.slice(0, -3), 'not JSON'],
    ['an array in place of an object', '[]\n', 'it is not an object'],
    [
      'a newer version',
      text.replace('"Version":1', '"Version":2'),
      'Version 2 is not supported; the newest supported version is 1',
    ],
    ['no index', text.replace('"Index"', '"index"'), 'Index is not a whole number'],
    ['a negative term', text.replace('"Term":3', '"Term":-3'), 'Term is not a whole number'],
    [
      'an index past 2^53',
      text.replace(/"Index":\d+/, '"Index":9223372036854775807'),
      'Index is not a whole number',
    ],
    [
      'a Configuration that is not an object',
      text.replace(/"Configuration":\{.*?\]\}/, '"Configuration":7'),
      'Configuration is not an object',
    ],
    [
      'a server without an id',
      text.replace('"ID":"node1",', ''),
      'a server has no ID, no Address or an unknown Suffrage',
    ],
  ])('is rejected with %s', async (_, changed, detail) => {
    expect(await problemsOf(withMeta(changed))).toMatchObject([{ code: 'meta-invalid', detail }]);
  });

  it('is rejected when Size does not match state.bin', async () => {
    const size = state.data.length;
    const problems = await problemsOf(withMeta(text.replace(`"Size":${size}`, `"Size":${size + 1}`)));
    expect(problems).toMatchObject([{ code: 'size-mismatch', expected: size + 1, actual: size }]);
  });
});

describe('the size limits of verifySnapshot', () => {
  it.each(['meta.json', 'SHA256SUMS', 'SHA256SUMS.sealed'])(
    'reject an oversized %s without reading it',
    async name => {
      const large = files.map(file => (file.name === name ? { ...file, data: new Uint8Array(8193) } : file));
      const problems = await problemsOf(archiveOf(large));
      expect(problems[0]).toMatchObject({ code: 'member-too-large', member: name, bytes: 8193, limit: 8192 });
      const { problems: others } = await verifySnapshot(archiveOf(large), { maxSmallMemberBytes: 10_000 });
      expect(others.map(({ code }) => code)).not.toContain('member-too-large');
    },
  );

  it('are configurable with maxUnpackedBytes and maxArchiveBytes', async () => {
    const unpacked = await verifySnapshot(openbao.bytes, { maxUnpackedBytes: 20_000 });
    expect(unpacked.problems).toMatchObject([{ code: 'too-large', bound: 'unpacked', limit: 20_000 }]);
    const archive = await verifySnapshot(openbao.bytes, { maxArchiveBytes: openbao.bytes.length - 1 });
    expect(archive.problems).toMatchObject([{ code: 'too-large', bound: 'archive' }]);
    const exact = {
      maxArchiveBytes: openbao.bytes.length,
      maxUnpackedBytes: gunzipSync(openbao.bytes).length,
    };
    expect((await verifySnapshot(openbao.bytes, exact)).ok).toBe(true);
  });

  it('reject a 10 GB gzip bomb early, in constant memory', {
    timeout: 240_000,
  }, async () => {
    const bomb = zerosBomb(10_000);
    const before = process.memoryUsage.rss();
    const verdict = await verifySnapshot(bomb.pieces(), { hasher: () => createHash('sha256') });
    expect(verdict.problems).toMatchObject([{ code: 'too-large', bound: 'ratio' }]);
    expect(bomb.announcedBytes).toBeGreaterThan(10e9);
    expect(verdict.unpackedBytes).toBeLessThan(128 << 20);
    expect(process.memoryUsage.rss() - before).toBeLessThan(64 << 20);
  });
});

/**
 * The gzip of a tar with a state.bin of `megabytes` zeros, made of one deflate block that is repeated: packed
 * once, with all of its state flushed, so that it stands by itself.
 */
function zerosBomb(megabytes: number): { pieces(): Generator<Uint8Array>; announcedBytes: number } {
  const announcedBytes = megabytes * (1 << 20);
  const head = gzipSync(
    Buffer.concat([tarOf([meta], Buffer.alloc(0)), tarHeaderOf({ ...state, size: base256(announcedBytes) })]),
    { finishFlush: 2 },
  );
  const block = gzipSync(Buffer.alloc(1 << 20), { level: 9, finishFlush: 3 }).subarray(10);
  return {
    announcedBytes,
    *pieces() {
      yield head;
      for (let at = 0; at < megabytes; at++) yield block;
    },
  };
}

function base256(size: number): string {
  const field = Buffer.alloc(12);
  field[0] = 0x80;
  field.writeBigUInt64BE(BigInt(size), 4);
  return field.toString('latin1');
}
