/** Codes up to this many bits are decoded with a single table lookup. */
export const fastBits = 10;

/** A Huffman code of RFC 1951, prepared for decoding. */
export interface HuffmanCode {
  /**
   * Indexed by the next {@link fastBits} bits. An entry is `symbol << 4 | length`, or 0 if the code is longer
   * or invalid.
   */
  readonly fast: Uint16Array;
  /** How many codes there are of each length. */
  readonly counts: Uint16Array;
  /** Symbols in the order of their codes. */
  readonly symbols: Uint16Array;
}

/**
 * Builds a Huffman code from its code lengths, where 0 means unused. Returns `undefined` if the lengths are
 * over-subscribed or incomplete. `partial` allows the format's one exception: a single code of one bit.
 */
export function huffmanCode(lengths: Uint8Array, partial: boolean): HuffmanCode | undefined {
  const counts = new Uint16Array(16);
  for (const length of lengths) (counts[length] as number)++;
  const used = lengths.length - (counts[0] as number);
  counts[0] = 0;

  let left = 1;
  let longest = 0;
  for (let length = 1; length < 16; length++) {
    const count = counts[length] as number;
    left = left * 2 - count;
    if (left < 0) return undefined;
    if (count > 0) longest = length;
  }
  if (left > 0 && !(partial && longest <= 1)) return undefined;

  const offsets = new Uint16Array(16);
  const nextCode = new Uint16Array(16);
  for (let length = 1; length < 15; length++) {
    offsets[length + 1] = (offsets[length] as number) + (counts[length] as number);
    nextCode[length + 1] = ((nextCode[length] as number) + (counts[length] as number)) << 1;
  }
  const symbols = new Uint16Array(used);
  const fast = new Uint16Array(1 << fastBits);
  for (let symbol = 0; symbol < lengths.length; symbol++) {
    const length = lengths[symbol] as number;
    if (length === 0) continue;
    symbols[(offsets[length] as number)++] = symbol;
    const code = (nextCode[length] as number)++;
    if (length > fastBits) continue;
    for (let at = reversed(code, length); at < fast.length; at += 1 << length)
      fast[at] = (symbol << 4) | length;
  }
  return { fast, counts, symbols };
}

function reversed(code: number, length: number): number {
  let result = 0;
  for (let bit = 0; bit < length; bit++) result |= ((code >>> bit) & 1) << (length - 1 - bit);
  return result;
}

/** Returned if more bits are needed to decode the symbol. */
export const needMoreBits = -1;
/** Returned if no code begins with these bits. */
const noSuchCode = -2;

/**
 * Decodes the next code from the low `bits` bits of `hold`, one bit at a time. Returns
 * `symbol << 4 | length`, {@link needMoreBits} or {@link noSuchCode}. It is used for long codes and at the
 * end of a chunk.
 */
export function decodeSlowly(code: HuffmanCode, hold: number, bits: number): number {
  let value = 0;
  let first = 0;
  let index = 0;
  for (let length = 1; length < 16; length++) {
    if (length > bits) return needMoreBits;
    value |= (hold >>> (length - 1)) & 1;
    const count = code.counts[length] as number;
    if (value - first < count) return ((code.symbols[index + value - first] as number) << 4) | length;
    index += count;
    first = (first + count) << 1;
    value <<= 1;
  }
  return noSuchCode;
}
