import { randomBytes, scrypt } from 'node:crypto';
import { writeArmor } from './armor.ts';
import { encrypt, zeroNonce } from './cipher.ts';
import { base64Text, type Stanza, writeHeader } from './header.ts';
import { sealPayload } from './payload.ts';
import { wrapFileKey } from './x25519.ts';

const scryptLabel = 'age-encryption.org/v1/scrypt';

/** The work factor of `age -p`. Each guess of a passphrase costs 256 MiB and about a second. */
const workFactor = 18;

/** The key of one file, both in plaintext and wrapped for its recipient. */
export interface FileKey {
  readonly key: Uint8Array;
  readonly stanza: Stanza;
}

/**
 * Encrypts content for one recipient as an armored file in the age v1 format, which `age`, `rage` and other
 * implementations can decrypt.
 *
 * @param recipient - A public key as `readRecipient` returns it.
 */
export async function sealAge(content: Uint8Array, recipient: Uint8Array): Promise<string> {
  const key = randomBytes(16);
  try {
    return await sealWithFileKey(content, { key, stanza: await wrapFileKey(key, recipient) });
  } finally {
    key.fill(0);
  }
}

/**
 * Runs the slow key derivation for a passphrase, which does not need the content yet. Zero `key` after use.
 */
export async function passphraseFileKey(passphrase: string): Promise<FileKey> {
  const key = randomBytes(16);
  return { key, stanza: await wrapWithPassphrase(key, passphrase) };
}

/** It reads `key` only before its first `await`, so another save may zero that meanwhile. */
export async function sealWithFileKey(content: Uint8Array, { key, stanza }: FileKey): Promise<string> {
  return writeArmor(Buffer.concat([writeHeader([stanza], key), await sealPayload(content, key)]));
}

/**
 * Wraps the file key with a passphrase. Like age, it uses the passphrase as UTF-8 and does not normalize it.
 */
async function wrapWithPassphrase(fileKey: Uint8Array, passphrase: string): Promise<Stanza> {
  const salt = randomBytes(16);
  const cost = { N: 2 ** workFactor, r: 8, p: 1, maxmem: 257 << 20 };
  const wrapKey = await new Promise<Buffer>((resolve, reject) => {
    scrypt(passphrase, Buffer.concat([Buffer.from(scryptLabel), salt]), 32, cost, (error, key) =>
      error ? reject(error) : resolve(key),
    );
  });
  const body = await encrypt(wrapKey, zeroNonce, fileKey);
  wrapKey.fill(0);
  return { args: ['scrypt', base64Text(salt), String(workFactor)], body };
}
