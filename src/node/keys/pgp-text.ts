import { InvalidInputError } from '../../core/errors.ts';

const begin = '-----BEGIN PGP PUBLIC KEY BLOCK-----';
const end = '-----END PGP PUBLIC KEY BLOCK-----';

/**
 * Converts an armored or base64 public PGP key to the binary form that servers accept. `init` checks whether
 * the key can encrypt.
 */
export function readPgpKey(text: string, where: string): Buffer {
  if (typeof text !== 'string') throw new InvalidInputError(where, 'must be a string with a public PGP key');
  if (text.includes('PRIVATE KEY'))
    throw new InvalidInputError(
      where,
      'is a secret key. Its holder must never hand it out; give the public one',
    );
  const armored = armoredBody(text);
  // Headers end at an empty line; the last line, which begins with "=", is a checksum.
  const lines = (armored ?? text)
    .replaceAll('\r', '')
    .replace(/^[\s\S]*?\n[ \t]*\n/, '')
    .split('\n')
    .map(line => line.trim());
  const base64 = lines
    .filter(line => armored === undefined || !line.startsWith('='))
    .join('')
    .trim();
  const key = /^[A-Za-z0-9+/]+={0,2}$/.test(base64) ? Buffer.from(base64, 'base64') : undefined;
  // The first packet must be a public key (tag 6), in the old or the new packet format.
  const tag =
    key === undefined
      ? 0
      : (key[0] as number) & 0x40
        ? (key[0] as number) & 0x3f
        : ((key[0] as number) >> 2) & 15;
  if (key !== undefined && key.length > 50 && tag === 6) return key;
  throw new InvalidInputError(where, 'is not a public PGP key; give what "gpg --armor --export ID" prints');
}

function armoredBody(text: string): string | undefined {
  const beginAt = text.indexOf(begin);
  const endAt = text.indexOf(end, beginAt + begin.length);
  return beginAt < 0 || endAt < 0 ? undefined : text.slice(beginAt + begin.length, endAt);
}

/**
 * Returns the primary key packet of a base64 key. The packets after it are dropped, because they can differ
 * between exports.
 */
export function primaryPgpKey(text: string): Buffer {
  const key = Buffer.from(text, 'base64');
  const [head, first, second] = key as unknown as [number, number, number];
  // The header of an old-format packet states the size of its length field. In the new format, a packet of
  // this size has a one-byte length, or a two-byte length from 192 on.
  const old = (head & 0x40) === 0;
  const size = old ? 1 << (head & 3) : first < 192 ? 1 : 2;
  const length = old ? key.readUIntBE(1, size) : size === 1 ? first : ((first - 192) << 8) + second + 192;
  return key.subarray(1 + size, 1 + size + length);
}

/** Encodes a PGP message as ASCII armor. `gpg -d` decrypts it even if other text precedes it. */
export function writePgpMessage(message: Uint8Array): string {
  const lines =
    Buffer.from(message)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  const checksum = Buffer.alloc(3);
  checksum.writeUIntBE(crc24(message), 0, 3);
  return [
    '-----BEGIN PGP MESSAGE-----',
    '',
    ...lines,
    `=${checksum.toString('base64')}`,
    '-----END PGP MESSAGE-----',
    '',
  ].join('\n');
}

function crc24(bytes: Uint8Array): number {
  let sum = 0xb704ce;
  for (const byte of bytes) {
    sum ^= byte << 16;
    for (let bit = 0; bit < 8; bit++) {
      sum <<= 1;
      if (sum & 0x1000000) sum ^= 0x1864cfb;
    }
  }
  return sum;
}
