import { InvalidInputError } from '../../core/errors.ts';
import { problem } from '../../raft/archive/problem.ts';
import { sameChecksums } from '../../raft/archive/sha256sums.ts';
import { SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import type { CeremonyReporter } from '../../seal/ceremony-event.ts';
import { describeSeal, type KeyMark } from '../../seal/key-generation/key-mark.ts';
import { keyGenerationOfRecords } from '../../seal/key-generation/key-records.ts';
import { hasRootKeyShares } from '../../seal/key-generation/root-key-shares.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { trySnapshotShares } from '../../seal/shares/try-snapshot-shares.ts';
import { unknownLayout, where } from './errors.ts';
import { type SnapshotIndex, sha256Hex } from './index-snapshot.ts';
import { decryptKeyring, decryptRecord, isRootKey, type Keyring, termOf } from './keyring.ts';
import { readJson, readKey } from './record-parsers.ts';
import { type BlobDecryptor, keyDecryptor, readBlob, type SealedBlob } from './seals.ts';

/** The seal of the cluster or of a namespace, with the keys that the caller supplied for it. */
export interface UnlockInput {
  readonly prefix: string;
  /** Its records below `core/`, with `core/seal-config` in plaintext. */
  readonly core: ReadonlyMap<string, Uint8Array>;
  /** The name of the option that supplied the shares, for error messages. */
  readonly option: string;
  readonly shares: ShareSource | undefined;
  readonly seal?: BlobDecryptor | undefined;
  /**
   * Set if the caller's own function decrypts, in which case no authentication tag vouches for the result.
   */
  readonly isSealAFunction?: boolean;
  readonly signal: AbortSignal | undefined;
  readonly onEvent: CeremonyReporter;
}

export interface Unlocked {
  readonly keyring: Keyring;
  readonly mark: KeyMark;
  readonly openBlob: BlobDecryptor;
  /** The holders whose shares are inconsistent with the shares that worked. */
  readonly wrongShares: readonly string[];
}

export const rootKeyRecord = 'core/hsm/barrier-unseal-keys';

/** Decrypts the root key with the shares or the seal, and then the keyring with the root key. */
export async function unlock(input: UnlockInput): Promise<Unlocked> {
  const mark = keyGenerationOfRecords(input.core);
  if (mark === undefined)
    throw unknownLayout(`${input.prefix}core/seal-config`, 'is missing or has an unknown form');
  if (hasRootKeyShares(input.core)) {
    return await tryShares(input, mark, async key => {
      const keyring = await unlockWithKey(input, key);
      return keyring && { keyring, mark, openBlob: await keyDecryptor(key) };
    });
  }
  const blob = readBlob(...recordOf(input, rootKeyRecord));
  const { stored, ...decrypted } = await (mark.seal === 'shamir' ? decryptWithShares : decryptWithSeal)(
    input,
    mark,
    blob,
  );
  return { ...decrypted, mark, keyring: await openKeyring(input, stored) };
}

/** Like {@link unlock}, for shares that are already combined. Returns `undefined` for a wrong key. */
export async function unlockWithKey(input: UnlockInput, unsealKey: Uint8Array): Promise<Keyring | undefined> {
  // Each import overwrites its argument, and the caller still needs the key.
  if (hasRootKeyShares(input.core)) {
    const record = recordOf(input, 'core/keyring');
    if (!(await isRootKey(unsealKey, ...record))) return undefined;
    return await decryptKeyring(new Uint8Array(unsealKey), ...record);
  }
  const openBlob = await keyDecryptor(new Uint8Array(unsealKey));
  const stored = await openBlob(readBlob(...recordOf(input, rootKeyRecord)));
  return stored && (await openKeyring(input, stored));
}

/** Decrypts the keyring with the plaintext of the root key's record, and overwrites that plaintext. */
async function openKeyring(input: UnlockInput, stored: Uint8Array): Promise<Keyring> {
  try {
    const rootKey = readKey(rootKeyRecord, readJson(rootKeyRecord, stored)[0]);
    return await decryptKeyring(rootKey, ...recordOf(input, 'core/keyring'));
  } finally {
    stored.fill(0);
  }
}

/**
 * Throws unless the sealed checksums decrypt and match. Only they prove that no record was removed or
 * replaced with an older one.
 *
 * @param hasExpectedHash - Whether the caller vouches for the file by passing its SHA-256.
 */
export async function checkSealedChecksums(
  index: SnapshotIndex,
  { openBlob, keyring, mark }: Unlocked,
  hasExpectedHash: boolean,
): Promise<void> {
  const blob = readBlob('SHA256SUMS.sealed', index.sealedChecksums);
  let checksums = await openBlob(blob);
  let detail =
    'the key that decrypts the records does not decrypt it, so they may have been changed; use another backup';
  // After a migration back to Shamir, servers seal the checksums with their stored copy of an earlier unseal
  // key.
  const copy = index.core.get('')?.get('core/shamir-kek');
  if (checksums === undefined && copy !== undefined && mark.seal === 'shamir') {
    const key = await decryptRecord(keyring, 'core/shamir-kek', copy);
    if (key.length === 32) checksums = await (await keyDecryptor(key))(blob);
    key.fill(0);
    // Anyone who had the keyring before its last rotation can forge such a copy, and other records along with
    // it.
    if (checksums !== undefined && !hasExpectedHash && termOf(copy) < Math.max(...keyring.keys())) {
      checksums = undefined;
      detail =
        'only a key from before the last keyring rotation decrypts it, so earlier shares could have forged it; if the cluster was migrated back to Shamir, pass the "expectedSha256" that you kept';
    }
  }
  if (checksums !== undefined && sameChecksums(checksums, index.checksums)) return;
  const found = problem(
    checksums ? { code: 'sealed-sums-mismatch' } : { code: 'sealed-sums-malformed', detail },
  );
  throw new SnapshotInvalidError(
    { ...index.verdict, ok: false, sealedSums: 'refused', problems: [found] },
    where,
  );
}

type Decrypted = Pick<Unlocked, 'openBlob' | 'wrongShares'> & { readonly stored: Uint8Array };

function decryptWithShares(input: UnlockInput, mark: KeyMark, blob: SealedBlob): Promise<Decrypted> {
  return tryShares(input, mark, async key => {
    const openBlob = await keyDecryptor(key);
    const stored = await openBlob(blob);
    return stored && { openBlob, stored };
  });
}

/**
 * Decrypts the root key with the seal. Recovery shares cannot decrypt anything, so any that are given are
 * only compared with the stored recovery key.
 */
async function decryptWithSeal(input: UnlockInput, mark: KeyMark, blob: SealedBlob): Promise<Decrypted> {
  const { seal: openBlob, shares } = input;
  const needs = `the snapshot needs ${describeSeal(mark)}`;
  if (openBlob === undefined)
    throw new InvalidInputError('seal', `is missing; ${needs}, and recovery shares cannot replace it`);
  const stored = await openBlob(blob);
  if (stored === undefined) throw new InvalidInputError('seal', `has another key; ${needs}`);
  // The plaintext is a JSON list of keys, so it begins with `["`. A function returns other bytes without
  // failing if it uses an unauthenticated cipher with the wrong key, or returns the data key of an envelope.
  if (input.isSealAFunction && (stored[0] !== 0x5b || stored[1] !== 0x22)) {
    stored.fill(0);
    throw new InvalidInputError(
      'seal',
      `did not return the plaintext of the blob; ${needs}. If the blob has a wrappedKey, decrypt that first, and then the ciphertext with it`,
    );
  }
  const decrypted = { openBlob, stored, wrongShares: [] };
  if (shares === undefined) return decrypted;
  try {
    const recoveryKey = await openBlob(readBlob(...recordOf(input, 'core/recovery-key')));
    const expected = recoveryKey && sha256Hex(recoveryKey);
    recoveryKey?.fill(0);
    return await tryShares(input, mark, async key => (sha256Hex(key) === expected ? decrypted : undefined));
  } catch (error) {
    stored.fill(0);
    throw error;
  }
}

function tryShares<Result extends object>(
  input: UnlockInput,
  mark: KeyMark,
  attempt: (key: Uint8Array) => Promise<Result | undefined>,
): Promise<Result & Pick<Unlocked, 'wrongShares'>> {
  const { threshold } = mark;
  if (!Number.isInteger(threshold) || threshold < 1)
    throw unknownLayout('core/seal-config', 'names no threshold');
  return trySnapshotShares({ ...input, where }, mark, attempt);
}

function recordOf({ core, prefix }: UnlockInput, name: string): [name: string, value: Uint8Array] {
  const value = core.get(name);
  if (value === undefined) throw unknownLayout(prefix + name, 'is missing');
  return [prefix + name, value];
}
