import { fromBase64 } from '../../core/bytes.ts';
import { Secret } from '../../core/secret.ts';

const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/**
 * Generates the one-time password on the client, so that no response contains both it and the encoded token.
 */
export function oneTimePassword(length: number): string {
  let text = '';
  while (text.length < length) {
    for (const byte of crypto.getRandomValues(new Uint8Array(64))) {
      // Bytes of 248 (4 * 62) and above are discarded, because they would bias the result to the first
      // letters.
      if (byte < 248 && text.length < length) text += letters[byte % 62];
    }
  }
  return text;
}

/** Decodes the root token, which the server has XORed with the one-time password. */
export function decode(encoded: string, otp: string): Secret {
  const bytes = fromBase64(encoded);
  const text = Array.from(bytes, (byte, at) => String.fromCharCode(byte ^ otp.charCodeAt(at))).join('');
  bytes.fill(0);
  return new Secret(text);
}
