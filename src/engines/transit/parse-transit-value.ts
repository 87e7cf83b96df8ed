import { InvalidInputError } from '../../core/errors.ts';

/**
 * Returns the key version and the raw bytes of a ciphertext, a signature or an HMAC, without a request. Use
 * it to find values that need a rewrap, or to check a signature with another library.
 *
 * @example
 * ```ts
 * const { keyVersion } = parseTransitValue(await transit(vault).encrypt('app', 'hello'));
 * ```
 */
export function parseTransitValue(value: string): {
  readonly keyVersion: number;
  readonly bytes: Uint8Array;
} {
  const [prefix, version] = /^vault:v(\d+):(?=.)/.exec(value) ?? [];
  try {
    if (prefix === undefined) throw new SyntaxError();
    // Signatures for JWS use the URL-safe alphabet.
    const bytes = Uint8Array.fromBase64(value.slice(prefix.length).replaceAll('-', '+').replaceAll('_', '/'));
    return { keyVersion: Number(version), bytes };
  } catch {
    throw new InvalidInputError('value', 'must be a prefix such as "vault:v1:" followed by base64');
  }
}
