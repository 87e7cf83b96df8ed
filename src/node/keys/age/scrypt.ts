import { randomBytes, scrypt } from 'node:crypto';
import { encrypt, zeroNonce } from './cipher.ts';
import { base64Text, type Stanza } from './header.ts';

const label = 'age-encryption.org/v1/scrypt';

/** The work factor of `age -p`. Each guess of a passphrase costs 256 MiB and about a second. */
const workFactor = 18;

/**
 * Wraps the file key with a passphrase. Like age, it uses the passphrase as UTF-8 and does not normalize it.
 */
export async function wrapWithPassphrase(fileKey: Uint8Array, passphrase: string): Promise<Stanza> {
  const salt = randomBytes(16);
  const cost = { N: 2 ** workFactor, r: 8, p: 1, maxmem: 257 << 20 };
  const wrapKey = await new Promise<Buffer>((resolve, reject) => {
    scrypt(passphrase, Buffer.concat([Buffer.from(label), salt]), 32, cost, (error, key) =>
      error === null ? resolve(key) : reject(error),
    );
  });
  const body = encrypt(wrapKey, zeroNonce, fileKey);
  wrapKey.fill(0);
  return { args: ['scrypt', base64Text(salt), String(workFactor)], body };
}
