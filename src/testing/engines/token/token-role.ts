import type { Call } from '../../endpoint/engine.ts';
import type { FieldValue } from '../../endpoint/fields.ts';
import { sanitizePolicies } from '../../server/sanitize-policies.ts';
import type { Storage } from '../../storage/storage.ts';
import { DroppedConnection } from '../../wire/dropped-connection.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { AddressError, parseAddresses } from '../parse-addresses.ts';

/** A token role as it is stored. `period` and others are set if they were written under these old names. */
export type TokenRole = {
  readonly name: string;
  readonly orphan: boolean;
  readonly renewable: boolean;
  readonly path_suffix: string;
  readonly allowed_policies: readonly string[];
  readonly disallowed_policies: readonly string[];
  readonly allowed_policies_glob: readonly string[];
  readonly disallowed_policies_glob: readonly string[];
  readonly token_type: string;
  readonly token_period: number;
  readonly period: number;
  readonly token_explicit_max_ttl: number;
  readonly explicit_max_ttl: number;
  readonly token_bound_cidrs: readonly string[];
  readonly bound_cidrs: readonly string[];
  readonly token_num_uses: number;
  readonly token_no_default_policy: boolean;
  readonly allowed_entity_aliases: readonly string[] | null;
};

export const roleFields = {
  allowed_policies: 'comma-strings',
  disallowed_policies: 'comma-strings',
  allowed_policies_glob: 'comma-strings',
  disallowed_policies_glob: 'comma-strings',
  orphan: 'bool',
  period: 'duration',
  path_suffix: 'string',
  explicit_max_ttl: 'duration',
  renewable: 'bool',
  bound_cidrs: 'comma-strings',
  allowed_entity_aliases: 'comma-strings',
  token_bound_cidrs: 'comma-strings',
  token_explicit_max_ttl: 'duration',
  token_no_default_policy: 'bool',
  token_num_uses: 'int',
  token_period: 'duration',
  token_type: 'string',
  role: 'string',
} as const;

type RoleInput = { readonly [K in keyof typeof roleFields]?: FieldValue<(typeof roleFields)[K]> };

const newRole: Omit<TokenRole, 'name'> = {
  orphan: false,
  renewable: true,
  path_suffix: '',
  allowed_policies: [],
  disallowed_policies: [],
  allowed_policies_glob: [],
  disallowed_policies_glob: [],
  token_type: 'default-service',
  token_period: 0,
  period: 0,
  token_explicit_max_ttl: 0,
  explicit_max_ttl: 0,
  token_bound_cidrs: [],
  bound_cidrs: [],
  token_num_uses: 0,
  token_no_default_policy: false,
  allowed_entity_aliases: null,
};

export function readRole(storage: Storage, name: string): TokenRole | undefined {
  return storage.get<TokenRole>(`role/${name}`);
}

/** A role as it is read. */
export function roleView(role: TokenRole): JsonObject {
  return {
    name: role.name,
    orphan: role.orphan,
    renewable: role.renewable,
    path_suffix: role.path_suffix,
    allowed_policies: role.allowed_policies,
    disallowed_policies: role.disallowed_policies,
    allowed_policies_glob: role.allowed_policies_glob,
    disallowed_policies_glob: role.disallowed_policies_glob,
    token_type: role.token_type,
    token_period: role.token_period,
    period: role.period,
    token_explicit_max_ttl: role.token_explicit_max_ttl,
    explicit_max_ttl: role.explicit_max_ttl,
    token_no_default_policy: role.token_no_default_policy,
    allowed_entity_aliases: role.allowed_entity_aliases,
    ...(role.token_bound_cidrs.length > 0 && { token_bound_cidrs: role.token_bound_cidrs }),
    ...(role.bound_cidrs.length > 0 && { bound_cidrs: role.bound_cidrs }),
    ...(role.token_num_uses > 0 && { token_num_uses: role.token_num_uses }),
  };
}

/** Creates or updates a role. Returns the warnings. */
export function writeRole(call: Call<RoleInput>, name: string): readonly string[] {
  const { input, request, storage, core } = call;
  if (Object.hasOwn(request.data, 'token_type') && request.data['token_type'] === null) {
    throw errorResponse("Invalid 'token_type' value: null");
  }
  const before = readRole(storage, name) ?? { ...newRole, name };
  const warnings: string[] = [];
  const role = {
    ...before,
    ...plainFields(input, request.data['token_type']),
    ...renamedFields(input, warnings),
  };
  checkRole(role);
  const { maxSeconds } = core.mounts.ttls(call.mount);
  const limit = role.explicit_max_ttl || role.token_explicit_max_ttl;
  if (limit > maxSeconds) {
    warnings.push(
      `Given explicit max TTL of ${limit} is greater than system/mount allowed value of ${maxSeconds} seconds; until this is fixed attempting to create tokens against this role will result in an error`,
    );
  }
  storage.put(`role/${name}`, role);
  return warnings;
}

