function varint(value: number): number[] {
  if (value >= 0 && value < 0x80) return [value];
  const bytes: number[] = [];
  let left = BigInt.asUintN(64, BigInt(value));
  for (; left >= 0x80n; left >>= 7n) bytes.push(Number(left & 0x7fn) | 0x80);
  return [...bytes, Number(left)];
}

/** Bytes with their length in front. */
export function delimited(bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(varint(bytes.length)), bytes]);
}

/** A field of bytes, or of another message in its parts. */
export function bytesField(number: number, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([Buffer.from([...varint((number << 3) | 2), ...varint(length)]), ...parts]);
}

/** Zero and false are left out. */
export function numberField(number: number, value: number | boolean): Buffer {
  return Buffer.from(value ? [...varint(number << 3), ...varint(Number(value))] : []);
}

export function readVarint(bytes: Uint8Array, from: number): readonly [value: number, next: number] {
  let value = 0;
  let scale = 1;
  let at = from;
  for (; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) break;
    scale *= 128;
  }
  return [value, at + 1];
}

/** The message in which a seal stores what it has encrypted. Vault marks some as `wrapped`. */
export function writeBlob(
  ciphertext: Uint8Array,
  { keyId = '', wrapped = false }: { readonly keyId?: string; readonly wrapped?: boolean },
): Buffer {
  return Buffer.concat([
    bytesField(1, ciphertext),
    Buffer.from(wrapped ? [0x20, 1] : []),
    bytesField(5, keyId === '' ? new Uint8Array() : bytesField(3, Buffer.from(keyId))),
  ]);
}

/** The ciphertext of a blob, or `undefined` if the bytes are no blob. */
export function readBlob(blob: Uint8Array): Uint8Array | undefined {
  if (blob[0] !== 0x0a) return undefined;
  const [length, start] = readVarint(blob, 1);
  return blob.subarray(start, start + length);
}
