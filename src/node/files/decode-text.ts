import { InvalidInputError } from '../../core/errors.ts';
import { encodingOf } from '../../core/text-encoding.ts';

/**
 * Decodes a text file in the encodings that people commonly save: UTF-8 with or without a byte order mark, or
 * UTF-16 as Notepad and PowerShell write it.
 *
 * @param where - The file or the setting to name in the error.
 * @throws {@link InvalidInputError} for any other encoding. A code page ("ANSI") is never guessed.
 */
export function decodeText(bytes: Uint8Array, where: string): string {
  const encoding = encodingOf(bytes);
  let text: string | undefined;
  try {
    // The decoder drops the byte order mark.
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    // The invalid encoding is reported below.
  }
  if (text === undefined || text.includes('\0')) {
    const problem = encoding === 'utf-8' ? 'is not UTF-8 (perhaps "ANSI")' : `is not valid ${encoding}`;
    throw new InvalidInputError(where, `${problem}; save it as UTF-8`);
  }
  return text;
}
