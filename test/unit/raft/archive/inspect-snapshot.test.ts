import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { inspectSnapshot } from '../../../../src/raft/archive/index.ts';
import {
  archiveOf,
  filesOf,
  fixture,
  fixtures,
  type InspectOutput,
  inPieces,
  type TarFile,
} from './archives.ts';

function asVaultPrints(inspection: Awaited<ReturnType<typeof inspectSnapshot>>): InspectOutput {
  const { verdict, prefixes, total } = inspection;
  if (verdict.meta === undefined) throw new Error('no meta');
  const { id, size, index, term, version } = verdict.meta;
  return {
    Meta: { ID: id, Size: size, Index: index, Term: term, Version: version },
    StatsKV: prefixes.map(({ prefix, count, bytes }) => ({ Name: prefix, Count: count, Size: bytes })),
    TotalCountKV: total.count,
    TotalSizeKV: total.bytes,
  };
}

describe.each(fixtures)(
  'an archive of $server',
  ({ bytes, inspected, flavor, server, shares, threshold }) => {
    it('has the same statistics as `vault operator raft snapshot inspect` prints', async () => {
      expect(asVaultPrints(await inspectSnapshot(bytes))).toEqual(inspected.depth2);
    });

    it('has the same statistics as the CLI with a depth and a filter', async () => {
      const inspection = await inspectSnapshot(bytes, { depth: 3, filter: 'core/' });
      expect(asVaultPrints(inspection)).toEqual(inspected.depth3core);
    });

    it('reports its seal configuration, product and version', async () => {
      const inspection = await inspectSnapshot(bytes);
      expect(inspection.verdict.ok).toBe(true);
      expect(inspection.seal).toEqual({ type: 'shamir', secretShares: shares, secretThreshold: threshold });
      expect(inspection.product).toBe(flavor === 'vault-1.21' ? 'vault' : 'openbao');
      expect(inspection.versions).toEqual([/\d+\.\d+\.\d+/.exec(server)?.[0]]);
      expect(inspection.hasKeyring).toBe(true);
    });

    it('gives the same inspectSnapshot result however the input is chunked', async () => {
      const expected = await inspectSnapshot(bytes, { depth: 0 });
      expect(expected.prefixes).toHaveLength(expected.total.count);
      for (const length of [1, 3, 1000]) {
        expect(await inspectSnapshot(inPieces(bytes, length), { depth: 0 })).toEqual(expected);
      }
    });
  },
);

const files = filesOf(fixture('openbao-2.6').bytes);
const [meta, state, sums, sealed] = files as [TarFile, TarFile, TarFile, TarFile];

/** An archive that is valid except, possibly, for the content of state.bin. */
function withState(data: Uint8Array): Uint8Array {
  const text = Buffer.from(meta.data)
    .toString()
    .replace(/"Size":\d+/, `"Size":${data.length}`);
  const changed = Buffer.from(text);
  const line = (name: string, bytes: Uint8Array) =>
    `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
  const lines = Buffer.from(line('meta.json', changed) + line('state.bin', data));
  return archiveOf([{ ...meta, data: changed }, { ...state, data }, { ...sums, data: lines }, sealed]);
}

const record = (...bytes: number[]): Uint8Array => Uint8Array.from([bytes.length, ...bytes]);

describe('state.bin, as read by inspectSnapshot,', () => {
  it('may be empty', async () => {
    const inspection = await inspectSnapshot(withState(new Uint8Array(0)));
    expect(inspection).toMatchObject({ total: { count: 0, bytes: 0 }, prefixes: [], hasKeyring: false });
    expect(inspection.verdict.ok).toBe(true);
  });

  it('may have records without a value, and unknown fields', async () => {
    const data = Buffer.concat([record(0x0a, 1, 0x61), record(0x0a, 1, 0x62, 0x18, 1, 0x22, 2, 9, 9)]);
    const { prefixes, verdict } = await inspectSnapshot(withState(data));
    expect(verdict.ok).toBe(true);
    expect(prefixes).toEqual([
      { prefix: 'a', count: 1, bytes: 3 },
      { prefix: 'b', count: 1, bytes: 9 },
    ]);
  });

  it.each([
    ['ends inside a record', Buffer.from(state.data.subarray(0, -1)), 'it ends inside a record'],
    ['ends inside a length', Uint8Array.of(0x80), 'it ends inside a record'],
    ['has a record without a key', record(0x12, 1, 0x61), 'a record without a key'],
    ['has an empty record', record(), 'a record without a key'],
    ['has a field longer than its record', record(0x0a, 9, 0x61), 'a field longer than its record'],
    ['has a field without its length', record(0x0a), 'a record that ends inside a field'],
    ['is not a storage record', record(0x0d, 1, 2, 3, 4), 'not a storage record'],
    ['claims a record of 2^60 bytes', new Uint8Array(9).fill(0xff), 'invalid record length'],
    [
      'has a key of a megabyte',
      Uint8Array.of(0xff, 0xff, 0x7f, 0x0a, 0x80, 0x80, 0x40),
      'a key exceeds the maximum key length',
    ],
  ])('is rejected when it %s, although the checksums match', async (_, data, detail) => {
    const { verdict } = await inspectSnapshot(withState(data));
    expect(verdict.problems).toMatchObject([{ code: 'state-invalid', detail }]);
  });
});

it('inspectSnapshot lists at most maxPrefixes key prefixes, and counts the remaining keys under "others"', async () => {
  const expected = await inspectSnapshot(fixture('vault-1.21').bytes);
  const bounded = await inspectSnapshot(fixture('vault-1.21').bytes, { maxPrefixes: 3 });
  expect(bounded.prefixes).toHaveLength(3);
  expect(bounded.total).toEqual(expected.total);
  const listed = bounded.prefixes.reduce((sum, { count }) => sum + count, 0);
  expect(bounded.others.count).toBe(expected.total.count - listed);
});

it('inspectSnapshot returns partial results for a damaged archive', async () => {
  const tar = gunzipSync(fixture('vault-1.21').bytes);
  const { verdict, total } = await inspectSnapshot(gzipSync(tar.subarray(0, 40_000)));
  expect(verdict.ok).toBe(false);
  expect(verdict.meta?.index).toBe(fixture('vault-1.21').index);
  expect(total.count).toBeGreaterThan(10);
});

it('inspectSnapshot rejects a negative depth', async () => {
  await expect(inspectSnapshot([], { depth: -1 })).rejects.toThrow(
    'depth: must be a whole number, 0 or more',
  );
});
