import { coreOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Covering } from '../../endpoint/route-coverage.ts';
import type { Mount } from '../../records/mount.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { disableMount, enableMount } from './enable-mount.ts';
import { mountInfo } from './mount-info.ts';
import { pathsOf } from './mount-paths.ts';
import { readTune, tuneMount } from './tune-mount.ts';

const mountFields = {
  type: 'string',
  description: 'string',
  config: 'map',
  options: 'kv-pairs',
  local: 'bool',
  seal_wrap: 'bool',
  external_entropy_access: 'bool',
  plugin_name: 'string',
  plugin_version: 'string',
} as const;

const tuneFields = {
  default_lease_ttl: 'string',
  max_lease_ttl: 'string',
  description: 'string',
  options: 'kv-pairs',
  listing_visibility: 'string',
  token_type: 'string',
  audit_non_hmac_request_keys: 'comma-strings',
  audit_non_hmac_response_keys: 'comma-strings',
  passthrough_request_headers: 'comma-strings',
  allowed_response_headers: 'comma-strings',
  plugin_version: 'string',
  user_lockout_config: 'map',
} as const;

/** The routes of the contract that this table implements. */
export type MountRoutes = `${string} /sys/mounts${string}` | `${string} /sys/auth${string}`;

const routes = endpoints({
  'GET /sys/mounts': { fields: {}, run: call => listMounts(call, 'secret') },
  'GET /sys/mounts/{+path}': { fields: {}, run: call => readMount(call, 'secret', call.params.path) },
  'POST /sys/mounts/{+path}': {
    fields: mountFields,
    run: call => enableMount(call, 'secret', call.params.path, call.input),
  },
  'DELETE /sys/mounts/{+path}': { fields: {}, run: call => disableMount(call, 'secret', call.params.path) },
  'GET /sys/mounts/{+path}/tune': { fields: {}, run: call => readTune(call, 'secret', call.params.path) },
  'POST /sys/mounts/{+path}/tune': {
    fields: tuneFields,
    run: call => tuneMount(call, 'secret', call.params.path, call.input),
  },
  'GET /sys/auth': { fields: {}, run: call => listMounts(call, 'auth') },
  'GET /sys/auth/{+path}': { fields: {}, sudo: true, run: call => readMount(call, 'auth', call.params.path) },
  'POST /sys/auth/{+path}': {
    fields: mountFields,
    sudo: true,
    run: call => enableMount(call, 'auth', call.params.path, call.input),
  },
  'DELETE /sys/auth/{+path}': {
    fields: {},
    sudo: true,
    run: call => disableMount(call, 'auth', call.params.path),
  },
  'GET /sys/auth/{+path}/tune': {
    fields: {},
    sudo: true,
    run: call => readTune(call, 'auth', call.params.path),
  },
  'POST /sys/auth/{+path}/tune': {
    fields: tuneFields,
    sudo: true,
    run: call => tuneMount(call, 'auth', call.params.path, call.input),
  },
}) satisfies Covering<MountRoutes>;

export const mountRoutes: RouteTable = routes;

function listMounts(call: Pick<Call, 'core'>, kind: Mount['class']): LogicalResponse {
  const data: Record<string, Json> = {};
  for (const mount of coreOf(call).mounts.all()) {
    if (mount.class !== kind) continue;
    data[kind === 'auth' ? mount.path.slice(5) : mount.path] = mountInfo(mount);
  }
  return { data, onTop: true };
}

function readMount(call: Pick<Call, 'core'>, kind: Mount['class'], path: string): LogicalResponse {
  const { shown, full } = pathsOf(kind, path);
  const mount = coreOf(call).mounts.at(full);
  if (mount === undefined) {
    throw errorResponse(
      kind === 'auth' ? `No auth engine at ${shown}` : `No secret engine mount at ${shown}`,
    );
  }
  return { data: mountInfo(mount), onTop: true };
}
