import { coreOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { goTime } from '../../wire/go-time.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkCredential } from './check-credential.ts';
import { connectionOf, type StaticRole } from './records.ts';
import { anyRoleFields, nameIsTaken } from './role-routes.ts';
import { changeRotation, rotationOf } from './rotation-settings.ts';
import { announcedMs, rotate, storeRole } from './static-rotation.ts';

const fields = {
  ...anyRoleFields,
  username: 'string',
  rotation_period: 'duration',
  rotation_schedule: 'string',
  rotation_window: 'duration',
  rotation_statements: 'strings',
} as const;

const newRole: StaticRole = {
  db_name: '',
  credential_type: 'password',
  username: '',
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
      const { password: _password, attemptMs: _attemptMs, rotatedMs, ...shown } = role;
      const ofVault = !call.core.facts.openbao && { skip_import_rotation: false };
      return { data: { ...shown, ...ofVault, last_vault_rotation: goTime(rotatedMs) } };
    },
  },
  'POST /{database}/static-roles/{name}': {
    fields,
    fieldsOnly: { rotation_schedule: vaultFlavors, rotation_window: vaultFlavors },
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
      const { username, password, rotatedMs } = role;
      const nowMs = call.core.now();
      const ttl = Math.max(0, Math.round((announcedMs(role, nowMs) - nowMs) / 1000));
      return {
        data: { username, password, ...rotationOf(role), ttl, last_vault_rotation: goTime(rotatedMs) },
      };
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
  const {
    rotation_period,
    rotation_schedule,
    rotation_window: _window,
    attemptMs: _attemptMs,
    ...role
  } = { ...(old ?? newRole), ...input };
  if (role.db_name === '') throw errorResponse('database name is a required field');
  if (old && input.username !== old.username) throw errorResponse('cannot update static account username');
  if (role.username === '') throw errorResponse('username is a required field to create a static account');
  if (request.data['self_managed_password'] && !core.facts.openbao)
    throw new UnsupportedByFake('self_managed_password of a static role');
  if (rotation_period === undefined && rotation_schedule === undefined) {
    throw errorResponse(
      core.facts.openbao
        ? 'rotation_period is required to create static accounts'
        : 'one of rotation_schedule or rotation_period must be provided to create a static account',
    );
  }
  const changed: StaticRole = { ...role, ...changeRotation(old ?? {}, input, core.now()) };
  checkCredential(role, core.facts);
  if (role.credential_type !== 'password')
    throw new UnsupportedByFake(`a static role of type ${role.credential_type}`);
  if (old) storeRole(call, params.name, changed, core.now());
  else rotate(call, params.name, changed, core.now());
  coreOf(call).wakeEngines();
}
