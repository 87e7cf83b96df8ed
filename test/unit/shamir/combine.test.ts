import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { combine, parseShare, split } from '../../../src/shamir/index.ts';
import { valueAt } from './textbook.ts';

// Computed by hand from the definition: secret "test", coefficients [11 22] [33 44] [00 01] [ff 00] (hex).
const byHand = ['4712728b01', 'de08779102', 'ed7f766e03', 'c8fa0217c8', '92246067ff'].map(parseShare);
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

const fives = split(
  Uint8Array.from({ length: 32 }, (_, at) => at),
  { shares: 5, threshold: 3 },
);
const changed = (share: Uint8Array, at: number, by: number): Uint8Array =>
  share.map((byte, index) => (index === (at < 0 ? share.length + at : at) ? byte ^ by : byte));

function errorOf(shares: readonly Uint8Array[], threshold: number): unknown {
  try {
    combine(shares, { threshold });
  } catch (error) {
    return error;
  }
  throw new Error('combine accepted the shares');
}

/** The first bytes of a share as hex, base64, a list of numbers and JSON, without whitespace. */
function encodingsOf(share: Uint8Array): readonly string[] {
  const start = Buffer.from(share.subarray(0, 6));
  const json = JSON.stringify(Uint8Array.from(start)).slice(1, -1);
  return [start.toString('hex'), start.toString('base64'), start.join(), json];
}

