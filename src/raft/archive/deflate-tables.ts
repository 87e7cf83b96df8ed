import { type HuffmanCode, huffmanCode } from './huffman.ts';

/** The base length of each length symbol from 257 on, and its number of extra bits (RFC 1951, 3.2.5). */
export const lengthBase: Uint16Array = new Uint16Array([
  3, 4, 5, 6, 7, 8, 9, 10, 11, 13, 15, 17, 19, 23, 27, 31, 35, 43, 51, 59, 67, 83, 99, 115, 131, 163, 195,
  227, 258,
]);
export const lengthExtra: Uint8Array = new Uint8Array([
  0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3, 4, 4, 4, 4, 5, 5, 5, 5, 0,
]);
/** The same for distances. */
export const distanceBase: Uint16Array = new Uint16Array([
  1, 2, 3, 4, 5, 7, 9, 13, 17, 25, 33, 49, 65, 97, 129, 193, 257, 385, 513, 769, 1025, 1537, 2049, 3073, 4097,
  6145, 8193, 12289, 16385, 24577,
]);
export const distanceExtra: Uint8Array = new Uint8Array([
  0, 0, 0, 0, 1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7, 8, 8, 9, 9, 10, 10, 11, 11, 12, 12, 13, 13,
]);
/** The order in which a block header lists the code lengths of the code length alphabet. */
export const codeLengthOrder: Uint8Array = new Uint8Array([
  16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15,
]);

let fixed: readonly [HuffmanCode, HuffmanCode] | undefined;

/**
 * Returns the fixed Huffman codes, for blocks that do not define their own (RFC 1951, 3.2.6). They are built on first
 * use, because every script that imports `./node` loads this file.
 */
export function fixedCodes(): readonly [literals: HuffmanCode, distances: HuffmanCode] {
  fixed ??= [
    requireCode(huffmanCode(new Uint8Array(288).fill(8).fill(9, 144, 256).fill(7, 256, 280), false)),
    requireCode(huffmanCode(new Uint8Array(32).fill(5), false)),
  ];
  return fixed;
}

function requireCode(code: HuffmanCode | undefined): HuffmanCode {
  if (code === undefined) throw new Error('internal error: the fixed Huffman codes are invalid');
  return code;
}
