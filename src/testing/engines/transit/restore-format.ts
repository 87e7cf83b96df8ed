import { curvePem } from '../../engine-parts/ecdsa.ts';
import { rsaPem } from '../../engine-parts/rsa-key.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { keyType, keyTypeOfCode } from './key-types.ts';
import { publicPem } from './new-key.ts';
import type { BackupInfo, KeyVersion, TransitKey } from './transit-key.ts';

/** Restores a key from a backup of this product. Throws for key types that the fake does not support. */
export function fromBackup(backup: JsonObject, facts: Facts): TransitKey {
  const policy = object(backup['policy']);
  const archived = object(backup['archived_keys'])['keys'];
  const product = facts.openbao ? 'openbao' : 'vault';
  const type = keyTypeOfCode(Number(policy['type']), product);
  if (type === undefined || !Array.isArray(archived)) {
    throw new UnsupportedByFake('transit/restore of this backup');
  }
  const minAvailable = Number(policy['min_available_version']);
  const versions: Record<string, KeyVersion> = {};
  for (const [index, entry] of (archived as readonly Json[]).entries()) {
    const number = index + minAvailable;
    if (number > 0) versions[number] = versionOf(object(entry), type);
  }
  return {
    name: String(policy['name']),
    type,
    derived: policy['derived'] === true,
    convergent: policy['convergent_encryption'] === true,
    exportable: policy['exportable'] === true,
    allowPlaintextBackup: policy['allow_plaintext_backup'] === true,
    deletionAllowed: policy['deletion_allowed'] === true,
    softDeleted: policy['soft_deleted'] === true,
    imported: policy['Imported'] === true,
    allowRotation: policy['AllowImportedKeyRotation'] === true,
    autoRotatePeriod: Number(policy['auto_rotate_period']) / 1e9,
    keySize: Number(policy['key_size'] ?? 0),
    minDecryption: Number(policy['min_decryption_version']),
    minEncryption: Number(policy['min_encryption_version']),
    minAvailable,
    latest: Number(policy['latest_version']),
    versions,
    backupInfo: infoOf(policy['backup_info']),
    restoreInfo: infoOf(policy['restore_info']),
  };
}

function versionOf(entry: JsonObject, type: TransitKey['type']): KeyVersion {
  const { curve, rsaBits, signing } = keyType(type);
  const restored = {
    createdMs: Date.parse(String(entry['time'])),
    hmacKey: String(entry['hmac_key'] ?? ''),
  };
  if (curve) {
    const key = curvePem(curve, BigInt(String(entry['ec_d'])));
    return { ...restored, key, publicKey: publicPem(key) };
  }
  if (rsaBits) {
    const key = rsaPemOf(object(entry['rsa_key']), rsaBits);
    return { ...restored, key, publicKey: publicPem(key) };
  }
  const publicKey = signing ? String(entry['public_key']) : '';
  return { ...restored, key: String(entry['key'] ?? ''), publicKey };
}

function rsaPemOf(numbers: JsonObject, bits: number): string {
  const [p = 0n, q = 0n] = (numbers['Primes'] as readonly Json[]).map(prime => BigInt(String(prime)));
  return rsaPem({ n: BigInt(String(numbers['N'])), d: BigInt(String(numbers['D'])), p, q }, bits);
}

function infoOf(value: Json | undefined): BackupInfo | null {
  if (value === null || value === undefined) return null;
  const { time, version } = object(value);
  return { timeMs: Date.parse(String(time)), version: Number(version) };
}

function object(value: Json | undefined): JsonObject {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as JsonObject;
  // The server crashes on an incomplete backup, and the connection is reset.
  throw new UnsupportedByFake('transit/restore of this backup');
}
