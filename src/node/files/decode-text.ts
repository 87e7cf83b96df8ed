import { InvalidInputError } from '../../core/errors.ts';
import { encodingOf } from '../../core/text-encoding.ts';

/**
 * The text of a file as people save them: UTF-8, with or without a byte order mark, or UTF-16 as Notepad and
 * PowerShell write it.
 *
 * @param where - the file or the setting, for the error.
 * @throws {@link InvalidInputError} when it is neither. A code page ("ANSI") is never guessed.
 */
export function decodeText(bytes: Uint8Array, where: string): string {
  const encoding = encodingOf(bytes);
  let text: string | undefined;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes); // drops the mark
  } catch {
    // not in this encoding
  }
  if (text === undefined || text.includes('\0')) {
    const problem = encoding === 'utf-8' ? 'is not UTF-8 (perhaps "ANSI")' : `is not valid ${encoding}`;
    throw new InvalidInputError(where, `${problem}; save it as UTF-8`);
  }
  return text;
}
