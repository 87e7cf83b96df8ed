/** An incremental SHA-256 hash. `digest` finalizes it and returns 32 bytes; it cannot be used afterwards. */
export interface Sha256 {
  /** Adds the next bytes of the input. */
  update(bytes: Uint8Array): unknown;
  /** Returns the 32 bytes of the hash. Nothing can be added afterwards. */
  digest(): Uint8Array;
}

/**
 * The first 32 bits of the fractional part of the `power`th root of the first primes (FIPS 180-4, 4.2.2 and
 * 5.3.3).
 */
function rootsOfPrimes(count: number, power: number): Int32Array {
  const words = new Int32Array(count);
  for (let candidate = 2, found = 0; found < count; candidate++) {
    let prime = true;
    for (let by = 2; by * by <= candidate; by++) if (candidate % by === 0) prime = false;
    if (prime) words[found++] = (candidate ** (1 / power) * 2 ** 32) | 0;
  }
  return words;
}

const startState = rootsOfPrimes(8, 2);
const roundConstants = rootsOfPrimes(64, 3);

/**
 * Creates an incremental SHA-256 hash for runtimes without `node:crypto`, because `crypto.subtle` cannot hash a
 * stream. Prefer `createHash('sha256')` where it exists, which is several times faster.
 */
export function sha256(): Sha256 {
  const state = startState.slice();
  const schedule = new Int32Array(64);
  const block = new Uint8Array(64);
  let filled = 0;
  let total = 0;

  return {
    update(bytes) {
      total += bytes.length;
      let at = 0;
      if (filled > 0) {
        at = Math.min(64 - filled, bytes.length);
        block.set(bytes.subarray(0, at), filled);
        filled += at;
        if (filled < 64) return;
        compress(state, schedule, block, 0, 64);
        filled = 0;
      }
      const blocksEnd = at + ((bytes.length - at) & ~63);
      compress(state, schedule, bytes, at, blocksEnd);
      if (blocksEnd < bytes.length) {
        block.set(bytes.subarray(blocksEnd));
        filled = bytes.length - blocksEnd;
      }
    },

    digest() {
      const tail = new Uint8Array(filled < 56 ? 64 : 128);
      tail.set(block.subarray(0, filled));
      tail[filled] = 0x80;
      const view = new DataView(tail.buffer);
      view.setUint32(tail.length - 8, Math.floor(total / 2 ** 29));
      view.setUint32(tail.length - 4, (total % 2 ** 29) * 8);
      compress(state, schedule, tail, 0, tail.length);
      const digest = new DataView(new ArrayBuffer(32));
      for (let at = 0; at < 8; at++) digest.setInt32(at * 4, state[at] as number);
      return new Uint8Array(digest.buffer);
    },
  };
}

/** Processes the 64-byte blocks of `bytes` from `start` to `end` (FIPS 180-4, 6.2.2). */
function compress(
  state: Int32Array,
  schedule: Int32Array,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  const constants = roundConstants;
  let h0 = state[0] as number;
  let h1 = state[1] as number;
  let h2 = state[2] as number;
  let h3 = state[3] as number;
  let h4 = state[4] as number;
  let h5 = state[5] as number;
  let h6 = state[6] as number;
  let h7 = state[7] as number;
  for (let at = start; at < end;) {
    for (let t = 0; t < 16; t++, at += 4) {
      schedule[t] =
        ((bytes[at] as number) << 24) |
        ((bytes[at + 1] as number) << 16) |
        ((bytes[at + 2] as number) << 8) |
        (bytes[at + 3] as number);
    }
    for (let t = 16; t < 64; t++) {
      const w15 = schedule[t - 15] as number;
      const w2 = schedule[t - 2] as number;
      const s0 = ((w15 >>> 7) | (w15 << 25)) ^ ((w15 >>> 18) | (w15 << 14)) ^ (w15 >>> 3);
      const s1 = ((w2 >>> 17) | (w2 << 15)) ^ ((w2 >>> 19) | (w2 << 13)) ^ (w2 >>> 10);
      schedule[t] = ((schedule[t - 16] as number) + s0 + (schedule[t - 7] as number) + s1) | 0;
    }
    let a = h0;
    let b = h1;
    let c = h2;
    let d = h3;
    let e = h4;
    let f = h5;
    let g = h6;
    let h = h7;
    for (let t = 0; t < 64; t++) {
      const s1 = ((e >>> 6) | (e << 26)) ^ ((e >>> 11) | (e << 21)) ^ ((e >>> 25) | (e << 7));
      const t1 = (h + s1 + (g ^ (e & (f ^ g))) + (constants[t] as number) + (schedule[t] as number)) | 0;
      const s0 = ((a >>> 2) | (a << 30)) ^ ((a >>> 13) | (a << 19)) ^ ((a >>> 22) | (a << 10));
      const t2 = (s0 + ((a & b) | (c & (a | b)))) | 0;
      h = g;
      g = f;
      f = e;
      e = (d + t1) | 0;
      d = c;
      c = b;
      b = a;
      a = (t1 + t2) | 0;
    }
    h0 = (h0 + a) | 0;
    h1 = (h1 + b) | 0;
    h2 = (h2 + c) | 0;
    h3 = (h3 + d) | 0;
    h4 = (h4 + e) | 0;
    h5 = (h5 + f) | 0;
    h6 = (h6 + g) | 0;
    h7 = (h7 + h) | 0;
  }
  state[0] = h0;
  state[1] = h1;
  state[2] = h2;
  state[3] = h3;
  state[4] = h4;
  state[5] = h5;
  state[6] = h6;
  state[7] = h7;
}
