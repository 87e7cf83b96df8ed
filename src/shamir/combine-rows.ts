import { double } from './gf256.ts';

const LANES = 0x01010101;
const LONGEST_ROW = 1024;
const SHORT = 64;

// Secret bytes pass through here, four to a word, and are overwritten before combineRows returns.
const words: Int32Array = /* @__PURE__ */ new Int32Array(16_384);
const bytes: Uint8Array = /* @__PURE__ */ new Uint8Array(words.buffer);

/**
 * The one kernel: every output is a sum of `weights[output][row]` times the row, over the first `length` bytes.
 *
 * Weights are public and may steer; bytes of rows never choose a branch or an index. The last row is added to
 * the others first and then counts with the sum of all weights, which is 1 for an interpolation and 0 for a
 * parity check: one product less.
 */
export function combineRows(
  rows: readonly Uint8Array[],
  weights: Uint8Array,
  outputs: readonly Uint8Array[],
  length: number,
): void {
  const count = rows.length;
  const stride = Math.min(LONGEST_ROW, Math.floor(words.length / (count + 1)), wordsFor(length));
  const last = (count - 1) * stride;
  const sum = count * stride;
  try {
    for (let from = 0; from < length; from += stride * 4) {
      const size = Math.min(stride * 4, length - from);
      const filled = wordsFor(size);
      for (let i = 0; i < count; i++) load(rows[i]!, from, size, i * stride);
      for (let at = 0; at < last; at += stride) addProduct(last, at, filled, 1);
      for (let j = 0; j < outputs.length; j++) {
        const row = j * count;
        startSum(sum, last, filled, totalOf(weights, row, count));
        for (let i = 0; i < count - 1; i++) addProduct(i * stride, sum, filled, weights[row + i]!);
        store(outputs[j]!, from, size, sum);
      }
    }
  } finally {
    words.fill(0, 0, sum + stride);
  }
}

function totalOf(weights: Uint8Array, from: number, count: number): number {
  let total = 0;
  for (let i = 0; i < count; i++) total ^= weights[from + i]!;
  return total;
}

/** Puts `weight` times the row at word `source` at word `target`. */
function startSum(target: number, source: number, count: number, weight: number): void {
  if (weight === 1) {
    words.copyWithin(target, source, source + count);
    return;
  }
  words.fill(0, target, target + count);
  addProduct(source, target, count, weight);
}

/** Adds `weight` times the row at word `source` to the row at word `target`; `count` words. */
function addProduct(source: number, target: number, count: number, weight: number): void {
  if (weight === 0) return;
  if (weight === 1) {
    for (let at = 0; at < count; at++) words[target + at] = words[target + at]! ^ words[source + at]!;
    return;
  }
  const w1 = double(weight);
  const w2 = double(w1);
  const w3 = double(w2);
  const w4 = double(w3);
  const w5 = double(w4);
  const w6 = double(w5);
  const w7 = double(w6);
  // Bit b of four bytes at once, as 0 or 1 per byte, times weight * x^b. Each of these is below 256, so nothing carries
  // into the neighbour. Not a function: the compiler does not always inline it, which halves the speed.
  for (let at = 0; at < count; at++) {
    const word = words[source + at]!;
    words[target + at] =
      words[target + at]! ^
      Math.imul(word & LANES, weight) ^
      Math.imul((word >>> 1) & LANES, w1) ^
      Math.imul((word >>> 2) & LANES, w2) ^
      Math.imul((word >>> 3) & LANES, w3) ^
      Math.imul((word >>> 4) & LANES, w4) ^
      Math.imul((word >>> 5) & LANES, w5) ^
      Math.imul((word >>> 6) & LANES, w6) ^
      Math.imul((word >>> 7) & LANES, w7);
  }
}

/** Words that hold so many bytes. */
function wordsFor(size: number): number {
  return (size + 3) >>> 2;
}

/** Puts bytes of the row at a word. A short row is quicker in by hand than through a view of it. */
function load(row: Uint8Array, from: number, size: number, word: number): void {
  if (size > SHORT) {
    bytes.set(row.subarray(from, from + size), word * 4);
    return;
  }
  let at = 0;
  for (; at + 4 <= size; at += 4) {
    const next = from + at;
    words[word + (at >>> 2)] =
      row[next]! | (row[next + 1]! << 8) | (row[next + 2]! << 16) | (row[next + 3]! << 24);
  }
  for (; at < size; at++) bytes[word * 4 + at] = row[from + at]!;
}

/** The way back. Words are taken apart as they were put together, so the order of bytes in memory is no matter. */
function store(row: Uint8Array, to: number, size: number, word: number): void {
  if (size > SHORT) {
    row.set(bytes.subarray(word * 4, word * 4 + size), to);
    return;
  }
  let at = 0;
  for (; at + 4 <= size; at += 4) {
    const value = words[word + (at >>> 2)]!;
    const next = to + at;
    row[next] = value;
    row[next + 1] = value >>> 8;
    row[next + 2] = value >>> 16;
    row[next + 3] = value >>> 24;
  }
  for (; at < size; at++) row[to + at] = bytes[word * 4 + at]!;
}
