import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields, pageOf } from '../list-page.ts';
import { tokenFieldsOnly } from '../token-fields.ts';
import { logIn, rejectMissingRoleId, renewedLogin } from './approle-login.ts';
import {
  type AppRole,
  appRoleFields,
  appRoleView,
  putAppRole,
  readAppRole,
  writeAppRole,
} from './approle-role.ts';
import { rolePartRoutes } from './role-parts.ts';
import {
  createSecretId,
  dropSecretId,
  dropSecretIds,
  findSecretId,
  listAccessors,
  secretIdFields,
  secretIdView,
  tidySecretIds,
} from './secret-id.ts';

const secretIdField = { secret_id: 'string' } as const;
const accessorField = { secret_id_accessor: 'string' } as const;

type Accessed = { readonly role: string; readonly secretId: string };

function knownRole({ storage }: Call<unknown, unknown>, name: string): AppRole {
  const role = readAppRole(storage, name);
  if (role === undefined) throw multiErrorResponse(`role ${goQuote(name)} does not exist`);
  return role;
}

function lookUp(
  call: Call<{ readonly secret_id?: string }, { readonly role: string }>,
): LogicalResponse | undefined {
  const { storage, core, input, params } = call;
  if (!input.secret_id) throw errorResponse('missing secret_id');
  const found = findSecretId(storage, knownRole(call, params.role), input.secret_id, core);
  return found && { data: secretIdView(found) };
}

function destroy(call: Call<{ readonly secret_id?: string }, { readonly role: string }>): undefined {
  if (!call.input.secret_id) throw errorResponse('missing secret_id');
  dropSecretId(call.storage, knownRole(call, call.params.role), call.input.secret_id);
}

function missingAccessor(accessor: string): string {
  return `failed to find accessor entry for secret_id_accessor: ${goQuote(accessor)}`;
}

function lookUpAccessor(
  call: Call<{ readonly secret_id_accessor?: string }, { readonly role: string }>,
): LogicalResponse | undefined {
  const { storage, core, input, params } = call;
  if (!input.secret_id_accessor) throw errorResponse('missing secret_id_accessor');
  const role = knownRole(call, params.role);
  const accessed = storage.get<Accessed>(`accessor/${input.secret_id_accessor}`);
  if (accessed === undefined) {
    return { status: 404, data: { error: missingAccessor(input.secret_id_accessor) } };
  }
  if (accessed.role !== role.name) return undefined;
  const found = findSecretId(storage, role, accessed.secretId, core);
  return found && { data: secretIdView(found) };
}

function destroyAccessor(
  call: Call<{ readonly secret_id_accessor?: string }, { readonly role: string }>,
): undefined {
  const { storage, input, params } = call;
  if (!input.secret_id_accessor) throw errorResponse('missing secret_id_accessor');
  const role = knownRole(call, params.role);
  const accessed = storage.get<Accessed>(`accessor/${input.secret_id_accessor}`);
  if (accessed === undefined) throw multiErrorResponse(missingAccessor(input.secret_id_accessor));
  if (accessed.role !== role.name) throw errorResponse('invalid secret id accessor', 403);
  dropSecretId(storage, role, accessed.secretId);
}

