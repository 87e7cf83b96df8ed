import { clientId } from '../../audit/index.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { Storage } from '../../storage/storage.ts';
import { struct } from '../../wire/go-json-write.ts';
import { goDuration, goTime } from '../../wire/go-time.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';

/** Who made the last change. Only Vault stores it. */
export type Attribution = {
  readonly actor: string;
  readonly operation: string;
  readonly entity_id: string;
  readonly client_id: string;
};

export type KeyVersion = {
  readonly createdMs: number;
  /** `null`: not deleted. May be in the future. */
  readonly deletionMs: number | null;
  readonly destroyed: boolean;
  readonly createdBy: Attribution | null;
  readonly deletedBy: Attribution | null;
};

/** The metadata of a key with all its versions. */
export type KeyMetadata = {
  readonly versions: { readonly [version: string]: KeyVersion };
  readonly currentVersion: number;
  readonly oldestVersion: number;
  readonly createdMs: number;
  readonly updatedMs: number;
  readonly maxVersions: number;
  readonly casRequired: boolean;
  readonly deleteAfterSeconds: number;
  readonly customMetadata: { readonly [name: string]: string } | null;
  /** OpenBao: how many times the metadata was written. */
  readonly metadataVersion: number;
  readonly metadataCasRequired: boolean;
  readonly lastUpdatedBy: Attribution | null;
};

export type Kv2Config = {
  readonly maxVersions: number;
  readonly casRequired: boolean;
  /** -1: off. */
  readonly deleteAfterSeconds: number;
  readonly metadataCasRequired: boolean;
};

/** A count as it is stored: unsigned, with 32 bits. */
export function uint32(value: number | bigint): number {
  return Number(BigInt.asUintN(32, BigInt(value)));
}

const freshConfig: Kv2Config = {
  maxVersions: 0,
  casRequired: false,
  deleteAfterSeconds: 0,
  metadataCasRequired: false,
};

export function readConfig(storage: Storage): Kv2Config {
  return storage.get<Kv2Config>('config') ?? freshConfig;
}

export function readKey(storage: Storage, path: string): KeyMetadata | undefined {
  return storage.get<KeyMetadata>(placeOf(path));
}

export function writeKey(storage: Storage, path: string, key: KeyMetadata): void {
  storage.put(placeOf(path), key);
}

export function dropKey(storage: Storage, path: string): void {
  storage.delete(placeOf(path));
}

/** A trailing slash is ignored, so deleting a folder deletes the secret with its name. */
function placeOf(path: string): string {
  return `meta/${path.replace(/\/$/, '')}`;
}

export function readSecret(storage: Storage, path: string, version: number): JsonObject | null {
  // Unlike the metadata, the data of a version is not found with a trailing slash.
  if (path.endsWith('/')) throw multiErrorResponse('could not find version data');
  return storage.get<JsonObject | null>(`data/${path}/${version}`) ?? null;
}

export function writeSecret(
  storage: Storage,
  path: string,
  version: number,
  secret: JsonObject | null,
): void {
  storage.put(`data/${path}/${version}`, secret);
}

export function dropSecret(storage: Storage, path: string, version: number): void {
  storage.delete(`data/${path}/${version}`);
}

export function newKey(nowMs: number): KeyMetadata {
  return {
    versions: {},
    currentVersion: 0,
    oldestVersion: 0,
    createdMs: nowMs,
    updatedMs: nowMs,
    maxVersions: 0,
    casRequired: false,
    deleteAfterSeconds: 0,
    customMetadata: null,
    metadataVersion: 0,
    metadataCasRequired: false,
    lastUpdatedBy: null,
  };
}

/** The caller, as Vault stores it. `null` on OpenBao. */
export function attribution(
  { core, request }: Call,
  operation: string = request.operation,
): Attribution | null {
  const { token } = request;
  if (core.facts.openbao || token === undefined) return null;
  return {
    actor: token.display_name,
    operation,
    entity_id: token.entity_id,
    client_id: clientId(token),
  };
}

