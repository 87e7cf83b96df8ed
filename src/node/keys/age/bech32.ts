const alphabet = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

/** A decoded Bech32 string. */
export interface Bech32 {
  /** The human-readable part, in lower case. */
  readonly prefix: string;
  readonly bytes: Uint8Array;
}

/**
 * Decodes Bech32 (BIP 173) without its length limit. Returns `undefined` if a character is wrong, missing or
 * extra.
 */
export function decodeBech32(text: string): Bech32 | undefined {
  const lower = text.toLowerCase();
  if (text !== lower && text !== text.toUpperCase()) return undefined;
  const end = lower.lastIndexOf('1');
  const prefix = lower.slice(0, end);
  if (end < 1 || !/^[\x21-\x7e]+$/.test(prefix)) return undefined;
  const digits = Array.from(lower.slice(end + 1), character => alphabet.indexOf(character));
  if (digits.length < 6 || digits.includes(-1)) return undefined;
  if (checksum([...expand(prefix), ...digits]) !== 1) return undefined;
  const bytes = new Uint8Array(Math.floor(((digits.length - 6) * 5) / 8));
  let [held, bits, to] = [0, 0, 0];
  for (const digit of digits.slice(0, -6)) {
    held = ((held << 5) | digit) & 0xfff;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes[to++] = held >> bits;
  }
  digits.fill(0);
  // The padding must be shorter than five bits, and all zero.
  return bits >= 5 || (held & ((1 << bits) - 1)) !== 0 ? undefined : { prefix, bytes };
}

function expand(prefix: string): number[] {
  const codes = Array.from(prefix, character => character.charCodeAt(0));
  return [...codes.map(code => code >> 5), 0, ...codes.map(code => code & 31)];
}

function checksum(digits: readonly number[]): number {
  let sum = 1;
  for (const digit of digits) {
    const top = sum >>> 25;
    sum = ((sum & 0x1ffffff) << 5) ^ digit;
    for (const [bit, value] of generator.entries()) if ((top >> bit) & 1) sum ^= value;
  }
  return sum >>> 0;
}
