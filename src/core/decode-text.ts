import { InvalidInputError } from './errors.ts';

const decoder: TextDecoder = /* @__PURE__ */ new TextDecoder('utf-8', { fatal: true });

/**
 * Decodes a text file, without its byte order mark.
 *
 * @param where - The file or the setting to name in the error.
 * @throws {@link InvalidInputError} if it is not UTF-8.
 */
export function decodeText(bytes: Uint8Array, where: string): string {
  const text = decodeUtf8(bytes);
  // ASCII in UTF-16 without a byte order mark is valid UTF-8, with a NUL beside each character.
  if (text === undefined || text.includes('\0')) throw notUtf8(where);
  return text;
}

/** Returns `undefined` for invalid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

export function notUtf8(where: string): InvalidInputError {
  return new InvalidInputError(where, 'is not UTF-8 (perhaps UTF-16 or "ANSI"); save it as UTF-8');
}
