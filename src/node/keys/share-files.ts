import { basename } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import type { HeldShare } from '../../lifecycle/index.ts';
import { decodeText } from '../files/decode-text.ts';
import { readSmallFile } from '../files/read-small-file.ts';
import { begin } from './age/armor.ts';
import { versionLine } from './age/header.ts';

/** A share as text has 67 bytes; this leaves room for a letter that is passed by mistake. */
const largestBytes = 1 << 14;

/**
 * Supplies key shares that their holders have opened, one from each file, to procedures that take shares from a source.
 * A mounted Docker or Kubernetes secret is such a file. Messages name the file.
 *
 * @throws {@link InvalidInputError} when a file cannot be read or is still encrypted.
 */
export async function* shareFiles(paths: Iterable<string>): AsyncGenerator<HeldShare, void, undefined> {
  for (const path of paths) {
    const bytes = await readSmallFile(path, path, largestBytes);
    // Without --armor, age writes bytes that are not text.
    const isBinary = bytes.indexOf(versionLine) === 0;
    const text = isBinary ? bytes.toString('latin1') : decodeText(bytes, path).trim();
    bytes.fill(0);
    if (/^age-encryption|-----BEGIN/.test(text))
      throw new InvalidInputError(
        path,
        `is still encrypted; its holder opens it with "${commandFor(text, path)}"`,
      );
    yield { holder: basename(path), share: new Secret(text) };
  }
}

function commandFor(text: string, path: string): string {
  if (text.includes('-----BEGIN PGP')) return `gpg -d ${basename(path)}`;
  // age refuses a letter, which names the file to open instead.
  const ofLetter = /age -d (?:-i key\.txt )?\S+\.age/.exec(text)?.[0];
  const header = text.startsWith(begin) ? Buffer.from(text.slice(begin.length), 'base64') : text;
  return ofLetter ?? `age -d ${header.includes('\n-> scrypt ') ? '' : '-i key.txt '}${basename(path)}`;
}
