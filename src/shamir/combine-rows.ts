import { double } from './gf256.ts';

const LANES = 0x01010101;
const LONGEST_ROW = 1024;
/** For more sums than this, tables are faster than multiplying. */
const MANY_SUMS = 32;
/**
 * The layout of `words`: two tables of 16 words, then from this offset the current row, the last row and the
 * sums.
 */
const ROW = 32;
const SHORT = 64;

// Secret bytes pass through here, four to a word, and are overwritten before combineRows returns.
const words: Int32Array = /* @__PURE__ */ new Int32Array(16_384);
const bytes: Uint8Array = /* @__PURE__ */ new Uint8Array(words.buffer);

/**
 * The kernel of all share arithmetic. Each output is the sum of `weights[output][row]` times each row, over
 * the first `length` bytes.
 *
 * Weights are public and may affect control flow, but the bytes of a row never select a branch or an index.
 * The last row is first added to the others, and then weighted with the sum of all weights. That sum is 1 for
 * an interpolation and 0 for a parity check, which saves one multiplication.
 */
export function combineRows(
  rows: readonly Uint8Array[],
  weights: readonly number[],
  outputs: readonly Uint8Array[],
  length: number,
): void {
  const count = rows.length;
  const sums = outputs.length;
  const stride = Math.min(LONGEST_ROW, Math.floor((words.length - ROW) / (sums + 2)), wordsFor(length));
  const last = ROW + stride;
  const sum = last + stride;
  for (let from = 0; from < length; from += stride * 4) {
    const size = Math.min(stride * 4, length - from);
    const filled = wordsFor(size);
    try {
      load(rows[count - 1]!, from, size, last);
      for (let j = 0; j < sums; j++) {
        let total = 0;
        for (let i = 0; i < count; i++) total ^= weights[j * count + i]!;
        if (total === 1 && size > SHORT) words.copyWithin(sum + j * stride, last, sum);
        else addProduct(last, sum + j * stride, filled, total);
      }
      for (let i = 0; i < count - 1; i++) {
        load(rows[i]!, from, size, ROW);
        addProduct(last, ROW, filled, 1);
        if (sums > MANY_SUMS) addByTables(weights, i, count, stride);
        else
          for (let j = 0; j < sums; j++) addProduct(ROW, sum + j * stride, filled, weights[j * count + i]!);
      }
      for (let j = 0; j < sums; j++) store(outputs[j]!, from, size, sum + j * stride);
    } finally {
      clear(ROW, sum + sums * stride);
    }
  }
}

/**
 * Adds the row to every sum, times that sum's weight in `column`. Each word's multiples are computed once,
 * for all values of both hex digits of a weight. Only the public weights are used as table indexes.
 */
function addByTables(weights: readonly number[], column: number, count: number, stride: number): void {
  for (let at = ROW; at < ROW + stride; at++) {
    let word = words[at]!;
    for (let table = 0; table < ROW; table += 16) {
      for (let bit = 1; bit < 16; bit <<= 1) {
        for (let i = table; i < table + bit; i++) words[i + bit] = words[i]! ^ word;
        // Doubles four bytes at once.
        word = ((word << 1) & ~LANES) ^ Math.imul((word >>> 7) & LANES, 0x1b);
      }
    }
    for (let i = column, target = at + 2 * stride; i < weights.length; i += count, target += stride) {
      const weight = weights[i]!;
      words[target] = words[target]! ^ words[weight & 15]! ^ words[16 | (weight >>> 4)]!;
    }
  }
  clear(0, ROW);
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
  // Bit b of four bytes at once, as 0 or 1 per byte, times weight * x^b. Each of these is below 256, so
  // nothing carries into the neighbour. This is not a separate function, because the compiler does not always
  // inline it, which halves the speed.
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

/** Zeroes a range of words. For short ranges, a loop is faster than a call of `fill`. */
function clear(from: number, to: number): void {
  if (to - from > SHORT) words.fill(0, from, to);
  else for (let at = from; at < to; at++) words[at] = 0;
}

/** Returns the number of words that hold `size` bytes. */
function wordsFor(size: number): number {
  return (size + 3) >>> 2;
}

/**
 * Copies bytes of a row into `words`, starting at index `word`. For short rows, a loop is faster than
 * creating a view.
 */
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

/**
 * The inverse of `load`. Words are unpacked in the same way as they were packed, so endianness does not
 * matter.
 */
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
