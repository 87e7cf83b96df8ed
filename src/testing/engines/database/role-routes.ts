import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkCredential } from './check-credential.ts';
import { createUser } from './leased-users.ts';
import type { Role } from './records.ts';

const newRole: Role = {
  db_name: '',
  credential_type: 'password',
  creation_statements: [],
  revocation_statements: [],
  renew_statements: [],
  rollback_statements: [],
  default_ttl: 0,
  max_ttl: 0,
};

export const anyRoleFields = {
  db_name: 'string',
  credential_type: 'string',
  credential_config: 'kv-pairs',
} as const;

export const nameIsTaken = 'Role and Static Role names must be unique';

export const roleRoutes: RouteTable = endpoints({
  'LIST /{database}/roles': { fields: pageFields, run: call => listPage(call, call.storage.list('role/')) },
  'GET /{database}/roles/{name}': {
    fields: {},
    run({ storage, params }) {
      const data = storage.get<Role>(`role/${params.name}`);
      return data && { data };
    },
  },
  'POST /{database}/roles/{name}': {
    fields: {
      ...anyRoleFields,
      creation_statements: 'strings',
      revocation_statements: 'strings',
      renew_statements: 'strings',
      rollback_statements: 'strings',
      default_ttl: 'duration',
      max_ttl: 'duration',
    },
    exists: ({ storage, params }) => storage.get(`role/${params.name}`) !== undefined,
    run({ core, storage, params: { name }, input }) {
      if (storage.get(`static-role/${name}`) !== undefined) throw errorResponse(nameIsTaken);
      const role: Role = { ...(storage.get<Role>(`role/${name}`) ?? newRole), ...input };
      if (role.db_name === '') throw errorResponse('database name is required');
      checkCredential(role, core.facts);
      storage.put(`role/${name}`, {
        ...role,
        revocation_statements: role.revocation_statements.filter(Boolean),
      });
      return undefined;
    },
  },
  'DELETE /{database}/roles/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`role/${params.name}`),
  },
  'GET /{database}/creds/{name}': {
    fields: {},
    run: call => createUser(call, call.params.name, call.caller.display_name),
  },
});
