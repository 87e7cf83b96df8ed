import { fromBase64 } from '../../core/bytes.ts';
import { Secret } from '../../core/secret.ts';

export const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/** Made here, so that no answer ever has both halves of the token. */
export function oneTimePassword(length: number): string {
  let text = '';
  while (text.length < length) {
    for (const byte of crypto.getRandomValues(new Uint8Array(64))) {
      // Bytes past the last whole alphabet would favour its first letters.
      if (byte < 248 && text.length < length) text += letters[byte % 62];
    }
  }
  return text;
}

/** The token is the encoded one, xor the one-time password. */
export function decode(encoded: string, otp: string): Secret {
  const bytes = fromBase64(encoded);
  const text = Array.from(bytes, (byte, at) => String.fromCharCode(byte ^ otp.charCodeAt(at))).join('');
  bytes.fill(0);
  return new Secret(text);
}
