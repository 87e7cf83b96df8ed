// This module is for runtimes without `node:zlib`, such as browsers, because no web API computes a CRC.

/**
 * Returns the CRC-32 of `bytes` as an unsigned number, continuing from `previous`. It has the signature of
 * `crc32` in `node:zlib`.
 */
export type Crc32 = (bytes: Uint8Array, previous?: number) => number;

const lanes = 8;

/** `tables[n][byte]` is the remainder of `byte` followed by `n` zero bytes. Node has its own CRC, and needs none. */
let tables: readonly Int32Array[] | undefined;

function buildTables(): Int32Array[] {
  const first = new Int32Array(256);
  for (let byte = 0; byte < 256; byte++) {
    let rest = byte;
    for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ 0xedb88320 : rest >>> 1;
    first[byte] = rest;
  }
  const built = [first];
  while (built.length < lanes) {
    const last = built[built.length - 1] as Int32Array;
    built.push(last.map(rest => (first[rest & 0xff] as number) ^ (rest >>> 8)));
  }
  return built;
}

/** CRC-32 as gzip uses it (RFC 1952, section 8), computed eight bytes at a time. */
export const crc32: Crc32 = (bytes, previous = 0) => {
  tables ??= buildTables();
  const t0 = tables[0] as Int32Array;
  const t1 = tables[1] as Int32Array;
  const t2 = tables[2] as Int32Array;
  const t3 = tables[3] as Int32Array;
  const t4 = tables[4] as Int32Array;
  const t5 = tables[5] as Int32Array;
  const t6 = tables[6] as Int32Array;
  const t7 = tables[7] as Int32Array;
  const end = bytes.length;
  let rest = ~previous;
  let at = 0;
  for (const last = end - lanes; at <= last; at += lanes) {
    const low =
      rest ^
      ((bytes[at] as number) |
        ((bytes[at + 1] as number) << 8) |
        ((bytes[at + 2] as number) << 16) |
        ((bytes[at + 3] as number) << 24));
    rest =
      (t7[low & 0xff] as number) ^
      (t6[(low >>> 8) & 0xff] as number) ^
      (t5[(low >>> 16) & 0xff] as number) ^
      (t4[low >>> 24] as number) ^
      (t3[bytes[at + 4] as number] as number) ^
      (t2[bytes[at + 5] as number] as number) ^
      (t1[bytes[at + 6] as number] as number) ^
      (t0[bytes[at + 7] as number] as number);
  }
  for (; at < end; at++) rest = (t0[(rest ^ (bytes[at] as number)) & 0xff] as number) ^ (rest >>> 8);
  return ~rest >>> 0;
};
