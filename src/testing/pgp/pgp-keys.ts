import type { Random } from '../controls/seeded-random.ts';
import { decodeBase64 } from '../wire/go-base64.ts';
import { encryptMessage } from './encrypt-message.ts';
import { encryptionKeyOf } from './encryption-key.ts';
import { PgpProblem } from './pgp-problem.ts';
import { type Entity, readEntity } from './read-entity.ts';

/** Parses base64-encoded public PGP keys as the servers do. Throws a `PgpProblem` with the servers' message. */
export function readPgpKeys(keys: readonly string[]): readonly Entity[] {
  return keys.map(key => {
    const bytes = decodeBase64(key);
    if ('badByte' in bytes) {
      throw new PgpProblem(
        `error decoding given PGP key: illegal base64 data at input byte ${bytes.badByte}`,
      );
    }
    try {
      return readEntity(bytes);
    } catch (error) {
      if (!(error instanceof PgpProblem)) throw error;
      throw new PgpProblem(`error parsing given PGP key: ${error.text}`);
    }
  });
}

/** The fingerprints of the keys themselves, not of the subkeys used for encryption. */
export function pgpFingerprints(keys: readonly string[]): readonly string[] {
  return readPgpKeys(keys).map(({ key }) => key.fingerprint.toHex());
}

/** Why keys cannot be parsed. `undefined` if they can. */
export function pgpKeysProblem(keys: readonly string[]): string | undefined {
  try {
    readPgpKeys(keys);
    return undefined;
  } catch (error) {
    if (error instanceof PgpProblem) return error.text;
    throw error;
  }
}

/** Why nothing can be encrypted to keys that are valid otherwise. `undefined` if it can. */
export function encryptionProblem(keys: readonly string[], nowMs: number): string | undefined {
  try {
    for (const entity of readPgpKeys(keys)) encryptionKeyOf(entity, nowMs);
    return undefined;
  } catch (error) {
    if (!(error instanceof PgpProblem)) throw error;
    return `error setting up encryption for PGP message: ${error.text}`;
  }
}

/** Encrypts each text to the key at the same index. Check the keys with `encryptionProblem` first. */
export function encryptToPgpKeys(
  texts: readonly string[],
  keys: readonly string[],
  by: { readonly random: Random; readonly nowMs: number },
): readonly Uint8Array[] {
  return readPgpKeys(keys).map((entity, index) => {
    const key = encryptionKeyOf(entity, by.nowMs);
    return encryptMessage(key, Buffer.from(texts[index] ?? ''), by.random);
  });
}
