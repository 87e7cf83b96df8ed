import type { Call } from '../../endpoint/engine.ts';
import type { FieldValue } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import { DroppedConnection } from '../../wire/dropped-connection.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goDuration } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { firstWrongCidr } from '../parse-addresses.ts';
import {
  mergeTokenSettings,
  newTokenSettings,
  type TokenSettings,
  tokenFields,
  tokenSettingsView,
} from '../token-fields.ts';

/** A role as it is stored. `policies` and `period` are set if they were written under these old names. */
export type AppRole = TokenSettings & {
  readonly name: string;
  readonly role_id: string;
  readonly bind_secret_id: boolean;
  readonly secret_id_bound_cidrs: readonly string[] | null;
  readonly secret_id_num_uses: number;
  readonly secret_id_ttl: number;
  readonly local_secret_ids: boolean;
  readonly policies: readonly string[];
  readonly period: number;
};

const ownFields = {
  role_id: 'string',
  bind_secret_id: 'bool',
  bound_cidr_list: 'comma-strings',
  secret_id_bound_cidrs: 'comma-strings',
  secret_id_num_uses: 'int',
  secret_id_ttl: 'duration',
  local_secret_ids: 'bool',
  policies: 'comma-strings',
  period: 'duration',
} as const;

export const appRoleFields: typeof tokenFields & typeof ownFields = { ...tokenFields, ...ownFields };

type RoleInput = { readonly [K in keyof typeof appRoleFields]?: FieldValue<(typeof appRoleFields)[K]> };

export function readAppRole(storage: Storage, name: string): AppRole | undefined {
  return storage.get<AppRole>(`role/${name.toLowerCase()}`);
}

/** The role of a `role_id`. */
export function roleOfId(storage: Storage, roleId: string): AppRole | undefined {
  const name = storage.get<string>(`role_id/${roleId}`);
  return name === undefined ? undefined : readAppRole(storage, name);
}

/** Stores a role after the checks that apply to every change. */
export function putAppRole(storage: Storage, role: AppRole, previousRoleId: string): void {
  const isBound =
    role.bind_secret_id || (role.secret_id_bound_cidrs?.length ?? 0) > 0 || role.token_bound_cidrs.length > 0;
  if (!isBound) throw multiErrorResponse('at least one constraint should be enabled on the role');
  const owner = storage.get<string>(`role_id/${role.role_id}`);
  if (owner !== undefined && owner !== role.name) throw multiErrorResponse('role_id already in use');
  if (previousRoleId !== '' && previousRoleId !== role.role_id) storage.delete(`role_id/${previousRoleId}`);
  storage.put(`role/${role.name}`, role);
  storage.put(`role_id/${role.role_id}`, role.name);
}

function newAppRole(name: string, roleId: string): AppRole {
  return {
    ...newTokenSettings,
    name,
    role_id: roleId,
    bind_secret_id: true,
    secret_id_bound_cidrs: null,
    secret_id_num_uses: 0,
    secret_id_ttl: 0,
    local_secret_ids: false,
    policies: [],
    period: 0,
  };
}

