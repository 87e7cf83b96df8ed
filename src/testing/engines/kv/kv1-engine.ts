import { changesText, parseJson } from '../../../core/json.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { scanKeys } from '../../storage/scan-keys.ts';
import { DurationError, parseServerDuration } from '../../wire/go-duration.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { folderOf } from '../list-page.ts';

/** KV v1 accepts any parameter. Only OpenBao warns about the ignored ones, and only in a response with a body. */
function ignoring(call: Call): Pick<LogicalResponse, 'warnings'> {
  const names = Object.keys(call.request.data).sort();
  if (names.length === 0 || !call.core.facts.openbao) return {};
  return { warnings: [`Endpoint ignored these unrecognized parameters: [${names.join(' ')}]`] };
}

/** The lease duration of a secret: its own `ttl` or `lease`, otherwise the mount's. */
function leaseDuration(secret: JsonObject, call: Call): number {
  const own = secondsOf(secret['ttl'] ?? secret['lease']);
  return own ?? call.core.mounts.ttls(call.mount).defaultSeconds;
}

function secondsOf(value: Json | undefined): number | undefined {
  if (typeof value === 'number') return Math.trunc(value);
  if (typeof value !== 'string') return undefined;
  try {
    return Math.trunc(parseServerDuration(value));
  } catch (error) {
    if (error instanceof DurationError) return undefined;
    throw error;
  }
}

function list(call: Call, path: string): LogicalResponse {
  return { data: { keys: call.storage.list(folderOf(path)) }, ...ignoring(call) };
}

function scan(call: Call, path: string): LogicalResponse {
  return { data: { keys: scanKeys(call.storage, folderOf(path)) }, ...ignoring(call) };
}

/** The secrets that have a number such as `1.10`, with its digits, which servers store. */
const withDigits = new WeakMap<JsonObject, JsonObject>();

function keepDigits({ data, body }: Call['request']): void {
  try {
    const text = new TextDecoder().decode(body);
    if (/\d[.eE]/.test(text)) withDigits.set(data, parseJson(text, changesText) as JsonObject);
  } catch {} // A form has no numbers.
}

const routes = endpoints({
  'GET /{+kv1}/{+path}': {
    fields: {},
    freeForm: true,
    run(call) {
      const secret = call.storage.get<JsonObject>(call.params.path);
      if (secret === undefined) return { status: 404 };
      return {
        data: withDigits.get(secret) ?? secret,
        leaseDuration: leaseDuration(secret, call),
        ...ignoring(call),
      };
    },
  },
  'POST /{+kv1}/{+path}': {
    fields: {},
    freeForm: true,
    exists: ({ storage, params }) => storage.get(params.path) !== undefined,
    run({ storage, params, request }) {
      if (Object.keys(request.data).length === 0) throw errorResponse('missing data fields');
      keepDigits(request);
      storage.put(params.path, request.data);
      return undefined;
    },
  },
  'DELETE /{+kv1}/{+path}': {
    fields: {},
    freeForm: true,
    run({ storage, params }) {
      storage.delete(params.path);
      return undefined;
    },
  },
  'LIST /{+kv1}/{+path}': { fields: {}, freeForm: true, run: call => list(call, call.params.path) },
  'LIST /{+kv1}': { fields: {}, freeForm: true, run: call => list(call, '') },
  'SCAN /{+kv1}/{+path}': { fields: {}, freeForm: true, run: call => scan(call, call.params.path) },
  'SCAN /{+kv1}': { fields: {}, freeForm: true, run: call => scan(call, '') },
});

/** KV version 1. */
export const kv1Engine: Engine = {
  type: 'kv1',
  class: 'secret',
  routes,
  unmatched({ request }) {
    if (request.operation === 'read') return { status: 404 };
    if (request.operation === 'delete') return undefined;
    throw multiErrorResponse('unsupported operation', 405);
  },
};
