import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatShare, parseShare } from '../../../src/shamir/index.ts';

const bytes = fc.uint8Array({ minLength: 2, maxLength: 300 });

describe('parseShare', () => {
  it('parses the hex output of formatShare, except for a 22-byte share, whose hex is ambiguous with base64', async () => {
    await fc.assert(
      fc.property(bytes, share => {
        fc.pre(share.length !== 22);
        expect(parseShare(formatShare(share, 'hex'))).toEqual(share);
      }),
    );
  });

  it('parses the base64 output of formatShare, unless that text looks like hex', async () => {
    await fc.assert(
      fc.property(bytes, share => {
        const text = formatShare(share, 'base64');
        fc.pre((text.match(/[^0-9a-f]/gi) ?? []).length * 8 > text.length);
        expect(parseShare(text)).toEqual(share);
      }),
    );
  });

  it('has an inverse, formatShare, whose hex and base64 output matches Buffer', async () => {
    await fc.assert(
      fc.property(bytes, share => {
        expect(formatShare(share, 'hex')).toBe(Buffer.from(share).toString('hex'));
        expect(formatShare(share, 'base64')).toBe(Buffer.from(share).toString('base64'));
      }),
    );
  });

  it('ignores white space and accepts upper-case hex', () => {
    const share = Uint8Array.from({ length: 33 }, (_, at) => 255 - at * 7);
    const hex = formatShare(share, 'hex');
    const grouped = hex.toUpperCase().replace(/(.{6})/g, '$1 ');
    expect(parseShare(`\t${grouped}\r\n`)).toEqual(share);
    const base64 = formatShare(share, 'base64');
    expect(parseShare(`${base64.slice(0, 20)}\n  ${base64.slice(20)}\n`)).toEqual(share);
  });

  it('reads the 64 hex digits of a 1-of-1 share as 32 bytes', () => {
    expect(parseShare('00'.repeat(32))).toEqual(new Uint8Array(32));
  });

  it('accepts only hex and base64 characters among the first 0x3000 code points', { tags: 'heavy' }, () => {
    for (let code = 0; code < 0x3000; code++) {
      const character = String.fromCharCode(code);
      if (/\s/.test(character)) continue;
      const isHex = /[0-9a-f]/i.test(character);
      const isBase64 = /[0-9a-z+/]/i.test(character) && code < 128;
      const hex = () => parseShare(`0${character}11`);
      const base64 = () => parseShare(`z${character}zzzg==`);
      if (isHex) expect(hex()).toEqual(Uint8Array.of(Number.parseInt(character, 16), 0x11));
      if (isBase64) expect(base64()).toEqual(new Uint8Array(Buffer.from(`z${character}zzzg==`, 'base64')));
      else expect(base64).toThrow(/character 2 of 8 is neither hex nor base64/);
    }
  });

  it.each([
    ['an empty string', '', 'share: is empty'],
    ['white space only', ' \n ', 'share: is empty'],
    [
      'an odd number of hex digits',
      'a'.repeat(65),
      'share: has 65 hex digits, an odd number; one is missing or duplicated',
    ],
    [
      'base64 that is also hex',
      'abcd'.repeat(11),
      'share: is 44 hex digits, which is 22 bytes of hex or 33 of base64; write it as 66 hex digits',
    ],
    [
      'a letter O among 66 digits',
      `${'0'.repeat(12)}O${'1'.repeat(53)}`,
      'share: character 13 of 66 is not a hex digit',
    ],
    ['one byte of hex', '7f', 'share: has 1 bytes, a share has at least 2'],
    ['one byte of base64', 'zw==', 'share: has 1 bytes, a share has at least 2'],
    ['base64url', 'zz_zzzzz', 'share: character 3 of 8 is neither hex nor base64'],
    ['base64 cut short', 'zzzzzzz', 'share: has 7 characters; base64 comes in groups of 4'],
    ['too much padding', 'zzzzz===', 'share: character 6 of 8 is neither hex nor base64'],
    ['padding in the middle', 'zz==zzzz', 'share: character 3 of 8 is neither hex nor base64'],
    [
      'base64 with nonzero padding bits',
      'zzzzzzz=',
      'share: character 7 of 8 cannot be the last one of base64',
    ],
  ])('rejects %s with a specific message', (_, text, message) => {
    expect(() => parseShare(text)).toThrow(
      expect.objectContaining({ code: 'INVALID_INPUT', name: 'InvalidInputError', message }),
    );
  });

  it('rejects a value that is not a string', () => {
    expect(() => parseShare(new Uint8Array(33) as unknown as string)).toThrow('share: must be a string');
  });
});

describe('formatShare', () => {
  it('rejects an unknown format and a share that is not bytes', () => {
    expect(() => formatShare(Uint8Array.of(1, 2), 'hex64' as 'hex')).toThrow(
      "format: must be 'hex' or 'base64'",
    );
    expect(() => formatShare('aa' as unknown as Uint8Array, 'hex')).toThrow('share: must be a Uint8Array');
    expect(() => formatShare(new Uint8Array(0), 'hex')).toThrow(
      'share: must be a Uint8Array that is not empty',
    );
  });
});
