import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { anyNames } from '../../wire/null-prototype.ts';
import { isObject } from '../../wire/parse-body.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { DecodeFailure, toInt } from '../../wire/weak-decode.ts';
import { invalidPath } from './invalid-path.ts';
import {
  addVersion,
  attribution,
  deletionTime,
  dropSecret,
  isDeletedOrDestroyed,
  type KeyMetadata,
  type KeyVersion,
  type Kv2Config,
  newKey,
  readConfig,
  readKey,
  readSecret,
  versionView,
  writeKey,
  writeSecret,
} from './key-metadata.ts';

type DataInput = { readonly data?: JsonObject; readonly options?: JsonObject; readonly version?: number };
type PathParams = { readonly path: string };

const emptyNotFound: LogicalResponse = {
  status: 404,
  raw: { contentType: 'application/json', body: new Uint8Array(0) },
};

/** The requested version, or the newest. */
function requestedVersion(key: KeyMetadata, requested: number | undefined): number {
  return requested !== undefined && requested > 0 ? requested : key.currentVersion;
}

/** Vault reads and deletes no secret whose path ends with a slash. */
function isFolder({ core, params }: Call<DataInput, PathParams>): boolean {
  return !core.facts.openbao && params.path.endsWith('/');
}

export function readData(call: Call<DataInput, PathParams>): LogicalResponse {
  if (isFolder(call)) return invalidPath(call);
  const { storage, params, core } = call;
  const key = readKey(storage, params.path);
  const version = key && requestedVersion(key, call.input.version);
  const found = key?.versions[version as number];
  if (key === undefined || version === undefined || found === undefined) return { status: 404 };
  const metadata = versionView(key, version);
  if (isDeletedOrDestroyed(found, core.now())) return { status: 404, data: { data: null, metadata } };
  return { data: { data: readSecret(storage, params.path, version), metadata } };
}

export function writeData(call: Call<DataInput, PathParams>): LogicalResponse {
  const { storage, params, core, request } = call;
  if (!Object.hasOwn(request.data, 'data')) throw errorResponse('no data provided');
  const secret = call.input.data ?? null;
  const config = readConfig(storage);
  const key = readKey(storage, params.path) ?? newKey(core.now());
  checkAndSet(call.input.options, key, config);
  return putVersion(call, key, config, secret && asFloats(secret));
}

/** Merges changes into the newest version, and stores a new one. */
export function patchData(call: Call<DataInput, PathParams>): LogicalResponse {
  const { storage, params, core, request } = call;
  if (!Object.hasOwn(request.data, 'data')) throw errorResponse('no data provided');
  const key = readKey(storage, params.path);
  if (key === undefined) return emptyNotFound;
  const config = readConfig(storage);
  checkAndSet(call.input.options, key, config);
  const newest = key.versions[key.currentVersion];
  if (newest === undefined) return emptyNotFound;
  if (isDeletedOrDestroyed(newest, core.now()))
    return { status: 404, data: versionView(key, key.currentVersion) };
  const before = readSecret(storage, params.path, key.currentVersion) ?? {};
  return putVersion(call, key, config, asFloats(mergePatch(before, call.input.data ?? {})));
}

function putVersion(
  call: Call<DataInput, PathParams>,
  key: KeyMetadata,
  config: Kv2Config,
  secret: JsonObject | null,
): LogicalResponse {
  const { storage, params, core } = call;
  const { key: next, dropped } = addVersion(key, config, core.now(), attribution(call));
  writeSecret(storage, params.path, next.currentVersion, secret);
  writeKey(storage, params.path, next);
  for (const version of dropped) dropSecret(storage, params.path, version);
  return { data: versionView(next, next.currentVersion) };
}

/** Compares `options.cas` with the newest version. 0: the key must not exist. */
function checkAndSet(options: JsonObject | undefined, key: KeyMetadata, config: Kv2Config): void {
  const cas = options?.['cas'];
  if (cas === undefined) {
    if (config.casRequired || key.casRequired) {
      throw errorResponse('check-and-set parameter required for this call');
    }
    return;
  }
  const wanted = toInt(cas, 'cas', 'old');
  if (wanted instanceof DecodeFailure) throw errorResponse('error parsing check-and-set parameter');
  if (wanted !== key.currentVersion) {
    throw errorResponse('check-and-set parameter did not match the current version');
  }
}

/** A JSON merge patch: `null` removes a member. */
function mergePatch(target: JsonObject, patch: JsonObject): JsonObject {
  const merged = anyNames<Json | undefined>(target);
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete merged[name];
    else if (isObject(value)) {
      const inner = merged[name];
      merged[name] = mergePatch(isObject(inner) ? inner : {}, value);
    } else merged[name] = value;
  }
  return merged;
}

