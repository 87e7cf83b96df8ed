import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { JsonObject } from '../../wire/json.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { invalidPath, notFound } from './invalid-path.ts';
import { addVersion, newKey, readConfig, readKey, uint32, writeKey, writeSecret } from './key-metadata.ts';
import {
  deleteNewest,
  deleteVersions,
  destroyVersions,
  patchData,
  readData,
  readSubkeys,
  undeleteVersions,
  writeData,
} from './kv2-data.ts';
import {
  configView,
  deleteKey,
  detailedKeys,
  keysOf,
  metadataFields,
  patchMetadata,
  readMetadata,
  writeMetadata,
} from './kv2-metadata.ts';

const dataFields = { data: 'map', options: 'map', version: 'int' } as const;
const versionsField = { versions: 'comma-ints' } as const;

const isKnown = ({ storage, params }: { storage: Call['storage']; params: { path: string } }): boolean =>
  readKey(storage, params.path) !== undefined;

function list(
  call: Call<{ readonly after?: string; readonly limit?: number }>,
  path: string,
): LogicalResponse {
  return listPage(call, keysOf({ ...call, input: {} }, path, false));
}

function detailed(
  call: Call<{ readonly after?: string; readonly limit?: number }>,
  path: string,
  deep: boolean,
): LogicalResponse {
  return call.core.facts.openbao ? detailedKeys(call, path, deep) : invalidPath(call);
}

const routes = endpoints({
  'GET /{+kv2}/config': { fields: {}, run: configView },
  'POST /{+kv2}/config': {
    fields: {
      max_versions: 'int',
      cas_required: 'bool',
      delete_version_after: 'signed-duration',
      metadata_cas_required: 'bool',
    },
    run({ storage, input }) {
      const { max_versions, cas_required, delete_version_after, metadata_cas_required } = input;
      storage.put('config', {
        ...readConfig(storage),
        ...(max_versions !== undefined && { maxVersions: uint32(max_versions) }),
        ...(cas_required !== undefined && { casRequired: cas_required }),
        ...(delete_version_after !== undefined && {
          deleteAfterSeconds: delete_version_after < 0 ? -1 : delete_version_after,
        }),
        ...(metadata_cas_required !== undefined && { metadataCasRequired: metadata_cas_required }),
      });
      return undefined;
    },
  },

  'GET /{+kv2}/data/{+path}': { fields: dataFields, run: readData },
  'POST /{+kv2}/data/{+path}': { fields: dataFields, exists: isKnown, run: writeData },
  'PATCH /{+kv2}/data/{+path}': { fields: dataFields, run: patchData },
  'DELETE /{+kv2}/data/{+path}': { fields: dataFields, run: deleteNewest },
  'POST /{+kv2}/delete/{+path}': { fields: versionsField, run: deleteVersions },
  'POST /{+kv2}/undelete/{+path}': { fields: versionsField, run: undeleteVersions },
  'POST /{+kv2}/destroy/{+path}': { fields: versionsField, run: destroyVersions },
  'GET /{+kv2}/subkeys/{+path}': { fields: { version: 'int', depth: 'int' }, run: readSubkeys },

  'GET /{+kv2}/metadata/{+path}': { fields: metadataFields, run: readMetadata },
  'POST /{+kv2}/metadata/{+path}': { fields: metadataFields, exists: isKnown, run: writeMetadata },
  'PATCH /{+kv2}/metadata/{+path}': { fields: metadataFields, run: patchMetadata },
  'DELETE /{+kv2}/metadata/{+path}': { fields: metadataFields, run: deleteKey },
  'LIST /{+kv2}/metadata/{+path}': { fields: pageFields, run: call => list(call, call.params.path) },
  'LIST /{+kv2}/metadata': { fields: pageFields, run: call => list(call, '') },
  'SCAN /{+kv2}/metadata/{+path}': {
    fields: pageFields,
    run: call => ({ data: { keys: keysOf(call, call.params.path, true) } }),
  },
  'SCAN /{+kv2}/metadata': {
    fields: pageFields,
    run: call => ({ data: { keys: keysOf(call, '', true) } }),
  },
  'LIST /{+kv2}/detailed-metadata/{+path}': {
    fields: pageFields,
    run: call => detailed(call, call.params.path, false),
  },
  'LIST /{+kv2}/detailed-metadata': { fields: pageFields, run: call => detailed(call, '', false) },
  'SCAN /{+kv2}/detailed-metadata/{+path}': {
    fields: pageFields,
    run: call => detailed(call, call.params.path, true),
  },
  'SCAN /{+kv2}/detailed-metadata': { fields: pageFields, run: call => detailed(call, '', true) },
});

/** Paths that exist, for errors about their operations. */
const ownPaths = /^(config|(data|delete|undelete|destroy|subkeys|metadata|detailed-metadata)(\/.*)?)$/;
const ownPathsOfVault = /^(config|(delete|undelete|destroy|subkeys)(\/.*)?)$/;

function unmatched(call: Call): LogicalResponse | undefined {
  const { request, mount, core } = call;
  const { openbao } = core.facts;
  const { operation } = request;
  const relative = request.path.slice(mount.path.length);
  if (/^(data|metadata|delete|undelete|destroy)$/.test(relative))
    return notFound('Non-listing operations on the root of a K/V v2 mount are not supported.');
  if (/^(subkeys|detailed-metadata)$/.test(relative)) return invalidPath(call);
  // The path does not name a secret.
  if (relative === 'metadata/' || (relative === 'data/' && openbao)) {
    if (operation === 'read') return { status: 404 };
    if (operation === 'delete') return undefined;
  }
  if (relative === 'subkeys/' && operation === 'read') return { status: 404 };
  if ((openbao ? ownPaths : ownPathsOfVault).test(relative))
    throw multiErrorResponse('unsupported operation', 405);
  return invalidPath(call);
}

export const kv2Engine: Engine = {
  type: 'kv2',
  class: 'secret',
  routes,
  unmatched,
  mounted: upgradeSecrets,
};

/** Upgrades the secrets of version 1. Each becomes the first version of its key. */
function upgradeSecrets(storage: Storage, core: Core): void {
  const secrets = storage.keys('').map(path => [path, storage.get<JsonObject>(path) ?? {}] as const);
  for (const [path] of secrets) storage.delete(path);
  const by = core.facts.openbao
    ? null
    : { actor: 'kv_upgrade', operation: 'upgrade', entity_id: '', client_id: '' };
  const config = readConfig(storage);
  for (const [index, [path, secret]] of secrets.entries()) {
    // A real upgrade handles the secrets one by one, so their timestamps are microseconds apart.
    const atMs = core.now() + index / 1000;
    const { key } = addVersion(newKey(atMs), config, atMs, by);
    writeKey(storage, path, { ...key, oldestVersion: 1 });
    writeSecret(storage, path, 1, secret);
  }
}
