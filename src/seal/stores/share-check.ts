import { InvalidInputError } from '../../core/errors.ts';

/** Check codes are stored, so this text must not change: a different text gives different codes. */
const purpose = 'vault-lifecycle: check code of a key share, version 1';

/**
 * Computes the 16-character check code of a key share, which verifies that someone has the share they were
 * given. A share is 32 random bytes and the code reveals nothing about it, so the code may be public.
 *
 * @example
 * ```ts
 * const codes = await Promise.all(shares.map(share => shareCheck(parseShare(share))));
 * ```
 */
export async function shareCheck(share: Uint8Array): Promise<string> {
  if (typeof share === 'string')
    throw new InvalidInputError(
      'share',
      'must be a Uint8Array; parseShare creates one from hex or base64 text',
    );
  const algorithm = { name: 'HMAC', hash: 'SHA-256' };
  const bytes = Uint8Array.from(share);
  const key = await crypto.subtle.importKey('raw', bytes, algorithm, false, ['sign']);
  bytes.fill(0);
  const code = await crypto.subtle.sign('HMAC', key, new TextEncoder().encode(purpose));
  return new Uint8Array(code, 0, 8).toHex();
}
