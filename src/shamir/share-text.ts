import { InvalidInputError } from '../core/errors.ts';
import { isBytes } from './check-arguments.ts';

export type ShareFormat = 'hex' | 'base64';

// A 33-byte share has this many characters in base64, but so does a 22-byte value in hex.
const AMBIGUOUS = 44;
// A text this long with at most an eighth of its characters outside hex was meant as hex.
const CLEARLY_HEX = 32;

/**
 * Parses one key share from hex or base64, as the server prints it. Whitespace and the case of hex digits are
 * ignored.
 *
 * Hex is tried first, as on the server. Exactly 44 hex digits are rejected as ambiguous, because they could
 * be 22 bytes in hex or a 33-byte share in base64. Digits are decoded arithmetically, without a lookup table.
 *
 * @throws {@link InvalidInputError} with the position of the first invalid character, counted from 1 and
 *   ignoring whitespace. The message never includes the character.
 *
 * @example
 * ```ts
 * const secret = combine(shares.map(parseShare), { threshold: 3 });
 * ```
 */
export function parseShare(text: string): Uint8Array {
  if (typeof text !== 'string') throw new InvalidInputError('share', 'must be a string');
  const codes = new Uint16Array(text.length);
  let count = 0;
  let strangers = 0;
  let firstStranger = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (isSpace(code)) continue;
    codes[count++] = code;
    if (hexValue(code) >= 0) continue;
    if (strangers++ === 0) firstStranger = count;
  }
  try {
    if (count === 0) throw new InvalidInputError('share', 'is empty');
    if (strangers === 0) return fromHexCodes(codes, count);
    if (count >= CLEARLY_HEX && strangers * 8 <= count) {
      throw new InvalidInputError('share', `character ${firstStranger} of ${count} is not a hex digit`);
    }
    return fromBase64Codes(codes, count);
  } finally {
    codes.fill(0);
  }
}

/**
 * Formats a share as lower-case hex, which is unambiguous for every server, or as padded base64.
 *
 * @example
 * ```ts
 * const secret = crypto.getRandomValues(new Uint8Array(32));
 * const texts = split(secret, { shares: 5, threshold: 3 }).map(share => formatShare(share, 'hex'));
 * ```
 */
export function formatShare(share: Uint8Array, format: ShareFormat): string {
  if (!isBytes(share) || share.length === 0) {
    throw new InvalidInputError('share', 'must be a Uint8Array that is not empty');
  }
  if (format === 'hex') return toHexText(share);
  if (format === 'base64') return toBase64Text(share);
  throw new InvalidInputError('format', "must be 'hex' or 'base64'");
}

function fromHexCodes(codes: Uint16Array, count: number): Uint8Array {
  if (count % 2 === 1) {
    throw new InvalidInputError(
      'share',
      `has ${count} hex digits, an odd number; one is missing or duplicated`,
    );
  }
  if (count === AMBIGUOUS) {
    throw new InvalidInputError(
      'share',
      'is 44 hex digits, which is 22 bytes of hex or 33 of base64; write it as 66 hex digits',
    );
  }
  checkSize(count / 2);
  const bytes = new Uint8Array(count / 2);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = (hexValue(codes[2 * at]!) << 4) | hexValue(codes[2 * at + 1]!);
  }
  return bytes;
}

function fromBase64Codes(codes: Uint16Array, count: number): Uint8Array {
  let digits = count;
  while (digits > 0 && count - digits < 2 && codes[digits - 1] === 61) digits--;
  for (let at = 0; at < digits; at++) {
    if (base64Value(codes[at]!) < 0) {
      throw new InvalidInputError('share', `character ${at + 1} of ${count} is neither hex nor base64`);
    }
  }
  if (count % 4 !== 0) {
    throw new InvalidInputError('share', `has ${count} characters; base64 comes in groups of 4`);
  }
  const size = (digits * 3) >>> 2;
  checkSize(size);
  const bytes = new Uint8Array(size);
  let bits = 0;
  let held = 0;
  let to = 0;
  for (let at = 0; at < digits; at++) {
    bits = ((bits << 6) | base64Value(codes[at]!)) & 0xffff;
    held += 6;
    if (held >= 8) {
      held -= 8;
      bytes[to++] = bits >>> held;
    }
  }
  if ((bits & ((1 << held) - 1)) !== 0) {
    bytes.fill(0);
    throw new InvalidInputError('share', `character ${digits} of ${count} cannot be the last one of base64`);
  }
  return bytes;
}

function checkSize(size: number): void {
  if (size < 2) throw new InvalidInputError('share', `has ${size} bytes, a share has at least 2`);
}

function toHexText(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at++) {
    text += String.fromCharCode(hexCode(bytes[at]! >>> 4), hexCode(bytes[at]! & 15));
  }
  return text;
}

function toBase64Text(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) {
    const rest = bytes.length - at;
    const group = (bytes[at]! << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
    text += String.fromCharCode(
      base64Code(group >>> 18),
      base64Code((group >>> 12) & 63),
      rest > 1 ? base64Code((group >>> 6) & 63) : 61,
      rest > 2 ? base64Code(group & 63) : 61,
    );
  }
  return text;
}

/** All ones when `least <= code <= most`, else zero, without a branch. */
function within(code: number, least: number, most: number): number {
  return ((least - 1 - code) & (code - most - 1)) >> 31;
}

/** 0..15, or -1 when the character is none of 0-9, a-f, A-F. */
function hexValue(code: number): number {
  return (
    -1 +
    ((code - 47) & within(code, 48, 57)) +
    ((code - 86) & within(code, 97, 102)) +
    ((code - 54) & within(code, 65, 70))
  );
}

/** 0..63, or -1 when the character is none of A-Z, a-z, 0-9, + and /. */
function base64Value(code: number): number {
  return (
    -1 +
    ((code - 64) & within(code, 65, 90)) +
    ((code - 70) & within(code, 97, 122)) +
    ((code + 5) & within(code, 48, 57)) +
    (63 & within(code, 43, 43)) +
    (64 & within(code, 47, 47))
  );
}

function hexCode(value: number): number {
  return 87 + value - (39 & ((value - 10) >> 31));
}

function base64Code(value: number): number {
  return (
    ((value + 65) & within(value, 0, 25)) |
    ((value + 71) & within(value, 26, 51)) |
    ((value - 4) & within(value, 52, 61)) |
    (43 & within(value, 62, 62)) |
    (47 & within(value, 63, 63))
  );
}

function isSpace(code: number): boolean {
  return code === 32 || (code >= 9 && code <= 13) || code === 0xa0 || code === 0xfeff;
}
