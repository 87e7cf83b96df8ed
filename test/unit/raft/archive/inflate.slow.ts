import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { InflateError, inflateRaw } from '../../../../src/raft/archive/inflate.ts';
import { inPieces, randomNumbers } from './archives.ts';

const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 300);

/** Unpacks in pieces of `length`; what follows the data is in `rest`. */
function unpack(data: Uint8Array, length: number): { bytes: Buffer; done: boolean; rest: number } {
  const parts: Uint8Array[] = [];
  const inflate = inflateRaw(part => parts.push(part.slice()));
  let used = 0;
  for (const piece of inPieces(data, length)) {
    used += inflate.push(piece);
    if (inflate.done) break;
  }
  return { bytes: Buffer.concat(parts), done: inflate.done, rest: data.length - used };
}

const strategies = [
  constants.Z_DEFAULT_STRATEGY,
  constants.Z_FILTERED,
  constants.Z_HUFFMAN_ONLY,
  constants.Z_RLE,
  constants.Z_FIXED,
];

/**
 * Records of a repeated key and a random value, as in a snapshot. The keys make zlib compress them, and nearly all
 * literals get codes of eight bits.
 */
function encryptedRecords(seed: number, count: number, valueBytes: number): Buffer {
  const next = randomNumbers(seed);
  const key = Buffer.from('logical/'.repeat(25));
  const value = (): Uint8Array => Uint8Array.from({ length: valueBytes + next(8) }, () => next(256));
  return Buffer.concat(Array.from({ length: count }, () => [key, value()]).flat());
}

/** Bytes of many kinds: noise, runs, words, few symbols, encrypted records, and mixtures of them. */
const contents = fc
  .array(
    fc.oneof(
      fc.uint8Array({ maxLength: 2000 }),
      fc.nat().map(seed => encryptedRecords(seed, 3, 5000)),
      fc.tuple(fc.nat(255), fc.nat(3000)).map(([byte, length]) => new Uint8Array(length).fill(byte)),
      fc.tuple(fc.string({ minLength: 1, maxLength: 40 }), fc.nat(200)).map(([word, times]) => {
        return new TextEncoder().encode(word.repeat(times));
      }),
      fc.array(fc.constantFrom(1, 2, 3, 250), { maxLength: 2000 }).map(list => Uint8Array.from(list)),
    ),
    { maxLength: 12 },
  )
  .map(parts => Buffer.concat(parts));

