import { randomBytes } from 'node:crypto';
import { writeArmor } from './armor.ts';
import { writeHeader } from './header.ts';
import { sealPayload } from './payload.ts';
import { wrapFileKey } from './x25519.ts';

/**
 * Encrypts for one recipient, as an armored file in the age v1 format. `age`, `rage` and every other tool for that
 * format opens it.
 *
 * @param recipient - as `readRecipient` returns it.
 */
export function sealAge(content: Uint8Array, recipient: Uint8Array): string {
  const fileKey = randomBytes(16);
  try {
    const header = writeHeader([wrapFileKey(fileKey, recipient)], fileKey);
    return writeArmor(Buffer.concat([header, sealPayload(content, fileKey)]));
  } finally {
    fileKey.fill(0);
  }
}
