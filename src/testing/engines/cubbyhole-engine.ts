import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, Engine } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import type { Storage } from '../storage/storage.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { folderOf } from './list-page.ts';

/** The part of the storage that belongs to the caller. */
function own(call: Call): Storage {
  if (call.caller.type === 'batch') {
    const { openbao, vault2 } = call.core.facts;
    const service = openbao ? "'service'" : `"service"${vault2 ? ' or enterprise' : ''}`;
    throw errorResponse(`cubbyhole operations are only supported by ${service} type tokens`);
  }
  return call.storage.below(`${call.caller.id}/`);
}

/** A wrapping token can still read its content here, as before `sys/wrapping/unwrap` existed. */
function wrappedResponse({
  core,
  caller,
  params,
}: Call<unknown, { path: string }>): LogicalResponse | undefined {
  if (params.path !== 'response') return undefined;
  const wrapped = core.root.get<{ readonly body: string }>(`sys/wrapping/${caller.id}`);
  return wrapped && { data: { response: wrapped.body }, warnings: [deprecationWarning] };
}

const deprecationWarning =
  "Reading from 'cubbyhole/response' is deprecated. Please use sys/wrapping/unwrap to unwrap responses, as it provides additional security checks and other benefits.";

const routes = endpoints({
  'GET /cubbyhole/{+path}': {
    fields: {},
    freeForm: true,
    run(call) {
      const wrapped = wrappedResponse(call);
      if (wrapped !== undefined) return wrapped;
      const secret = own(call).get<JsonObject>(call.params.path);
      return secret === undefined ? { status: 404 } : { data: secret };
    },
  },
  'POST /cubbyhole/{+path}': {
    fields: {},
    freeForm: true,
    exists: call =>
      call.caller.type !== 'batch' && call.storage.get(`${call.caller.id}/${call.params.path}`) !== undefined,
    run(call) {
      const storage = own(call);
      if (Object.keys(call.request.data).length === 0) throw multiErrorResponse('missing data fields');
      storage.put(call.params.path, call.request.data);
      return undefined;
    },
  },
  'DELETE /cubbyhole/{+path}': {
    fields: {},
    freeForm: true,
    run(call) {
      own(call).delete(call.params.path);
      return undefined;
    },
  },
  'LIST /cubbyhole/{+path}': {
    fields: {},
    freeForm: true,
    run: call => ({ data: { keys: own(call).list(folderOf(call.params.path)) } }),
  },
  'LIST /cubbyhole': { fields: {}, freeForm: true, run: call => ({ data: { keys: own(call).list('') } }) },
});

/** Storage for each token, deleted with the token. */
export const cubbyholeEngine: Engine = {
  type: 'cubbyhole',
  class: 'secret',
  routes,
  unmatched({ request }) {
    if (request.operation === 'read') throw multiErrorResponse('missing path');
    if (request.operation === 'delete') return undefined;
    throw multiErrorResponse('unsupported operation', 405);
  },
  tokenRevoked(entry, storage) {
    storage.deletePrefix(`${entry.id}/`);
  },
};