describe('inflateRaw', () => {
  it('inflates zlib output of any level and strategy, however the input is chunked', async () => {
    await fc.assert(
      fc.property(
        contents,
        fc.integer({ min: 0, max: 9 }),
        fc.constantFrom(...strategies),
        fc.integer({ min: 1, max: 9 }),
        fc.constantFrom(1, 2, 3, 5, 11, 64, 1000, 1 << 20),
        (bytes, level, strategy, memLevel, length) => {
          const data = deflateRawSync(bytes, { level, strategy, memLevel });
          const unpacked = unpack(Buffer.concat([data, Buffer.from('what follows')]), length);
          expect(unpacked.done).toBe(true);
          expect(unpacked.bytes.equals(bytes)).toBe(true);
          expect(unpacked.rest).toBe(12);
        },
      ),
      { numRuns: trials },
    );
  });

  it('inflates megabytes with matches across the entire window', { timeout: 240_000 }, () => {
    const next = randomNumbers(7);
    const words = Array.from({ length: 2000 }, () =>
      Buffer.from(
        next(2 ** 32)
          .toString(36)
          .repeat(1 + next(9)),
      ),
    );
    const bytes = Buffer.concat(Array.from({ length: 200_000 }, () => words[next(2000)] as Buffer));
    for (const level of [0, 1, 6, 9]) {
      const data = deflateRawSync(bytes, { level });
      for (const length of [4096, 65_536, data.length]) {
        expect(unpack(data, length).bytes.equals(bytes)).toBe(true);
      }
    }
  });

  it.each([16, 700, 1 << 20])('inflates encrypted records in chunks of %i bytes', length => {
    const bytes = encryptedRecords(length, 50, 8000);
    const unpacked = unpack(Buffer.concat([deflateRawSync(bytes), Buffer.from('what follows')]), length);
    expect([unpacked.bytes.equals(bytes), unpacked.done, unpacked.rest]).toEqual([true, true, 12]);
  });

  it('inflates a run of eight-bit codes that is longer than the window, up to an end code of eight bits', () => {
    const literals = Array.from({ length: 200_000 }, (_, at) => at % 255);
    const data = Buffer.concat([eightBitBlock(literals), Buffer.alloc(20)]);
    const { bytes, rest } = unpack(data, data.length);
    expect([bytes.length, bytes.equals(inflateRawSync(data)), rest]).toEqual([literals.length, true, 20]);
  });

  it('shares no tables between two streams that are inflated in turns', () => {
    const streams = [1, 2].map(seed => {
      const bytes = encryptedRecords(seed, 20, 3000);
      const parts: Uint8Array[] = [];
      return {
        bytes,
        parts,
        data: deflateRawSync(bytes),
        inflate: inflateRaw(part => parts.push(part.slice())),
      };
    });
    for (let at = 0; at < 70_000; at += 20)
      for (const { data, inflate } of streams) inflate.push(data.subarray(at, at + 20));
    for (const { bytes, parts } of streams) expect(Buffer.concat(parts).equals(bytes)).toBe(true);
  });

  it('accepts and rejects the same corrupted streams as zlib', async () => {
    await fc.assert(
      fc.property(contents, fc.integer({ min: 0, max: 9 }), fc.nat(), fc.nat(), (bytes, level, one, two) => {
        const data = deflateRawSync(bytes, { level });
        for (const bit of [one, two]) {
          const at = bit % (data.length * 8);
          data[at >> 3] = (data[at >> 3] as number) ^ (1 << (at & 7));
        }
        const ours = outcome(() => inflateByOurs(data));
        fc.pre(ours !== strictness);
        expect(ours).toBe(outcome(() => inflateByZlib(data)));
      }),
      { numRuns: trials * 3 },
    );
  });

  it.each([
    ['invalid block type', [0x07]],
    ['the length of a stored block does not match its complement', [0x01, 0x01, 0x00, 0x00, 0x00]],
    ['padding bits that are not zero', [0x09, 0x00, 0x00, 0xff, 0xff]],
    ['too many codes in a block header', [0xfd, 0xff, 0xff]],
    ['a match reaches back before the beginning', [0x03, 0x02, 0x00]],
    ['invalid code lengths', [0x05, 0x00, 0x00, 0x00]],
  ])('throws InflateError "%s" for a malformed stream', (message, bytes) => {
    const inflate = inflateRaw(() => {});
    const push = (): number => inflate.push(Uint8Array.from([...bytes, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]));
    expect(push).toThrow(new InflateError(message));
  });
});

/** A last block in which the literals 0 to 254 and the end code all have eight bits. zlib would store such data. */
function eightBitBlock(literals: readonly number[]): Uint8Array {
  const bits = [
    '1 01 00000 00000 1000', // It is dynamic, with 257 literal codes, 1 distance code and 5 code length codes.
    '000 000 000 100 100', // The code lengths 0 and 8 have one bit each.
    `${'1'.repeat(255)} 0 1 0`,
    ...[...literals, 255].map(code => code.toString(2).padStart(8, '0')),
  ]
    .join('')
    .replaceAll(' ', '');
  const block = new Uint8Array(Math.ceil(bits.length / 8));
  for (let at = 0; at < bits.length; at++) (block[at >> 3] as number) |= Number(bits[at]) << (at & 7);
  return block;
}

/** The one point in which ours is stricter: bits that pad a stored block. */
const strictness = 'padding bits that are not zero';

function inflateByOurs(data: Uint8Array): string {
  const { bytes, done } = unpack(data, 700);
  if (!done) throw new Error('truncated');
  return bytes.toString('base64');
}

function inflateByZlib(data: Uint8Array): string {
  return inflateRawSync(data).toString('base64');
}

function outcome(run: () => string): string {
  try {
    return run();
  } catch (error) {
    return (error as Error).message === strictness ? strictness : 'rejected';
  }
}