describe('combine', () => {
  it('combines shares computed by hand, in any order and with surplus ones', () => {
    expect(text(combine([byHand[4]!, byHand[0]!, byHand[3]!], { threshold: 3 }))).toBe('test');
    expect(text(combine(byHand, { threshold: 5 }))).toBe('test');
    expect(text(combine(byHand, { threshold: 3 }))).toBe('test');
  });

  it.each([undefined, {}, { threshold: undefined }])('throws without a threshold, given %j', options => {
    expect(() => combine(byHand.slice(0, 2), options as never)).toThrow('threshold: must be a whole number');
  });

  it('returns the same wrong secret as the server if the threshold is too low', () => {
    expect(combine(byHand.slice(0, 2), { threshold: 2 })).toEqual(Uint8Array.of(0x30, 0xed, 0x71, 0x74));
  });

  it('returns the same wrong secret as the reference implementation if one of exactly threshold shares is wrong', () => {
    const wrong = [changed(fives[0]!, 4, 0x20), fives[1]!, fives[2]!];
    expect(combine(wrong, { threshold: 3 })).toEqual(valueAt(wrong, 0));
  });

  it('rejects inconsistent surplus shares, whichever share and byte is wrong', () => {
    for (let index = 0; index < 5; index++) {
      for (const at of [0, 13, 31]) {
        const shares = fives.map((share, other) => (other === index ? changed(share, at, 1) : share));
        expect(() => combine(shares, { threshold: 3 })).toThrow(
          expect.objectContaining({ name: 'ShamirError', code: 'SHARES_INCONSISTENT' }),
        );
      }
    }
  });

  it('rejects shares that need a higher threshold than the given one', () => {
    expect(() => combine(fives, { threshold: 2 })).toThrow(
      'shares: the 5 given do not fit one secret with a threshold of 2; a share is wrong, or the threshold; diagnose tells which share',
    );
  });

  it.each<[string, unknown[], number | undefined, string, string, number[] | undefined]>([
    ['an empty list of shares', [], undefined, 'SHARES_INVALID', 'shares: 0 given, 2 needed', []],
    ['one share', [fives[0]], undefined, 'SHARES_INVALID', 'shares: 1 given, 2 needed', []],
    ['too few shares', fives.slice(0, 2), 3, 'SHARES_INVALID', 'shares: 2 given, 3 needed', []],
    [
      'a share of one byte',
      [fives[0], Uint8Array.of(9)],
      2,
      'SHARES_INVALID',
      'shares[1]: has 1 bytes, a share has at least 2',
      [1],
    ],
    [
      'an empty share',
      [new Uint8Array(0), fives[0]],
      2,
      'SHARES_INVALID',
      'shares[0]: has 0 bytes, a share has at least 2',
      [0],
    ],
    [
      'shares of unequal lengths',
      [fives[0], fives[1], fives[2]!.slice(1)],
      3,
      'SHARES_INVALID',
      'shares[2]: has 32 bytes and shares[0] has 33; shares of one secret are equally long, so one is truncated or belongs to another secret',
      [0, 2],
    ],
    [
      'an x coordinate of 0',
      [fives[0], changed(fives[1]!, -1, fives[1]![32]!), fives[2]],
      3,
      'SHARES_INVALID',
      'shares[1]: x coordinate (the last byte) is 0, which no share has; read it in again',
      [1],
    ],
    [
      'the same share twice',
      [fives[0], fives[3], fives[0]],
      3,
      'SHARES_INVALID',
      'shares[0] and shares[2]: same x coordinate (the last byte), so it is one share twice or one is misread; leave one out',
      [0, 2],
    ],
    [
      'two different shares with the same x coordinate',
      [fives[0], changed(fives[0]!, 0, 1)],
      undefined,
      'SHARES_INVALID',
      'shares[0] and shares[1]: same x coordinate (the last byte), so it is one share twice or one is misread; leave one out',
      [0, 1],
    ],
    [
      'text among the shares',
      [fives[0], 'aabb'],
      2,
      'INVALID_INPUT',
      'shares[1]: must be a Uint8Array; parseShare creates one from hex or base64 text',
      undefined,
    ],
    [
      'a hole in the list',
      [fives[0], undefined, fives[1]],
      2,
      'INVALID_INPUT',
      'shares[1]: must be a Uint8Array; parseShare creates one from hex or base64 text',
      undefined,
    ],
    [
      'a threshold of 256',
      fives,
      256,
      'INVALID_INPUT',
      'threshold: must be a whole number from 1 to 255',
      undefined,
    ],
    [
      'a fractional threshold',
      fives,
      2.5,
      'INVALID_INPUT',
      'threshold: must be a whole number from 1 to 255',
      undefined,
    ],
    [
      'several shares with a threshold of 1',
      fives,
      1,
      'SHARES_INVALID',
      'shares: 5 given, but a threshold of 1 goes with exactly one share; what is the threshold?',
      [],
    ],
    [
      'a single empty share',
      [new Uint8Array(0)],
      1,
      'INVALID_INPUT',
      'shares: must be an array of one Uint8Array, not empty',
      undefined,
    ],
  ])('rejects %s', (_, shares, threshold, code, message, positions) => {
    const options = { threshold: threshold ?? 2 };
    const attempt = (): Uint8Array => combine(shares as Uint8Array[], options);
    expect(attempt).toThrow(expect.objectContaining({ code, message }));
    if (positions !== undefined) expect(attempt).toThrow(expect.objectContaining({ positions }));
  });

  it('rejects a single share in place of an array', () => {
    expect(() => combine(fives[0] as unknown as Uint8Array[], { threshold: 2 })).toThrow(
      'shares: must be an array of Uint8Array',
    );
  });

  it('has errors whose JSON contains only the name, code, message, retryable and positions', () => {
    const error = errorOf([fives[0]!, Uint8Array.of(9)], 2);
    expect(JSON.parse(JSON.stringify(error))).toEqual({
      name: 'ShamirError',
      code: 'SHARES_INVALID',
      message: 'shares[1]: has 1 bytes, a share has at least 2',
      retryable: false,
      positions: [1],
    });
  });

  it.each<[string, Uint8Array[], number]>([
    ['too few shares', fives.slice(0, 2), 3],
    ['a share of one byte', [fives[0]!, Uint8Array.of(9)], 2],
    ['unequal lengths', [fives[0]!, fives[1]!.slice(1)], 2],
    ['an x coordinate of 0', [fives[0]!, changed(fives[1]!, -1, fives[1]![32]!)], 2],
    ['the same share twice', [fives[0]!, fives[0]!], 2],
    ['inconsistent shares', [...fives.slice(1), changed(fives[0]!, 9, 1)], 3],
    ['several shares with a threshold of 1', fives, 1],
  ])('has no share bytes in its error for %s', (_, shares, threshold) => {
    const error = errorOf(shares, threshold);
    const shown = `${inspect(error, { showHidden: true, depth: null })}${JSON.stringify(error)}`.replace(
      /\s/g,
      '',
    );
    for (const encoded of shares.filter(share => share.length > 1).flatMap(encodingsOf))
      expect(shown).not.toContain(encoded);
  });
});