export function isDeletedOrDestroyed(version: KeyVersion, nowMs: number): boolean {
  return version.destroyed || (version.deletionMs !== null && version.deletionMs <= nowMs);
}

/** When a new version is deleted automatically: the earlier of the key's and the mount's setting. */
export function deletionTime(key: KeyMetadata, config: Kv2Config, nowMs: number): number | null {
  if (config.deleteAfterSeconds === -1) return null;
  const spans = [key.deleteAfterSeconds, config.deleteAfterSeconds].filter(seconds => seconds !== 0);
  return spans.length === 0 ? null : nowMs + Math.min(...spans) * 1000;
}

/** Adds a version, and returns the versions that were dropped for it. */
export function addVersion(
  key: KeyMetadata,
  config: Kv2Config,
  nowMs: number,
  by: Attribution | null,
): { readonly key: KeyMetadata; readonly dropped: readonly number[] } {
  const current = key.currentVersion + 1;
  const added: KeyVersion = {
    createdMs: nowMs,
    deletionMs: deletionTime(key, config, nowMs),
    destroyed: false,
    createdBy: by,
    deletedBy: null,
  };
  const versions: Record<string, KeyVersion> = { ...key.versions, [current]: added };
  const limit = Math.max(key.maxVersions, config.maxVersions) || 10;
  let oldestVersion = key.oldestVersion;
  const dropped: number[] = [];
  if (current - key.oldestVersion >= limit) {
    for (let version = key.oldestVersion; version <= current - limit; version++) {
      if (versions[version] !== undefined) dropped.push(version);
      delete versions[version];
    }
    oldestVersion = current - limit + 1;
  }
  return {
    key: { ...key, versions, currentVersion: current, oldestVersion, updatedMs: nowMs, lastUpdatedBy: by },
    dropped,
  };
}

function timeText(ms: number | null): string {
  return ms === null ? '' : goTime(ms);
}

/** The metadata of a version, which is returned with a secret and in the response to a write. */
export function versionView(key: KeyMetadata, version: number): JsonObject {
  const { createdMs, deletionMs, destroyed } = key.versions[version] as KeyVersion;
  return {
    created_time: timeText(createdMs),
    custom_metadata: key.customMetadata,
    deletion_time: timeText(deletionMs),
    destroyed,
    version,
  };
}

function attributionView(by: Attribution | null): Json {
  if (by === null) return null;
  const { actor, operation, entity_id, client_id } = by;
  return struct({
    ...(actor !== '' && { actor }),
    operation,
    ...(entity_id !== '' && { entity_id }),
    ...(client_id !== '' && { client_id }),
  });
}

/** The metadata of a key, as it is read. */
export function keyView(key: KeyMetadata, openbao: boolean): JsonObject {
  const versions: Record<string, JsonObject> = {};
  for (const [version, { createdMs, deletionMs, destroyed, createdBy, deletedBy }] of Object.entries(
    key.versions,
  )) {
    versions[version] = {
      created_time: timeText(createdMs),
      deletion_time: timeText(deletionMs),
      destroyed,
      ...(!openbao && {
        created_by: attributionView(createdBy),
        deleted_by: attributionView(deletedBy),
      }),
    };
  }
  return {
    versions,
    current_version: key.currentVersion,
    oldest_version: key.oldestVersion,
    created_time: timeText(key.createdMs),
    updated_time: timeText(key.updatedMs),
    max_versions: key.maxVersions,
    cas_required: key.casRequired,
    delete_version_after: goDuration(key.deleteAfterSeconds * 1000),
    custom_metadata: key.customMetadata,
    ...(openbao
      ? {
          current_metadata_version: key.metadataVersion,
          metadata_cas_required: key.metadataCasRequired,
        }
      : { last_updated_by: attributionView(key.lastUpdatedBy) }),
  };
}
