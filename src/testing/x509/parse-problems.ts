import { childrenOf } from './der.ts';

// Go's errors for DER bytes of the wrong kind, such as a key in place of a certificate. Only the first values are
// checked, which is where the kinds of PEM block differ.

interface Header {
  readonly tagClass: number;
  readonly tag: number;
  readonly isCompound: boolean;
  readonly length: number;
  /** The number of bytes before the content. */
  readonly size: number;
}

const integerTag = 2;
const sequenceTag = 16;
const truncated = 'syntax error: truncated tag or length';
const noFieldOptions =
  '{optional:false explicit:false application:false private:false defaultValue:<nil> tag:<nil> stringType:0 timeType:0 set:false omitEmpty:false}';

/** Returns the header of a DER value, or the reason why it is invalid. */
function readHeader(bytes: Buffer): Header | string {
  const [first, second] = bytes;
  if (first === undefined) return 'syntax error: sequence truncated';
  if (second === undefined) return truncated;
  if (second === 0x80) return 'syntax error: indefinite length found (not DER)';
  const size = second < 0x80 ? 2 : 2 + (second & 0x7f);
  let length = second < 0x80 ? second : 0;
  for (const byte of bytes.subarray(2, size)) {
    if (length >= 2 ** 23) return 'structure error: length too large';
    length = length * 256 + byte;
    if (length === 0) return 'structure error: superfluous leading zeros in length';
  }
  if (size > bytes.length) return truncated;
  if (size > 2 && length < 0x80) return 'structure error: non-minimal length';
  return { tagClass: first >> 6, tag: first & 0x1f, isCompound: (first & 0x20) !== 0, length, size };
}

/** Checks that the bytes start with nested sequences, named as Go's structs, and then with an integer. */
export function structProblem(bytes: Buffer, structs: readonly string[]): string | undefined {
  const header = readHeader(bytes);
  if (typeof header === 'string') return `asn1: ${header}`;
  const { tagClass, tag, isCompound, length, size } = header;
  const [name, ...inner] = structs;
  const expected = name === undefined ? integerTag : sequenceTag;
  if (tagClass !== 0 || tag !== expected || isCompound !== (expected === sequenceTag)) {
    const found = `{class:${tagClass} tag:${tag} length:${length} isCompound:${isCompound}}`;
    return `asn1: structure error: tags don't match (${expected} vs ${found}) ${noFieldOptions} ${name ?? 'int'} @${size}`;
  }
  if (size + length > bytes.length) return 'asn1: syntax error: data truncated';
  return name === undefined ? undefined : structProblem(bytes.subarray(size, size + length), inner);
}

/** The values inside a sequence, or `undefined` if the bytes are not an intact sequence. */
function membersOf(bytes: Buffer | undefined): Buffer[] | undefined {
  try {
    return bytes?.[0] === 0x30 ? childrenOf(bytes) : undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

export function certificateProblem(bytes: Buffer): string | undefined {
  const outer = membersOf(bytes);
  if (outer === undefined) return 'x509: malformed certificate';
  const content = membersOf(outer[0]);
  if (content === undefined) return 'x509: malformed tbs certificate';
  const [serial, algorithm] = content.slice(content[0]?.[0] === 0xa0 ? 1 : 0);
  if (serial?.[0] !== integerTag) return 'x509: malformed serial number';
  if (algorithm?.[0] !== 0x30) return 'x509: malformed signature algorithm identifier';
  return outer[1]?.equals(algorithm)
    ? undefined
    : "x509: inner and outer signature algorithm identifiers don't match";
}
