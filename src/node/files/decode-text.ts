import { InvalidInputError } from '../../core/errors.ts';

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

/** By the mark; without one, by the zero byte that UTF-16 has in every ASCII character. */
function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}