const routes = endpoints({
  'LIST /auth/{+approle}/role': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('role/')),
  },
  'GET /auth/{+approle}/role/{role}': {
    fields: {},
    run({ storage, params, core }) {
      const role = readAppRole(storage, params.role);
      return role && { data: appRoleView(role, core.facts) };
    },
  },
  'POST /auth/{+approle}/role/{role}': {
    fields: appRoleFields,
    fieldsOnly: tokenFieldsOnly,
    exists: ({ storage, params }) => readAppRole(storage, params.role) !== undefined,
    run: call => writeAppRole(call, call.params.role),
  },
  'DELETE /auth/{+approle}/role/{role}': {
    fields: {},
    run({ storage, params }) {
      const role = readAppRole(storage, params.role);
      if (role === undefined) return undefined;
      dropSecretIds(storage, role);
      storage.delete(`role_id/${role.role_id}`);
      storage.delete(`role/${role.name}`);
      return undefined;
    },
  },
  'GET /auth/{+approle}/role/{role}/role-id': {
    fields: {},
    run({ storage, params }) {
      const role = readAppRole(storage, params.role);
      return role && { data: { role_id: role.role_id } };
    },
  },
  'POST /auth/{+approle}/role/{role}/role-id': {
    fields: { role_id: 'string' },
    run({ storage, params, input }) {
      const role = readAppRole(storage, params.role);
      if (role === undefined) throw multiErrorResponse('unsupported path', 404);
      if (!input.role_id) throw errorResponse('missing role_id');
      putAppRole(storage, { ...role, role_id: input.role_id }, role.role_id);
      return undefined;
    },
  },
  'GET /auth/{+approle}/role/{role}/local-secret-ids': {
    fields: {},
    run({ storage, params }) {
      const role = readAppRole(storage, params.role);
      return role && { data: { local_secret_ids: role.local_secret_ids } };
    },
  },

  'POST /auth/{+approle}/role/{role}/secret-id': {
    fields: secretIdFields,
    run: call => createSecretId(call, call.params.role, undefined),
  },
  'POST /auth/{+approle}/role/{role}/custom-secret-id': {
    fields: { ...secretIdFields, ...secretIdField },
    run: call => createSecretId(call, call.params.role, call.input.secret_id ?? ''),
  },
  'LIST /auth/{+approle}/role/{role}/secret-id': {
    fields: pageFields,
    run(call) {
      const role = readAppRole(call.storage, call.params.role);
      if (role === undefined) throw errorResponse(`role ${goQuote(call.params.role)} does not exist`);
      const accessors = listAccessors(call, role);
      if (!call.core.facts.openbao) return listPage(call, [...accessors.values()]);
      // OpenBao compares `after` with the storage keys, and not with the accessors that it returns.
      const page = pageOf([...accessors.keys()], call.input.after ?? '', call.input.limit ?? 0);
      return { data: { keys: page.flatMap(key => accessors.get(key) ?? []) } };
    },
  },
  'POST /auth/{+approle}/role/{role}/secret-id/lookup': { fields: secretIdField, run: lookUp },
  'POST /auth/{+approle}/role/{role}/secret-id/destroy': { fields: secretIdField, run: destroy },
  'DELETE /auth/{+approle}/role/{role}/secret-id/destroy': { fields: secretIdField, run: destroy },
  'POST /auth/{+approle}/role/{role}/secret-id-accessor/lookup': {
    fields: accessorField,
    run: lookUpAccessor,
  },
  'POST /auth/{+approle}/role/{role}/secret-id-accessor/destroy': {
    fields: accessorField,
    run: destroyAccessor,
  },
  'DELETE /auth/{+approle}/role/{role}/secret-id-accessor/destroy': {
    fields: accessorField,
    run: destroyAccessor,
  },
  'POST /auth/{+approle}/tidy/secret-id': {
    fields: {},
    run({ storage, core }) {
      tidySecretIds(storage, core.now());
      return {
        status: 202,
        data: null,
        warnings: [
          `Tidy operation successfully started. Any information from the operation will be printed to ${core.facts.product}'s server logs.`,
        ],
      };
    },
  },

  'POST /auth/{+approle}/login': {
    fields: { role_id: 'string', secret_id: 'string' },
    unauthenticated: true,
    run: logIn,
  },
  'GET /auth/{+approle}/login': { fields: {}, unauthenticated: true, run: rejectMissingRoleId },
});

/** Logins with a role id and a secret id. */
export const approleEngine: Engine = {
  type: 'approle',
  class: 'auth',
  routes: { ...routes, ...rolePartRoutes },
  renewed: renewedLogin,
};
