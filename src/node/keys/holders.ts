import { InvalidInputError } from '../../core/errors.ts';
import { rejectKeyMaterial } from '../../core/key-material.ts';
import type { Secret } from '../../core/secret.ts';
import { isSameRecipient, readRecipient } from './age/x25519.ts';
import { primaryPgpKey, readPgpKey } from './pgp-text.ts';

/** A person who keeps one key share, encrypted with age. */
export interface AgeHolder {
  /** The name of the holder, which appears in their files and file names. */
  readonly name: string;
  /** The public key that `age-keygen` prints: `age1…`. */
  readonly age: string;
}

/** A person who keeps one key share that the server encrypts with PGP. */
export interface PgpHolder {
  readonly name: string;
  /** The public key, as `gpg --armor --export ID` prints it, or the base64 text of the binary key. */
  readonly pgp: string;
}

/** A person without a key pair. Their key share is encrypted with age under a passphrase. */
export interface PassphraseHolder {
  readonly name: string;
  /**
   * `true` prompts the holder twice on the terminal. Pass a function to obtain the passphrase in another way.
   * Either happens only when new keys are about to be generated. A passphrase must have at least 12
   * characters. A function is called once, so it should ask for confirmation itself. Encryption needs 256 MiB
   * of memory for scrypt. Passphrases can be mixed with age keys, but not with PGP.
   */
  readonly passphrase: boolean | (() => string | Secret | Promise<string | Secret>);
}

/** A person with a key pair. */
export type Holder = AgeHolder | PgpHolder;

/** A holder whose public key has been parsed, and differs from those of the other holders. */
export interface CheckedHolder {
  readonly name: string;
  /** The name without characters that are special to a file system or a shell. */
  readonly fileName: string;
  readonly age?: Uint8Array;
  /** Base64 of the binary key, as `pgp_keys` takes it. */
  readonly pgp?: string;
  readonly passphrase?: PassphraseHolder['passphrase'];
}

/**
 * Validates the holders, and parses their public keys.
 *
 * @throws {@link InvalidInputError} naming the holder whose key is invalid or duplicated.
 */
export function checkHolders(holders: readonly (Holder | PassphraseHolder)[]): CheckedHolder[] {
  if (!Array.isArray(holders) || holders.length < 2 || holders.length > 255)
    throw new InvalidInputError('holders', 'must be 2 to 255 people; a single one could lose everything');
  const checked: CheckedHolder[] = [];
  for (const [index, holder] of holders.entries()) {
    const one = checkHolder(holder, `holders[${index}]`);
    for (const other of checked) {
      if (other.fileName.toLowerCase() === one.fileName.toLowerCase())
        throw new InvalidInputError(
          one.name,
          `has the same name as ${other.name}; add a surname or a number`,
        );
      if ((other.pgp === undefined) !== (one.pgp === undefined))
        throw new InvalidInputError(
          one.name,
          `uses another tool than ${other.name}; either all use age, or all use PGP`,
        );
      if (isSameKey(one, other))
        throw new InvalidInputError(
          one.name,
          `has the same public key as ${other.name}; each needs a key of their own`,
        );
    }
    checked.push(one);
  }
  return checked;
}

export function checkHolder(holder: Holder | PassphraseHolder, where: string): CheckedHolder {
  const name = checkLine(holder?.name, `${where}.name`);
  // Combining marks are kept, because many writing systems use them for vowels or tones.
  const fileName = name
    .normalize()
    .replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    .replaceAll(/^-|-$/g, '');
  if (fileName === '') throw new InvalidInputError(`${where}.name`, 'must have a letter or a digit');
  const { passphrase, age, pgp } = holder as Partial<AgeHolder & PgpHolder & PassphraseHolder>;
  if (passphrase === true || typeof passphrase === 'function') {
    if (!age && !pgp) return { name, fileName, passphrase };
    throw new InvalidInputError(
      name,
      'has a public key and "passphrase", but an envelope takes only one; remove the other',
    );
  }
  if ('age' in holder) return { name, fileName, age: readRecipient(holder.age, `${name}.age`) };
  if ('pgp' in holder)
    return { name, fileName, pgp: readPgpKey(holder.pgp, `${name}.pgp`).toString('base64') };
  if (!passphrase)
    throw new InvalidInputError(name, 'needs a public key: "age" or "pgp"; or set "passphrase" to true');
  throw new InvalidInputError(
    `${name}.passphrase`,
    'must be true, to ask on the terminal, or a function that returns it; never write a passphrase into the list of holders',
  );
}

/** Validates text that must fit on one line of a letter. */
export function checkLine(text: unknown, where: string): string {
  rejectKeyMaterial(where, String(text), 'pass a name');
  if (
    typeof text === 'string' &&
    text.trim() !== '' &&
    text.length <= 100 &&
    // The zero-width joiner and non-joiner are allowed, because Persian and Indic names need them.
    !/(?!\p{Join_Control})[\p{C}\u2028\u2029]/u.test(text)
  )
    return text.trim();
  throw new InvalidInputError(where, 'must be one line of at most 100 characters');
}

function isSameKey(one: CheckedHolder, other: CheckedHolder): boolean {
  if (one.age !== undefined && other.age !== undefined) return isSameRecipient(one.age, other.age);
  if (one.pgp === undefined || other.pgp === undefined) return false;
  return primaryPgpKey(one.pgp).equals(primaryPgpKey(other.pgp));
}
