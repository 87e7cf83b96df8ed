import { coreOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { goTime } from '../../wire/go-time.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkCredential } from './check-credential.ts';
import { connectionOf, type StaticRole } from './records.ts';
import { anyRoleFields, nameIsTaken } from './role-routes.ts';
import { dueMs, rotate } from './static-rotation.ts';

const fields = {
  ...anyRoleFields,
  username: 'string',
  rotation_period: 'duration',
  rotation_statements: 'strings',
} as const;

const newRole: StaticRole = {
  db_name: '',
  credential_type: 'password',
  username: '',
  rotation_period: 0,
  rotation_statements: [],
  password: '',
  rotatedMs: 0,
};

type RoleCall<Input = unknown> = Call<Input, { readonly name: string }>;

export const staticRoleRoutes: RouteTable = endpoints({
  'LIST /{database}/static-roles': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('static-role/')),
  },
  'GET /{database}/static-roles/{name}': {
    fields: {},
    run(call) {
      const role = stored(call);
      if (role === undefined) return undefined;
      const { password: _password, rotatedMs, ...shown } = role;
      const ofVault = !call.core.facts.openbao && { skip_import_rotation: false };
      return { data: { ...shown, ...ofVault, last_vault_rotation: goTime(rotatedMs) } };
    },
  },
  'POST /{database}/static-roles/{name}': {
    fields,
    exists: call => stored(call) !== undefined,
    run: call => write(call),
  },
  'DELETE /{database}/static-roles/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`static-role/${params.name}`),
  },
  'GET /{database}/static-creds/{name}': {
    fields: {},
    run(call) {
      const role = stored(call);
      if (role === undefined) throw errorResponse(`unknown role: ${call.params.name}`);
      connectionOf(call, role.db_name, call.params.name);
      const { username, password, rotation_period, rotatedMs } = role;
      const ttl = Math.max(0, Math.round((dueMs(role) - call.core.now()) / 1000));
      return { data: { username, password, rotation_period, ttl, last_vault_rotation: goTime(rotatedMs) } };
    },
  },
  'POST /{database}/rotate-role/{name}': {
    fields: {},
    run(call) {
      const role = stored(call);
      if (role === undefined) throw errorResponse('no static role found for role name');
      rotate(call, call.params.name, role, call.core.now());
      return undefined;
    },
  },
});

function stored({ storage, params }: RoleCall): StaticRole | undefined {
  return storage.get<StaticRole>(`static-role/${params.name}`);
}

function write(call: RoleCall<InputOf<typeof fields>>): undefined {
  const { core, storage, params, input, request } = call;
  if (storage.get(`role/${params.name}`) !== undefined) throw errorResponse(nameIsTaken);
  const old = stored(call);
  const role: StaticRole = { ...(old ?? newRole), ...input };
  if (role.db_name === '') throw errorResponse('database name is a required field');
  if (old && input.username !== old.username) throw errorResponse('cannot update static account username');
  if (role.username === '') throw errorResponse('username is a required field to create a static account');
  const lacking = ['rotation_schedule', 'rotation_window', 'self_managed_password'].find(
    key => request.data[key],
  );
  if (lacking && !core.facts.openbao) throw new UnsupportedByFake(`${lacking} of a static role`);
  if (old === undefined && input.rotation_period === undefined) {
    throw errorResponse(
      core.facts.openbao
        ? 'rotation_period is required to create static accounts'
        : 'one of rotation_schedule or rotation_period must be provided to create a static account',
    );
  }
  if (role.rotation_period < 5) throw errorResponse('rotation_period must be 5 seconds or more');
  checkCredential(role, core.facts);
  if (role.credential_type !== 'password')
    throw new UnsupportedByFake(`a static role of type ${role.credential_type}`);
  if (old) storage.put(`static-role/${params.name}`, role);
  else rotate(call, params.name, role, core.now());
  coreOf(call).wakeEngines();
}
