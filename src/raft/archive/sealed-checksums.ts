import { concatBytes } from '../../core/bytes.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { problem, type SnapshotProblem } from './problem.ts';
import { protobufFields, varintBytes, writeVarint } from './protobuf.ts';

const nonceBytes = 12;
const tagBytes = 16;
/** Field numbers of the blob that server seals write. */
const Blob = { ciphertext: 1, iv: 2, wrapped: 4, keyInfo: 5 } as const;

/** Throws if the combined unseal key or the nonce has an invalid type or length. */
export function checkSeal(unsealKey: Uint8Array, nonce?: Uint8Array): void {
  if (!(unsealKey instanceof Uint8Array) || ![16, 24, 32].includes(unsealKey.length)) {
    throw new InvalidInputError(
      'unsealKey',
      'not an AES key of 16, 24 or 32 bytes; combine the shares first',
    );
  }
  if (nonce !== undefined && nonce.length !== nonceBytes)
    throw new InvalidInputError('nonce', 'not 12 bytes');
}

/** Imports the combined unseal key. An invalid key throws synchronously, instead of rejecting the promise. */
export function importUnsealKey(unsealKey: Uint8Array): Promise<CryptoKey> {
  checkSeal(unsealKey);
  return crypto.subtle.importKey('raw', unsealKey.slice(), 'AES-GCM', false, ['encrypt', 'decrypt']);
}

/**
 * Decrypts SHA256SUMS.sealed of a cluster with a Shamir seal. Returns the checksums in it, or the problem
 * that prevents this.
 */
export async function decryptChecksums(
  blob: Uint8Array,
  unsealKey: CryptoKey,
): Promise<Uint8Array | SnapshotProblem> {
  const fields = protobufFields(blob);
  const bytesOf = (field: number): Uint8Array | undefined => {
    const value = fields?.find(one => one.field === field)?.value;
    return typeof value === 'object' ? value : undefined;
  };
  const sealed = bytesOf(Blob.ciphertext);
  const byKms = bytesOf(Blob.iv) !== undefined || (bytesOf(Blob.keyInfo)?.length ?? 0) > 0;
  const malformed = (detail: string) => problem({ code: 'sealed-sums-malformed', detail });
  if (sealed === undefined) return malformed('not in the format that servers write');
  if (sealed.length < nonceBytes + tagBytes && !byKms) return malformed('too short to be sealed');
  try {
    const iv = sealed.slice(0, nonceBytes);
    const data = sealed.slice(nonceBytes);
    return new Uint8Array(await crypto.subtle.decrypt({ name: 'AES-GCM', iv }, unsealKey, data));
  } catch {
    if (byKms)
      return malformed(
        'encrypted by a KMS (auto-unseal); only a server with that seal, or openSnapshot, can decrypt it',
      );
    return problem({ code: 'sealed-sums-refused' });
  }
}

/**
 * Encrypts SHA256SUMS as a server with a Shamir seal does: with AES-256-GCM under the unseal key, nonce
 * first, in a protobuf blob. Vault writes one more field than OpenBao.
 */
export async function encryptChecksums(
  checksums: Uint8Array,
  seal: {
    readonly unsealKey: Uint8Array;
    readonly flavor: 'openbao' | 'vault';
    readonly nonce?: Uint8Array | undefined;
  },
): Promise<Uint8Array> {
  const key = await importUnsealKey(seal.unsealKey);
  const iv = seal.nonce?.slice() ?? crypto.getRandomValues(new Uint8Array(nonceBytes));
  const sealed = new Uint8Array(await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, key, checksums.slice()));
  const length = iv.length + sealed.length;
  const head = new Uint8Array(1 + varintBytes(length));
  head[0] = (Blob.ciphertext << 3) | 2;
  writeVarint(head, 1, length);
  const emptyKeyInfo = [(Blob.keyInfo << 3) | 2, 0];
  const tail = seal.flavor === 'vault' ? [Blob.wrapped << 3, 1, ...emptyKeyInfo] : emptyKeyInfo;
  return concatBytes([head, iv, sealed, Uint8Array.from(tail)]);
}