/** This engine converts numbers to floating point, so long integers lose digits. */
function asFloats(object: JsonObject): JsonObject {
  const convert = (value: Json): Json => {
    if (typeof value === 'bigint') return Number(value);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return (value as readonly Json[]).map(convert);
    return asFloats(value as JsonObject);
  };
  const converted = anyNames<Json>();
  for (const [name, value] of Object.entries(object)) {
    if (value !== undefined) converted[name] = convert(value);
  }
  return converted;
}

/** Changes the given versions, except missing and destroyed ones. */
function changeVersions(
  call: Call<{ readonly versions?: readonly number[] }, PathParams>,
  change: (version: KeyVersion, key: KeyMetadata) => KeyVersion,
): KeyMetadata | undefined {
  const { storage, params, input } = call;
  const key = readKey(storage, params.path);
  if (key === undefined) return undefined;
  const versions: Record<string, KeyVersion> = { ...key.versions };
  for (const number of input.versions ?? []) {
    const version = versions[number];
    if (version !== undefined && !version.destroyed) versions[number] = change(version, key);
  }
  return { ...key, versions };
}

/** Marks the newest version as deleted. */
export function deleteNewest(call: Call<Record<never, never>, PathParams>): LogicalResponse | undefined {
  if (isFolder(call)) return invalidPath(call);
  const { storage, params, core } = call;
  const key = readKey(storage, params.path);
  const newest = key?.versions[key.currentVersion];
  if (key === undefined || newest === undefined || isDeletedOrDestroyed(newest, core.now())) return undefined;
  const by = attribution(call);
  const deleted: KeyVersion = { ...newest, deletionMs: core.now(), deletedBy: by };
  writeKey(storage, params.path, {
    ...key,
    versions: { ...key.versions, [key.currentVersion]: deleted },
    lastUpdatedBy: by,
  });
  return undefined;
}

export function deleteVersions(call: Call<{ readonly versions?: readonly number[] }, PathParams>): undefined {
  if (!call.input.versions?.length) throw errorResponse('No version number provided');
  const nowMs = call.core.now();
  const by = attribution(call);
  const key = changeVersions(call, version =>
    isDeletedOrDestroyed(version, nowMs) ? version : { ...version, deletionMs: nowMs, deletedBy: by },
  );
  if (key) writeKey(call.storage, call.params.path, { ...key, lastUpdatedBy: by });
}

export function undeleteVersions(
  call: Call<{ readonly versions?: readonly number[] }, PathParams>,
): undefined {
  if (!call.input.versions?.length) throw errorResponse('No version number provided');
  const config = readConfig(call.storage);
  const key = changeVersions(call, (version, { ...of }) => ({
    ...version,
    deletionMs: deletionTime(of, config, call.core.now()),
    deletedBy: null,
  }));
  if (key) writeKey(call.storage, call.params.path, { ...key, lastUpdatedBy: attribution(call, 'undelete') });
}

/** Permanently deletes the data of versions. Their metadata stays. */
export function destroyVersions(
  call: Call<{ readonly versions?: readonly number[] }, PathParams>,
): undefined {
  const { storage, params, input } = call;
  if (!input.versions?.length) throw errorResponse('no version number provided');
  const key = changeVersions(call, version => ({ ...version, destroyed: true }));
  if (key === undefined) return;
  writeKey(storage, params.path, key);
  for (const version of input.versions) dropSecret(storage, params.path, version);
}

/** The structure of a secret, without its values. */
export function readSubkeys(
  call: Call<{ readonly version?: number; readonly depth?: number }, PathParams>,
): LogicalResponse {
  const { storage, params, core, input } = call;
  const key = readKey(storage, params.path);
  const version = key && requestedVersion(key, input.version);
  const found = key?.versions[version as number];
  if (key === undefined || version === undefined || found === undefined) return { status: 404 };
  const metadata = versionView(key, version);
  if (isDeletedOrDestroyed(found, core.now())) return { status: 404, data: { subkeys: null, metadata } };
  const depth = input.depth ?? 0;
  return { data: { subkeys: namesIn(readSecret(storage, params.path, version) ?? {}, depth, 1), metadata } };
}

function namesIn(object: JsonObject, depth: number, level: number): JsonObject {
  const names = anyNames<Json>();
  for (const [name, value] of Object.entries(object)) {
    const opens = isObject(value) && Object.keys(value).length > 0 && (depth === 0 || level < depth);
    names[name] = opens ? namesIn(value as JsonObject, depth, level + 1) : null;
  }
  return names;
}
