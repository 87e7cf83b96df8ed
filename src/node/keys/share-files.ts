import { basename } from 'node:path';
import { decodeText } from '../../core/decode-text.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { Secret } from '../../core/secret.ts';
import type { HeldShare } from '../../lifecycle/index.ts';
import { readSmallFile } from '../files/read-small-file.ts';
import { redactPath } from '../files/redact-path.ts';
import { begin } from './age/armor.ts';
import { versionLine } from './age/header.ts';

/**
 * A share has 67 bytes as text. The limit is higher so that a letter that is passed by mistake gets a helpful
 * error.
 */
const maxBytes = 1 << 14;

/**
 * Returns a source of key shares that reads one decrypted share from each file, such as a mounted Docker or
 * Kubernetes secret. Messages identify each share by its file name.
 *
 * @throws {@link InvalidInputError} if a file cannot be read or is still encrypted.
 *
 * @example
 * ```ts
 * await unsealNode(vault, shareFiles(['/run/secrets/share-1', '/run/secrets/share-2']));
 * ```
 */
export async function* shareFiles(paths: Iterable<string>): AsyncGenerator<HeldShare, void, undefined> {
  rejectExtra('shareFiles', arguments[1]);
  if (typeof paths === 'string') throw new InvalidInputError('paths', 'must be an array of file names');
  for (const path of paths) {
    const bytes = await readSmallFile(path, redactPath(path), maxBytes);
    // Without --armor, age writes binary output.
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
  if (text.includes('-----BEGIN PGP')) return `gpg -d ${shellWord(basename(path))}`;
  // age cannot decrypt a letter, so the command is taken from the letter, which names the right file.
  const ofLetter = /age -d (?:-i key\.txt )?[\p{L}\p{M}\p{N}-]+\.age/u.exec(text)?.[0];
  const header = text.startsWith(begin) ? Buffer.from(text.slice(begin.length), 'base64') : text;
  return (
    ofLetter ?? `age -d ${header.includes('\n-> scrypt ') ? '' : '-i key.txt '}${shellWord(basename(path))}`
  );
}

/** Returns a file name that a shell passes on unchanged, and that a command does not take for an option. */
function shellWord(name: string): string {
  const word = name.startsWith('-') ? `./${name}` : name;
  return /^[\p{L}\p{M}\p{N}./_-]+$/u.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