/** Creates or updates a role. */
export function writeAppRole(call: Call<RoleInput>, roleName: string): LogicalResponse | undefined {
  const { storage, core, mount } = call;
  const { openbao } = core.facts;
  if (roleName.length > 4096) throw errorResponse('role_name is longer than maximum of 4096 bytes');
  const name = roleName.toLowerCase();
  const known = readAppRole(storage, name);
  const warnings: string[] = [];
  const sentType = call.request.data['token_type'];
  if (sentType !== undefined && typeof sentType !== 'string')
    throw new DroppedConnection('token_type is no text');
  const input = withUsefulType(call.input, warnings);
  const before = known ?? newAppRole(name, core.random.uuid());
  const settings = mergeTokenSettings(before, input, openbao);
  if (known !== undefined && input.local_secret_ids !== undefined) {
    throw errorResponse('local_secret_ids can only be modified during role creation');
  }
  const roleId = input.role_id ?? before.role_id;
  if (roleId === '') throw errorResponse('invalid role_id supplied, or failed to generate a role_id');
  const cidrs = input.secret_id_bound_cidrs ?? input.bound_cidr_list ?? before.secret_id_bound_cidrs;
  const wrong = firstWrongCidr(cidrs ?? []);
  if (wrong !== undefined) {
    throw multiErrorResponse(`failed to validate CIDR blocks: invalid CIDR address: ${wrong}`);
  }
  const numUses = input.secret_id_num_uses ?? before.secret_id_num_uses;
  if (numUses < 0) throw errorResponse('secret_id_num_uses cannot be negative');
  const role: AppRole = {
    ...before,
    ...settings,
    ...oldNames(before, input),
    role_id: roleId,
    bind_secret_id: input.bind_secret_id ?? before.bind_secret_id,
    secret_id_bound_cidrs: cidrs,
    secret_id_num_uses: numUses,
    secret_id_ttl: input.secret_id_ttl ?? before.secret_id_ttl,
    local_secret_ids: input.local_secret_ids ?? before.local_secret_ids,
  };
  const { maxSeconds } = core.mounts.ttls(mount);
  checkPeriod(role.period, role.period, maxSeconds);
  if (role.token_max_ttl > maxSeconds) {
    warnings.push(
      "token_max_ttl is greater than the backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
    );
  }
  putAppRole(storage, role, known?.role_id ?? '');
  if (!openbao && input.token_strictly_bind_ip !== undefined && warnings.length > 0) {
    warnings.push('Endpoint ignored these unrecognized parameters: [token_strictly_bind_ip]');
  }
  return warnings.length > 0 ? { data: null, warnings } : undefined;
}

/** Two of the token types have no meaning for a role, and are replaced by their plain forms. */
function withUsefulType(input: RoleInput, warnings: string[]): RoleInput {
  const plain = /^default-(service|batch)$/.exec(input.token_type ?? '')?.[1];
  if (plain === undefined) return input;
  warnings.push(`default-${plain} has no useful meaning; adjusting to ${plain}`);
  return { ...input, token_type: plain };
}

/**
 * The old names `policies` and `period` set the new ones, unless those are sent too. Once used, they are also read
 * back.
 */
export function oldNames(before: AppRole, input: RoleInput): Partial<AppRole> {
  const changed: { -readonly [K in keyof AppRole]?: AppRole[K] } = {};
  if (input.token_policies !== undefined) {
    changed.policies = before.policies.length > 0 || input.policies ? input.token_policies : [];
  } else if (input.policies !== undefined) {
    changed.policies = input.policies;
    changed.token_policies = input.policies;
  }
  if (input.token_period !== undefined) {
    changed.period = before.period > 0 || input.period !== undefined ? input.token_period : 0;
  } else if (input.period !== undefined) {
    changed.period = input.period;
    changed.token_period = input.period;
  }
  return changed;
}

export function checkPeriod(period: number, shown: number, maxSeconds: number): void {
  if (period <= maxSeconds) return;
  throw errorResponse(
    `period of "${goDuration(shown * 1000)}" is greater than the backend's maximum lease TTL of "${goDuration(maxSeconds * 1000)}"`,
  );
}

/** A role as it is read. */
export function appRoleView(role: AppRole, facts: Facts): JsonObject {
  return {
    bind_secret_id: role.bind_secret_id,
    local_secret_ids: role.local_secret_ids,
    secret_id_bound_cidrs: role.secret_id_bound_cidrs,
    secret_id_num_uses: role.secret_id_num_uses,
    secret_id_ttl: role.secret_id_ttl,
    ...tokenSettingsView(role, facts),
    ...(role.policies.length > 0 && { policies: role.policies }),
    ...(role.period !== 0 && { period: role.period }),
  };
}
