import { randomBytes } from 'node:crypto';
import { writeArmor } from './armor.ts';
import { type Stanza, writeHeader } from './header.ts';
import { sealPayload } from './payload.ts';
import { wrapWithPassphrase } from './scrypt.ts';
import { wrapFileKey } from './x25519.ts';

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
export function sealAge(content: Uint8Array, recipient: Uint8Array): string {
  const key = randomBytes(16);
  try {
    return sealWithFileKey(content, { key, stanza: wrapFileKey(key, recipient) });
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

export function sealWithFileKey(content: Uint8Array, { key, stanza }: FileKey): string {
  return writeArmor(Buffer.concat([writeHeader([stanza], key), sealPayload(content, key)]));
}
