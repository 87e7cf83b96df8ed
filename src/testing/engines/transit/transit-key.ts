import type { Call } from '../../endpoint/engine.ts';
import type { Storage } from '../../storage/storage.ts';
import { goTime } from '../../wire/go-time.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { KeyFailure } from './key-failure.ts';
import { type KeyTypeName, keyType } from './key-types.ts';

/** The keys of one version. */
export type KeyVersion = {
  readonly createdMs: number;
  /** Base64 of a symmetric key or of ed25519's 64 bytes, otherwise a PEM. Empty if it is lost. */
  readonly key: string;
  /** Base64. */
  readonly hmacKey: string;
  /** The public key as it is shown. Empty for symmetric keys. */
  readonly publicKey: string;
};

export type BackupInfo = { readonly timeMs: number; readonly version: number };

/** A named key with its versions. */
export type TransitKey = {
  readonly name: string;
  readonly type: KeyTypeName;
  readonly derived: boolean;
  readonly convergent: boolean;
  readonly exportable: boolean;
  readonly allowPlaintextBackup: boolean;
  readonly deletionAllowed: boolean;
  readonly softDeleted: boolean;
  readonly imported: boolean;
  readonly allowRotation: boolean;
  /** Seconds. 0: never. */
  readonly autoRotatePeriod: number;
  /** The length of an HMAC key in bytes. 0 for other types. */
  readonly keySize: number;
  readonly minDecryption: number;
  readonly minEncryption: number;
  readonly minAvailable: number;
  readonly latest: number;
  readonly versions: Readonly<Record<string, KeyVersion>>;
  readonly backupInfo: BackupInfo | null;
  readonly restoreInfo: BackupInfo | null;
  /**
   * On OpenBao 2.6, a request that creates a key and then fails leaves it in the cache only. The key works, but is
   * not listed until it is written again, and loses its first version when that is archived.
   */
  readonly unlisted?: boolean;
  readonly firstIsLost?: boolean;
};

export function storedKey(storage: Storage, name: string): TransitKey | undefined {
  return storage.get<TransitKey>(`policy/${name}`);
}

export function putKey(storage: Storage, key: TransitKey): void {
  storage.put(`policy/${key.name}`, key);
}

export function deleteKey(storage: Storage, name: string): void {
  storage.delete(`policy/${name}`);
}

/** Stored beside the keys. OpenBao lists its folder, Vault does not. */
export const wrappingKeyPath = 'policy/import/wrapping-key';

/** The names of keys, without those that only the cache has. */
export function keyNames(storage: Storage, openbao: boolean): string[] {
  return storage
    .list('policy/')
    .filter(name => (name.endsWith('/') ? openbao : !storedKey(storage, name)?.unlisted));
}

/** The keys of a version, if the settings still allow it. */
export function versionOf(key: TransitKey, version: number): KeyVersion {
  const found = version < key.minDecryption ? undefined : key.versions[version];
  if (found === undefined) throw new KeyFailure('no such key version');
  return found;
}

export function failIfSoftDeleted(key: TransitKey, internal = false): void {
  if (key.softDeleted) throw new KeyFailure('refusing to use soft-deleted key', internal);
}

/** Vault's newest convergent scheme. Nothing creates keys with older ones. */
const newestConvergent = -1;

/** A key as it is read, without secrets. `shown` returns the public key of a version. */
export function keyView(
  { core }: Pick<Call, 'core'>,
  key: TransitKey,
  shown: (version: KeyVersion) => string = version => (key.derived ? '' : version.publicKey),
): JsonObject {
  const { encryption, signing, derivation } = keyType(key.type);
  const isRsa = key.type.startsWith('rsa');
  const members: Record<string, Json | undefined> = {
    name: key.name,
    type: key.type,
    derived: key.derived,
    deletion_allowed: key.deletionAllowed,
    min_available_version: key.minAvailable,
    min_decryption_version: key.minDecryption,
    min_encryption_version: key.minEncryption,
    latest_version: key.latest,
    exportable: key.exportable,
    allow_plaintext_backup: key.allowPlaintextBackup,
    supports_encryption: encryption,
    supports_decryption: encryption,
    supports_signing: signing,
    supports_derivation: derivation,
    auto_rotate_period: key.autoRotatePeriod,
    imported_key: key.imported,
  };
  if (core.facts.openbao) members['soft_deleted'] = key.softDeleted;
  if (key.keySize > 0) members['key_size'] = key.keySize;
  if (key.imported) members['imported_key_allow_rotation'] = key.allowRotation;
  if (key.backupInfo) members['backup_info'] = infoView(key.backupInfo);
  if (key.restoreInfo) members['restore_info'] = infoView(key.restoreInfo);
  if (key.derived) {
    members['kdf'] = 'hkdf_sha256';
    members['convergent_encryption'] = key.convergent;
    if (key.convergent) members['convergent_encryption_version'] = newestConvergent;
  }
  if (key.type === 'hmac') return members;
  const versions: Record<string, Json> = {};
  for (const [number, version] of Object.entries(key.versions)) {
    if (Number(number) < key.minDecryption) continue;
    versions[number] = signing
      ? {
          name: isRsa ? key.type : (keyType(key.type).curve ?? key.type),
          public_key: shown(version),
          certificate_chain: '',
          creation_time: goTime(version.createdMs),
          ...(!core.facts.openbao && { hybrid_public_key: '' }),
        }
      : Math.floor(version.createdMs / 1000);
  }
  members['keys'] = versions;
  return members;
}

function infoView({ timeMs, version }: BackupInfo): JsonObject {
  return { time: goTime(timeMs), version };
}

/** The versions to export: those that may decrypt, or the requested one. */
export function requestedVersions(
  key: TransitKey,
  requested: string,
): readonly (readonly [string, KeyVersion])[] {
  if (requested === '') {
    return Object.entries(key.versions).filter(([number]) => Number(number) >= key.minDecryption);
  }
  if (requested !== 'latest' && !/^[+-]?\d+$/.test(requested)) throw errorResponse('invalid key version');
  const number = requested === 'latest' ? key.latest : Number(requested);
  if (number < key.minDecryption)
    throw errorResponse('version for export is below minimum decryption version');
  const version = key.versions[number];
  if (version === undefined) throw errorResponse('version does not exist or cannot be found');
  return [[String(number), version]];
}
