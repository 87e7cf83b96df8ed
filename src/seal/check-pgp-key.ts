import { InvalidInputError } from '../core/errors.ts';

/** The IDs of the OpenPGP algorithms that can encrypt: RSA, Elgamal, ECDH, X25519 and X448. */
const encrypting = new Set([1, 2, 16, 18, 25, 26]);
const encryptCommunications = 0x04;

interface Packet {
  readonly tag: number;
  readonly body: Uint8Array;
}

/** The properties of one key or subkey, taken from its packet and the signatures that follow it. */
interface PgpKeyInfo {
  readonly algorithm: number;
  readonly createdSeconds: number;
  flags: number | undefined;
  /** Seconds from creation to expiry. If it is 0 or absent, the key never expires. */
  lifetimeSeconds: number | undefined;
  signedSeconds: number;
  revoked: boolean;
}

/**
 * Rejects a PGP public key that a server could not encrypt to. The server would notice only after it has
 * initialized its barrier. Nobody would then hold a key, and the cluster would have to be wiped. This checks
 * the structure, algorithm, key flags, expiry and revocation as the key states them, but does not verify
 * signatures.
 *
 * @param key - The binary (not armored) public key in standard base64, as the server expects it.
 */
export function checkPgpKey(key: unknown, where: string, nowMs: number = Date.now()): void {
  const invalid = (problem: string): InvalidInputError => new InvalidInputError(where, problem);
  if (typeof key !== 'string' || key === '')
    throw invalid('must be the base64 text of a binary PGP public key');
  if (key.startsWith('keybase:'))
    throw invalid('is a Keybase name, which only the CLI looks up; pass the key itself');
  if (key.includes('-----BEGIN'))
    throw invalid('is armored; pass the base64 of the binary key (gpg --export ID | base64 -w0)');
  let bytes: Uint8Array;
  try {
    bytes = Uint8Array.fromBase64(key);
  } catch {
    throw invalid('is not base64');
  }
  const packets = readPackets(bytes);
  if (packets === undefined) throw invalid('is not a PGP key, or is truncated');
  if (packets.some(({ tag }) => tag === 5 || tag === 7))
    throw invalid('is a secret key; never hand that out, export the public one');
  if (packets[0]?.tag !== 6) throw invalid('does not begin with a public key');

  const [primary, ...subkeys] = readKeys(packets);
  const nowSeconds = Math.floor(nowMs / 1000);
  if (primary === undefined) throw invalid('does not begin with a public key of a version this server knows');
  if (primary.revoked) throw invalid('is revoked');
  if (primary.createdSeconds > nowSeconds)
    throw invalid(
      'is dated in the future; compare the clocks of this machine and of the one that created it',
    );
  if (expired(primary, nowSeconds)) throw invalid('has expired');
  const usable = [primary, ...subkeys].some(
    candidate =>
      encrypting.has(candidate.algorithm) &&
      candidate.flags !== undefined &&
      (candidate.flags & encryptCommunications) !== 0 &&
      !candidate.revoked &&
      !expired(candidate, nowSeconds),
  );
  if (!usable) {
    throw invalid(
      'cannot encrypt: it has no valid encryption key (is it expired or revoked?). The server would notice only when ' +
        'it is too late, and all key shares would be lost',
    );
  }
}

function expired(key: PgpKeyInfo, nowSeconds: number): boolean {
  return (
    key.createdSeconds > nowSeconds ||
    (!!key.lifetimeSeconds && key.createdSeconds + key.lifetimeSeconds <= nowSeconds)
  );
}

