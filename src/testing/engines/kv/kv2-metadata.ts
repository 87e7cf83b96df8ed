import type { Core } from '../../endpoint/core.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { scanKeys } from '../../storage/scan-keys.ts';
import { goDuration } from '../../wire/go-time.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { anyNames } from '../../wire/null-prototype.ts';
import { errorResponse, multiError } from '../../wire/server-error.ts';
import { goPrint } from '../../wire/weak-decode.ts';
import { customMetadataProblems } from '../custom-metadata.ts';
import { folderOf, pageOf } from '../list-page.ts';
import {
  dropKey,
  dropSecret,
  type KeyMetadata,
  keyView,
  newKey,
  readConfig,
  readKey,
  uint32,
  writeKey,
} from './key-metadata.ts';

export const metadataFields = {
  max_versions: 'int',
  cas_required: 'bool',
  delete_version_after: 'duration',
  custom_metadata: 'map',
  metadata_cas: 'int',
  metadata_cas_required: 'bool',
} as const;

type MetadataInput = {
  readonly max_versions?: number;
  readonly cas_required?: boolean;
  readonly delete_version_after?: number;
  readonly custom_metadata?: JsonObject;
  readonly metadata_cas?: number;
  readonly metadata_cas_required?: boolean;
};
type PathParams = { readonly path: string };

export function readMetadata({ storage, params, core }: Call<unknown, PathParams>): LogicalResponse {
  const key = readKey(storage, params.path);
  return key === undefined ? { status: 404 } : { data: keyView(key, core.facts.openbao) };
}

export function writeMetadata(call: Call<MetadataInput, PathParams>): LogicalResponse | undefined {
  const { storage, params, core, input } = call;
  if (!changesAnything(input)) return undefined;
  const custom = input.custom_metadata && customMetadata(input.custom_metadata, core.facts.openbao);
  const key = readKey(storage, params.path);
  checkAndSet(call, key);
  const config = readConfig(storage);
  const warned = input.cas_required === false && config.casRequired;
  writeKey(storage, params.path, touched(changed(key ?? newKey(core.now()), input, custom), core));
  if (!warned) return undefined;
  return {
    data: null,
    warnings: ['"cas_required" set to false, but is mandated by backend config. This value will be ignored.'],
  };
}

/** Updates what is sent. Custom metadata is merged, and `null` removes a name. */
export function patchMetadata(call: Call<MetadataInput, PathParams>): LogicalResponse | undefined {
  const { storage, params, core, input } = call;
  if (core.facts.openbao && !changesAnything(input)) return { status: 204 };
  const key = readKey(storage, params.path);
  if (key === undefined) {
    return { status: 404, raw: { contentType: 'application/json', body: new Uint8Array(0) } };
  }
  checkAndSet(call, key);
  let custom: Record<string, string> | undefined;
  if (input.custom_metadata !== undefined) {
    const merged: Record<string, Json | undefined> = { ...key.customMetadata, ...input.custom_metadata };
    for (const [name, value] of Object.entries(merged)) if (value === null) delete merged[name];
    custom = customMetadata(merged, core.facts.openbao);
  }
  const patched = changed(key, input, custom);
  const isErased = call.request.data['custom_metadata'] === null;
  writeKey(storage, params.path, touched(isErased ? { ...patched, customMetadata: null } : patched, core));
  return { status: 204 };
}

/** On OpenBao, new metadata changes the key's time. Vault keeps the time of its last version. */
function touched(key: KeyMetadata, core: Core): KeyMetadata {
  return core.facts.openbao ? { ...key, updatedMs: core.now() } : key;
}

function changesAnything(input: MetadataInput): boolean {
  return Object.keys(input).some(name => name !== 'metadata_cas');
}

function changed(
  key: KeyMetadata,
  input: MetadataInput,
  custom: Record<string, string> | undefined,
): KeyMetadata {
  return {
    ...key,
    ...(input.max_versions !== undefined && { maxVersions: uint32(input.max_versions) }),
    ...(input.cas_required !== undefined && { casRequired: input.cas_required }),
    ...(input.delete_version_after !== undefined && { deleteAfterSeconds: input.delete_version_after }),
    ...(input.metadata_cas_required !== undefined && { metadataCasRequired: input.metadata_cas_required }),
    ...(custom !== undefined && { customMetadata: Object.keys(custom).length === 0 ? null : custom }),
    metadataVersion: key.metadataVersion + 1,
  };
}

/** OpenBao counts writes to the metadata, and can check the count. */
function checkAndSet({ core, input, storage }: Call<MetadataInput>, key: KeyMetadata | undefined): void {
  if (!core.facts.openbao) return;
  if (input.metadata_cas === undefined) {
    if (key?.metadataCasRequired || readConfig(storage).metadataCasRequired) {
      throw errorResponse('metadata check-and-set parameter required for this call');
    }
  } else if (input.metadata_cas !== (key?.metadataVersion ?? 0)) {
    throw errorResponse('metadata check-and-set parameter does not match the current version');
  }
}

function customMetadata(given: JsonObject, openbao: boolean): Record<string, string> {
  const texts = anyNames<string>();
  for (const [name, value] of Object.entries(given)) {
    if (typeof value === 'object' && value !== null) {
      const type = Array.isArray(value) ? '[]interface {}' : 'map[string]interface {}';
      const shown = openbao ? '' : `, value: '${goPrint(value)}'`;
      throw errorResponse(
        `custom_metadata validation failed: '' expected type 'string', got unconvertible type '${type}'${shown}`,
      );
    }
    texts[name] = value === true ? '1' : value === false ? '0' : String(value ?? '');
  }
  const problems = customMetadataProblems(texts);
  if (problems.length > 0) throw errorResponse(multiError(...problems));
  return texts;
}

/** Deletes a key with all its versions. */
export function deleteKey({ storage, params }: Call<unknown, PathParams>): undefined {
  const key = readKey(storage, params.path);
  if (key === undefined) return;
  for (const version of Object.keys(key.versions)) dropSecret(storage, params.path, Number(version));
  dropKey(storage, params.path);
}

type PageInput = { readonly after?: string; readonly limit?: number };

/** The keys of a folder. With `deep`, also those of the folders in it. */
export function keysOf(call: Call<PageInput>, path: string, deep: boolean): readonly string[] {
  const folder = `meta/${folderOf(path)}`;
  // A scan accepts `after` and `limit`, but ignores them.
  if (deep) return scanKeys(call.storage, folder);
  return pageOf(call.storage.list(folder), call.input.after ?? '', call.input.limit ?? 0);
}

/** The keys of a folder with their metadata. */
export function detailedKeys(call: Call<PageInput>, path: string, deep: boolean): LogicalResponse {
  const keys = keysOf(call, path, deep);
  const info = anyNames<JsonObject>();
  for (const name of keys) {
    const key = readKey(call.storage, folderOf(path) + name);
    info[name] = key === undefined ? {} : keyView(key, call.core.facts.openbao);
  }
  return { data: { keys, key_info: info } };
}

export function configView({ storage, core }: Call): LogicalResponse {
  const config = readConfig(storage);
  return {
    data: {
      max_versions: config.maxVersions,
      cas_required: config.casRequired,
      delete_version_after: goDuration(config.deleteAfterSeconds * 1000),
      ...(core.facts.openbao && { metadata_cas_required: config.metadataCasRequired }),
    },
  };
}
