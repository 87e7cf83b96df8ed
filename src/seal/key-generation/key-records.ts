import { propertiesOf } from '../../core/properties-of.ts';
import { protobufFields } from '../../raft/archive/protobuf.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import { type KeyMark, parseMark } from './key-mark.ts';

const sealConfig = 'core/seal-config';
const recoveryConfig = 'core/recovery-config';
/** Written by an init or a rekey with a Shamir seal. Rotations and migrations leave it alone, even when it is outdated. */
const unsealKey = 'core/shamir-kek';
/** Written by an init or a rekey with auto-unseal, and for each new KMS key. It stays after a migration to Shamir. */
const recoveryKey = 'core/recovery-key';
const rootKey = 'core/hsm/barrier-unseal-keys';

/** The records of a snapshot that {@link keyGenerationOfRecords} reads. */
const keyGenerationRecords: readonly string[] = [rootKey, recoveryConfig, recoveryKey, sealConfig, unsealKey];

/** The names under which OpenBao and Vault keep a copy of the root key, encrypted with the newest key of the keyring. */
export const rootKeyCopies: readonly string[] = ['core/root-key', 'core/master'];

/** A node writes a record below this prefix when it becomes active and after a restore, with its newest key at that time. */
export const leaderPrefix = 'core/leader/';

/** Says which records to collect from a snapshot, whose records are sorted by name. */
export interface RecordSelection {
  includes(key: string): boolean;
  /** Returns whether no selected record can follow this one. It is called for every record, in order. */
  isComplete(key: string): boolean;
}

/** Returns whether a record comes after all records with this prefix. */
export function isPast(prefix: string, key: string): boolean {
  return key > prefix && !key.startsWith(prefix);
}

/** The records that hold information about the key shares or the keyring. They precede the secrets engines' data. */
export const coreKeyRecords: RecordSelection = {
  includes: key =>
    keyGenerationRecords.includes(key) ||
    rootKeyCopies.includes(key) ||
    key.startsWith('core/upgrade/') ||
    key.startsWith(leaderPrefix),
  isComplete: key => isPast('core/', key),
};

/** Computes the key generation of a snapshot. Returns `undefined` if its records have an unknown format. */
export function keyGenerationOfRecords(
  records: ReadonlyMap<string, Uint8Array>,
  clusterId?: string,
): KeyMark | undefined {
  const seal = jsonOf(records.get(sealConfig))['type'];
  const scheme = jsonOf(records.get(seal === 'shamir' ? sealConfig : recoveryConfig));
  const keys = [records.get(unsealKey), records.get(recoveryKey)];
  return parseMark({
    clusterId,
    seal,
    sealKey: seal === 'shamir' ? undefined : kmsKeyOf(records.get(rootKey)),
    shares: scheme['secret_shares'] ?? 0,
    threshold: scheme['secret_threshold'] ?? 0,
    generation: keys.some(Boolean) ? keys.map(fingerprint).join('-') : undefined,
  });
}

/**
 * Fingerprints are stored, so this algorithm must not change. It hashes ciphertext that has a random nonce,
 * so a fingerprint cannot be used to confirm a guess of the key.
 */
function fingerprint(record: Uint8Array | undefined): string {
  if (record === undefined) return '00000000';
  const hash = sha256();
  hash.update(record);
  return hash.digest().subarray(0, 4).toHex();
}

/** Returns the KMS key ID of a sealed blob. Protobuf field 5 describes the key, and its field 3 is the ID. */
function kmsKeyOf(blob: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytesField(bytesField(blob, 5), 3));
}

function bytesField(message: Uint8Array | undefined, number: number): Uint8Array | undefined {
  const value = message && protobufFields(message)?.find(({ field }) => field === number)?.value;
  return typeof value === 'object' ? value : undefined;
}

/** Parses a record. One that is missing or not JSON has no fields. */
export function jsonOf(record: Uint8Array | undefined): Readonly<Record<string, unknown>> {
  try {
    return propertiesOf(JSON.parse(new TextDecoder().decode(record)));
  } catch {
    return {};
  }
}