function plainFields(input: RoleInput, sentType: Json | undefined): Partial<TokenRole> {
  const suffix = input.path_suffix;
  if (suffix !== undefined && suffix !== '' && !/\w[\w-.]+\w/.test(suffix)) {
    throw errorResponse('given role path suffix contains invalid characters; must match \\w[\\w-.]+\\w');
  }
  if (suffix?.includes('..')) {
    throw errorResponse('error registering path suffix: path cannot contain parent references');
  }
  if (sentType !== undefined && typeof sentType !== 'string')
    throw new DroppedConnection('token_type is no text');
  const type = input.token_type;
  if (type !== undefined && !/^(default-)?(service|batch)$/.test(type)) {
    throw errorResponse(`invalid 'token_type' value ${goQuote(type)}`);
  }
  const uses = input.token_num_uses;
  if (uses !== undefined && uses < 0) {
    throw errorResponse("error parsing role fields: 'token_num_uses' cannot be negative");
  }
  const lower = (names: readonly string[]): readonly string[] =>
    [...new Set(names.map(name => name.trim().toLowerCase()).filter(name => name !== ''))].sort();
  return {
    ...(input.orphan !== undefined && { orphan: input.orphan }),
    ...(input.renewable !== undefined && { renewable: input.renewable }),
    ...(suffix !== undefined && { path_suffix: suffix }),
    ...(input.allowed_policies && { allowed_policies: sanitizePolicies(input.allowed_policies) }),
    ...(input.disallowed_policies && { disallowed_policies: lower(input.disallowed_policies) }),
    ...(input.allowed_policies_glob && {
      allowed_policies_glob: sanitizePolicies(input.allowed_policies_glob),
    }),
    ...(input.disallowed_policies_glob && {
      disallowed_policies_glob: lower(input.disallowed_policies_glob),
    }),
    ...(type !== undefined && { token_type: type }),
    ...(uses !== undefined && { token_num_uses: uses }),
    ...(input.token_no_default_policy !== undefined && {
      token_no_default_policy: input.token_no_default_policy,
    }),
    ...(input.allowed_entity_aliases && { allowed_entity_aliases: lower(input.allowed_entity_aliases) }),
  };
}

/** Fields that once had no `token_` prefix. What was written under the old name is read under both. */
function renamedFields(input: RoleInput, warnings: string[]): Partial<TokenRole> {
  const both = (name: string): void => {
    warnings.push(
      `Both 'token_${name}' and deprecated '${name}' value supplied, ignoring the deprecated value`,
    );
  };
  const changed: { -readonly [K in keyof TokenRole]?: TokenRole[K] } = {};
  const cidrs = input.token_bound_cidrs && addresses(input.token_bound_cidrs, 'error parsing role fields');
  if (input.token_period !== undefined) {
    if (input.period !== undefined) both('period');
    changed.token_period = input.token_period;
    changed.period = 0;
  } else if (input.period !== undefined) {
    changed.token_period = input.period;
    changed.period = input.period;
  }
  if (cidrs !== undefined) {
    if (input.bound_cidrs !== undefined) both('bound_cidrs');
    changed.token_bound_cidrs = cidrs;
    changed.bound_cidrs = [];
  } else if (input.bound_cidrs !== undefined) {
    changed.token_bound_cidrs = addresses(input.bound_cidrs, 'error parsing bound_cidrs');
    changed.bound_cidrs = changed.token_bound_cidrs;
  }
  if (input.token_explicit_max_ttl !== undefined) {
    if (input.explicit_max_ttl !== undefined) both('explicit_max_ttl');
    changed.token_explicit_max_ttl = input.token_explicit_max_ttl;
    changed.explicit_max_ttl = 0;
  } else if (input.explicit_max_ttl !== undefined) {
    changed.token_explicit_max_ttl = input.explicit_max_ttl;
    changed.explicit_max_ttl = input.explicit_max_ttl;
  }
  return changed;
}

function addresses(texts: readonly string[], where: string): readonly string[] {
  try {
    return parseAddresses(texts);
  } catch (error) {
    if (!(error instanceof AddressError)) throw error;
    throw errorResponse(`${where}: ${error.message}`);
  }
}

function checkRole(role: TokenRole): void {
  if (role.token_type !== 'batch') return;
  const wrong = (what: string): never => {
    throw errorResponse(`'token_type' cannot be 'batch' when role is set to generate ${what}`);
  };
  if (!role.orphan) wrong('non-orphan tokens');
  if (role.token_period !== 0) wrong('periodic tokens');
  if (role.renewable) wrong('renewable tokens');
  if (role.token_explicit_max_ttl !== 0) wrong('tokens with an explicit max TTL');
}
