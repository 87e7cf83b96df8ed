import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Endpoint } from '../../endpoint/engine.ts';
import type { Fields } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { firstWrongCidr } from '../parse-addresses.ts';
import { addressesOf } from '../token-fields.ts';
import { type AppRole, checkPeriod, oldNames, putAppRole, readAppRole } from './approle-role.ts';

/** A setting of a role with its own path. */
interface RolePart {
  readonly fields: Fields;
  read(role: AppRole): JsonObject;
  /** The changed members, after the checks of this path. */
  write(role: AppRole, input: Readonly<Record<string, Json>>, call: Call): Partial<AppRole>;
  readonly reset: Partial<AppRole>;
  readonly warnings?: readonly string[];
  readonly missingIn27?: boolean;
}

function needed<T>(input: Readonly<Record<string, Json>>, name: string): T {
  const value = input[name];
  if (value === undefined) throw errorResponse(`missing ${name}`);
  return value as T;
}

function plainPart(
  name: keyof AppRole & string,
  type: Fields[string],
  empty: Json,
  check?: (value: number, role: AppRole) => void,
): RolePart {
  return {
    fields: { [name]: type },
    read: role => ({ [name]: role[name] as Json }),
    write(role, input) {
      const value = needed<Json>(input, name);
      check?.(value as number, role);
      return { [name]: value };
    },
    reset: { [name]: empty },
  };
}

function secretIdCidrs(input: Readonly<Record<string, Json>>, name: string): Partial<AppRole> {
  const blocks = input[name] as readonly string[] | undefined;
  if (blocks === undefined) return {};
  if (blocks.length === 0) throw errorResponse('missing bound_cidr_list');
  const wrong = firstWrongCidr(blocks);
  if (wrong !== undefined)
    throw errorResponse(`failed to validate CIDR blocks: invalid CIDR address: ${wrong}`);
  return { secret_id_bound_cidrs: blocks };
}

const parts: Readonly<Record<string, RolePart>> = {
  policies: {
    fields: { policies: 'comma-strings', token_policies: 'comma-strings' },
    read: ({ policies, token_policies }) => ({
      token_policies,
      ...(policies.length > 0 && { policies }),
    }),
    write(role, input) {
      const policies = input['policies'] as readonly string[] | undefined;
      const tokenPolicies = input['token_policies'] as readonly string[] | undefined;
      if (tokenPolicies === undefined && policies === undefined)
        throw errorResponse('missing token_policies');
      return {
        ...(tokenPolicies && { token_policies: tokenPolicies }),
        ...oldNames(role, {
          ...(policies && { policies }),
          ...(tokenPolicies && { token_policies: tokenPolicies }),
        }),
      };
    },
    reset: { policies: [], token_policies: [] },
  },
  period: {
    fields: { period: 'duration', token_period: 'duration' },
    read: ({ period, token_period }) => ({ token_period, ...(period !== 0 && { period }) }),
    write(role, input, { core, mount }) {
      const period = input['period'] as number | undefined;
      const tokenPeriod = input['token_period'] as number | undefined;
      if (tokenPeriod === undefined && period === undefined) throw errorResponse('missing period');
      const changed = {
        ...(tokenPeriod !== undefined && { token_period: tokenPeriod }),
        ...oldNames(role, {
          ...(period !== undefined && { period }),
          ...(tokenPeriod !== undefined && { token_period: tokenPeriod }),
        }),
      };
      const { maxSeconds } = core.mounts.ttls(mount);
      checkPeriod(changed.token_period ?? 0, changed.period ?? role.period, maxSeconds);
      return changed;
    },
    reset: { period: 0, token_period: 0 },
  },
  'bound-cidr-list': {
    fields: { bound_cidr_list: 'comma-strings' },
    read: () => ({ bound_cidr_list: null }),
    write: (_role, input) => secretIdCidrs(input, 'bound_cidr_list'),
    reset: {},
    warnings: [
      'The "bound_cidr_list" field is deprecated and will be removed. Please use "secret_id_bound_cidrs" instead.',
    ],
  },
  'secret-id-bound-cidrs': {
    fields: { secret_id_bound_cidrs: 'comma-strings' },
    read: ({ secret_id_bound_cidrs }) => ({ secret_id_bound_cidrs }),
    write: (_role, input) => secretIdCidrs(input, 'secret_id_bound_cidrs'),
    reset: { secret_id_bound_cidrs: null },
  },
  'token-bound-cidrs': {
    fields: { token_bound_cidrs: 'comma-strings' },
    read: ({ token_bound_cidrs }) => ({
      token_bound_cidrs: token_bound_cidrs.length === 0 ? null : token_bound_cidrs,
    }),
    write(_role, input) {
      const blocks = input['token_bound_cidrs'] as readonly string[] | undefined;
      return blocks ? { token_bound_cidrs: addressesOf(blocks, 'failed to parse token_bound_cidrs: ') } : {};
    },
    reset: { token_bound_cidrs: [] },
  },
  'secret-id-num-uses': plainPart('secret_id_num_uses', 'int', 0, value => {
    if (value < 0) throw errorResponse('secret_id_num_uses cannot be negative');
  }),
  'secret-id-ttl': plainPart('secret_id_ttl', 'duration', 0),
  'token-num-uses': plainPart('token_num_uses', 'int', 0),
  'token-ttl': plainPart('token_ttl', 'duration', 0, (value, role) => {
    if (role.token_max_ttl > 0 && value > role.token_max_ttl) {
      throw errorResponse('token_ttl should not be greater than token_max_ttl');
    }
  }),
  'token-max-ttl': plainPart('token_max_ttl', 'duration', 0, (value, role) => {
    if (value > 0 && role.token_ttl > value) {
      throw errorResponse('token_max_ttl should be greater than or equal to token_ttl');
    }
  }),
  'bind-secret-id': { ...plainPart('bind_secret_id', 'bool', true), missingIn27: true },
};

type PartSpec = EndpointSpec<string, Fields>;

/** Three endpoints for each setting: read, write, reset. */
function partEndpoints(): Record<string, PartSpec> {
  const table: Record<string, PartSpec> = {};
  for (const [path, part] of Object.entries(parts)) {
    const route = `/auth/{+approle}/role/{role}/${path}`;
    const role = (call: Call): AppRole | undefined => {
      if (part.missingIn27 && call.core.facts.flavor === 'openbao-2.7') {
        throw multiErrorResponse('unsupported path', 404);
      }
      return readAppRole(call.storage, call.params['role'] ?? '');
    };
    table[`GET ${route}`] = {
      fields: {},
      run(call: Call): LogicalResponse | undefined {
        const found = role(call);
        if (found === undefined) return { status: 404 };
        return { data: part.read(found), ...(part.warnings && { warnings: part.warnings }) };
      },
    };
    table[`POST ${route}`] = {
      fields: part.fields,
      run(call: Call) {
        const found = role(call);
        if (found === undefined) throw multiErrorResponse('unsupported path', 404);
        const input = call.input as Readonly<Record<string, Json>>;
        putAppRole(call.storage, { ...found, ...part.write(found, input, call) }, found.role_id);
        return undefined;
      },
    };
    table[`DELETE ${route}`] = {
      fields: {},
      run(call: Call) {
        const found = role(call);
        if (found !== undefined) putAppRole(call.storage, { ...found, ...part.reset }, found.role_id);
        return undefined;
      },
    };
  }
  return table;
}

export const rolePartRoutes: Readonly<Record<string, Endpoint>> = endpoints(
  partEndpoints() as Parameters<typeof endpoints>[0],
);
