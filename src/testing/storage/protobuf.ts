/** Bytes with their length in front. */
export function delimited(bytes: Uint8Array): Buffer {
  const length: number[] = [];
  let left = bytes.length;
  for (; left >= 0x80; left >>>= 7) length.push((left & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from([...length, left]), bytes]);
}

/** A field of bytes, text or another message, with a number below 16. */
export function bytesField(number: number, bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from([(number << 3) | 2]), delimited(bytes)]);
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
