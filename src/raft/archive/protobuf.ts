/** One field of a message: a number (wire type 0) or bytes (wire type 2). */
export interface ProtobufField {
  readonly field: number;
  readonly value: number | Uint8Array;
}

/**
 * Returns the fields of a protobuf message in order, or `undefined` if it is malformed. Supports only the
 * wire types that archives use.
 */
export function protobufFields(message: Uint8Array): readonly ProtobufField[] | undefined {
  const fields: ProtobufField[] = [];
  for (let at = 0; at < message.length;) {
    const tag = readVarint(message, at);
    if (tag === undefined) return undefined;
    const value =
      readVarint(message, tag.end) ?? (tag.value % 8 === 0 ? readNegative(message, tag.end) : undefined);
    if (value === undefined) return undefined;
    const field = Math.floor(tag.value / 8);
    const wireType = tag.value % 8;
    if (field === 0) return undefined;
    if (wireType === 0) {
      fields.push({ field, value: value.value });
      at = value.end;
    } else if (wireType === 2 && value.end + value.value <= message.length) {
      at = value.end + value.value;
      fields.push({ field, value: message.subarray(value.end, at) });
    } else return undefined;
  }
  return fields;
}

/**
 * Reads a varint (base 128, least significant digit first). Returns `undefined` if it is unterminated or is
 * not a safe integer.
 */
function readVarint(bytes: Uint8Array, start: number): { value: number; end: number } | undefined {
  let value = 0;
  let scale = 1;
  for (let at = start; at < bytes.length && at < start + 8; at++, scale *= 128) {
    const byte = bytes[at] as number;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) return Number.isSafeInteger(value) ? { value, end: at + 1 } : undefined;
  }
  return undefined;
}

/** A negative varint has ten bytes, in two's complement. */
function readNegative(bytes: Uint8Array, start: number): { value: number; end: number } | undefined {
  const digits = bytes.subarray(start, start + 9);
  if (bytes[start + 9] !== 1 || digits.some(byte => byte < 0x80)) return undefined;
  const value = -1 - digits.reduceRight((sum, byte) => sum * 128 + (~byte & 0x7f), 0);
  return Number.isSafeInteger(value) ? { value, end: start + 10 } : undefined;
}

/** How many bytes {@link writeVarint} takes for `value`. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

/** Writes `value` at the offset `at`, and returns the offset after it. */
export function writeVarint(into: Uint8Array, at: number, value: number): number {
  let rest = value;
  while (rest >= 128) {
    into[at++] = (rest % 128) | 0x80;
    rest = Math.floor(rest / 128);
  }
  into[at++] = rest;
  return at;
}