function readPackets(bytes: Uint8Array): Packet[] | undefined {
  const packets: Packet[] = [];
  for (let at = 0; at < bytes.length;) {
    const head = bytes[at++] as number;
    if ((head & 0x80) === 0) return undefined;
    const isNewFormat = (head & 0x40) !== 0;
    const tag = isNewFormat ? head & 0x3f : (head >> 2) & 0x0f;
    let length: number | undefined;
    if (isNewFormat) {
      const first = bytes[at] ?? 224;
      if (first >= 224 && first < 255) return undefined; // Keys never use partial lengths.
      const size = first < 192 ? 1 : first < 224 ? 2 : 5;
      length = readLength(bytes, at);
      at += size;
    } else {
      const size = [1, 2, 4][head & 3];
      if (size === undefined) return undefined;
      length = bigEndian(bytes, at, size);
      at += size;
    }
    if (length === undefined || at + length > bytes.length) return undefined;
    packets.push({ tag, body: bytes.subarray(at, at + length) });
    at += length;
  }
  return packets.length > 0 ? packets : undefined;
}

function readKeys(packets: readonly Packet[]): PgpKeyInfo[] {
  const keys: PgpKeyInfo[] = [];
  for (const { tag, body } of packets) {
    // An export by name may hold several keys; the server takes the first and leaves the rest unread.
    if (tag === 6 && keys.length > 0) return keys;
    if (tag === 6 || tag === 14) {
      const version = body[0];
      const createdSeconds = bigEndian(body, 1, 4);
      const algorithm = body[5];
      // Signatures apply to the key that precedes them. Skipping a key of an unknown version would attribute
      // its signatures to the previous key, so parsing stops here.
      if ((version !== 4 && version !== 6) || createdSeconds === undefined || algorithm === undefined)
        return keys;
      keys.push({
        algorithm,
        createdSeconds,
        flags: undefined,
        lifetimeSeconds: undefined,
        signedSeconds: -1,
        revoked: false,
      });
    } else if (tag === 2) {
      const key = keys.at(-1);
      if (key !== undefined) readSignature(body, key);
    }
  }
  return keys;
}

/** Applies a signature packet to `key`. The newest self-signature determines the key's usage and expiry. */
function readSignature(body: Uint8Array, key: PgpKeyInfo): void {
  const version = body[0];
  if (version !== 4 && version !== 6) return;
  const type = body[1] as number;
  if (type === 0x20 || type === 0x28) {
    key.revoked = true;
    return;
  }
  if (!(type >= 0x10 && type <= 0x13) && type !== 0x18 && type !== 0x1f) return;
  const width = version === 4 ? 2 : 4;
  const length = bigEndian(body, 4, width) ?? 0;
  const subpackets = body.subarray(4 + width, 4 + width + length);
  let signedSeconds = 0;
  let flags: number | undefined;
  let lifetimeSeconds: number | undefined;
  for (let at = 0; at < subpackets.length;) {
    const first = subpackets[at] as number;
    const size = readLength(subpackets, at);
    if (size === undefined || size === 0) return;
    at += first < 192 ? 1 : first < 255 ? 2 : 5;
    const kind = (subpackets[at] as number) & 0x7f;
    if (kind === 2) signedSeconds = bigEndian(subpackets, at + 1, 4) ?? 0;
    if (kind === 9) lifetimeSeconds = bigEndian(subpackets, at + 1, 4);
    if (kind === 27) flags = subpackets[at + 1];
    at += size;
  }
  // Signatures by others on the user id carry no key flags.
  if (flags === undefined || signedSeconds < key.signedSeconds) return;
  Object.assign(key, { signedSeconds, flags, lifetimeSeconds });
}

/** Reads a length in the encoding of new-format packets and of subpackets. */
function readLength(bytes: Uint8Array, at: number): number | undefined {
  const first = bytes[at] as number;
  if (first < 192) return first;
  if (first < 255) {
    const second = bytes[at + 1];
    return second === undefined ? undefined : ((first - 192) << 8) + second + 192;
  }
  return bigEndian(bytes, at + 1, 4);
}

function bigEndian(bytes: Uint8Array, at: number, size: number): number | undefined {
  if (at + size > bytes.length) return undefined;
  let value = 0;
  for (let index = at; index < at + size; index++) value = value * 256 + (bytes[index] as number);
  return value;
}
