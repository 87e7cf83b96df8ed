import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { goPrint } from '../../wire/weak-decode.ts';
import { mergeOldNames, oldTokenFields } from '../old-token-fields.ts';
import { type LimitMessages, limitProblems, rejectFirst } from '../setting-rules.ts';
import {
  mergeTokenSettings,
  newTokenSettings,
  type TokenSettings,
  tokenFields,
  tokenSettingsView,
} from '../token-fields.ts';

const ownFields = {
  allowed_redirect_uris: 'comma-strings',
  bound_audiences: 'comma-strings',
  bound_claims: 'map',
  bound_claims_type: 'string',
  bound_subject: 'string',
  callback_mode: 'string',
  claim_mappings: 'kv-pairs',
  clock_skew_leeway: 'signed-duration',
  expiration_leeway: 'signed-duration',
  groups_claim: 'string',
  max_age: 'duration',
  not_before_leeway: 'signed-duration',
  oauth2_metadata: 'comma-strings',
  oidc_disable_confirmation: 'bool',
  oidc_scopes: 'comma-strings',
  poll_interval: 'int',
  role_type: 'string',
  token_policies_template_claims: 'bool',
  user_claim: 'string',
  user_claim_json_pointer: 'bool',
  verbose_oidc_logging: 'bool',
} as const;

export const roleFields: typeof tokenFields & typeof ownFields & typeof oldTokenFields = {
  ...tokenFields,
  ...ownFields,
  ...oldTokenFields,
};

type RoleInput = InputOf<typeof roleFields>;

/** A role as it is stored. `old` has what was written under old names. */
export type JwtRole = TokenSettings & {
  readonly name: string;
  readonly role_type: string;
  readonly bound_audiences: readonly string[] | null;
  readonly bound_subject: string;
  readonly bound_claims: JsonObject | null;
  readonly bound_claims_type: string;
  readonly user_claim: string;
  readonly user_claim_json_pointer: boolean;
  readonly groups_claim: string;
  readonly claim_mappings: Readonly<Record<string, string>> | null;
  readonly clock_skew_leeway: number;
  readonly expiration_leeway: number;
  readonly not_before_leeway: number;
  readonly max_age: number;
  readonly verbose_oidc_logging: boolean;
  readonly allowed_redirect_uris: readonly string[] | null;
  readonly oidc_scopes: readonly string[] | null;
  readonly callback_mode: string;
  readonly old: JsonObject;
};

const newRole: Omit<JwtRole, 'name'> = {
  ...newTokenSettings,
  role_type: 'oidc',
  bound_audiences: null,
  bound_subject: '',
  bound_claims: null,
  bound_claims_type: 'string',
  user_claim: '',
  user_claim_json_pointer: false,
  groups_claim: '',
  claim_mappings: null,
  clock_skew_leeway: 0,
  expiration_leeway: 0,
  not_before_leeway: 0,
  max_age: 0,
  verbose_oidc_logging: false,
  allowed_redirect_uris: null,
  oidc_scopes: null,
  callback_mode: 'client',
  old: {},
};

const limits: LimitMessages = {
  ttl: 'ttl should not be greater than max ttl',
  period: (period, longest) =>
    `'period' of '"${period}"' is greater than the backend's maximum lease TTL of '"${longest}"'`,
};

export function readRole(storage: Storage, name: string): JwtRole | undefined {
  return storage.get<JwtRole>(`role/${name.toLowerCase()}`);
}

/** Creates or updates a role. The type is required each time. */
export function writeRole(call: Call<RoleInput>, roleName: string): LogicalResponse | undefined {
  const { storage, core, mount, input } = call;
  const name = roleName.toLowerCase();
  const before = readRole(storage, name) ?? { ...newRole, name };
  const roleType = input.role_type || 'oidc';
  if (!/^(jwt|oidc)$/.test(roleType)) throw errorResponse(`invalid 'role_type': ${roleType}`);
  for (const field of [
    'oauth2_metadata',
    'oidc_disable_confirmation',
    'token_policies_template_claims',
  ] as const) {
    if (core.facts.openbao && input[field]) throw new UnsupportedByFake(`${field} of a JWT role`);
  }
  const settings = mergeTokenSettings(before, input, core.facts.openbao);
  const role: JwtRole = {
    ...before,
    ...settings,
    ...mergeOldNames(before.old, input),
    role_type: roleType,
    bound_audiences: input.bound_audiences ?? before.bound_audiences,
    bound_subject: input.bound_subject ?? before.bound_subject,
    bound_claims: input.bound_claims ?? before.bound_claims,
    bound_claims_type: input.bound_claims_type ?? 'string',
    user_claim: input.user_claim ?? before.user_claim,
    user_claim_json_pointer: input.user_claim_json_pointer ?? before.user_claim_json_pointer,
    groups_claim: input.groups_claim ?? before.groups_claim,
    claim_mappings: input.claim_mappings ?? before.claim_mappings,
    clock_skew_leeway: input.clock_skew_leeway ?? before.clock_skew_leeway,
    expiration_leeway: input.expiration_leeway ?? before.expiration_leeway,
    not_before_leeway: input.not_before_leeway ?? before.not_before_leeway,
    max_age: input.max_age ?? before.max_age,
    verbose_oidc_logging: input.verbose_oidc_logging ?? before.verbose_oidc_logging,
    allowed_redirect_uris: input.allowed_redirect_uris ?? before.allowed_redirect_uris,
    oidc_scopes: input.oidc_scopes ?? before.oidc_scopes,
    callback_mode: input.callback_mode ?? before.callback_mode,
  };
  rejectFirst([
    ...limitProblems(call, role, limits),
    core.facts.openbao &&
      !/^(client|direct|device)$/.test(role.callback_mode) &&
      `invalid 'callback_mode': ${role.callback_mode}`,
  ]);
  checkClaims(role);
  if (role.user_claim === '') throw errorResponse('a user claim must be defined on the role');
  if (roleType === 'oidc' && !role.allowed_redirect_uris?.length) {
    throw errorResponse("'allowed_redirect_uris' must be set if 'role_type' is 'oidc' or unspecified.");
  }
  if (roleType === 'jwt' && !isBound(role)) {
    throw errorResponse('must have at least one bound constraint when creating/updating a role');
  }
  storage.put(`role/${name}`, role);
  const warnings: string[] = [];
  if (role.token_max_ttl > core.mounts.ttls(mount).maxSeconds) {
    warnings.push(
      "token max ttl is greater than the system or backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
    );
  }
  if (role.verbose_oidc_logging) {
    warnings.push(
      'verbose_oidc_logging has been enabled for this role. This is not recommended in production since sensitive information may be present in OIDC responses.',
    );
  }
  return warnings.length > 0 ? { data: null, warnings } : undefined;
}

function isBound(role: JwtRole): boolean {
  return (
    role.token_bound_cidrs.length > 0 ||
    Boolean(role.bound_audiences?.length) ||
    role.bound_subject !== '' ||
    Object.keys(role.bound_claims ?? {}).length > 0
  );
}

function checkClaims(role: JwtRole): void {
  if (!/^(string|glob)$/.test(role.bound_claims_type)) {
    throw errorResponse(`invalid 'bound_claims_type': ${role.bound_claims_type}`);
  }
  if (role.bound_claims_type === 'glob') {
    for (const claim of Object.values(role.bound_claims ?? {})) {
      if (typeof claim === 'object' && !Array.isArray(claim))
        throw errorResponse(`claim is not a string or list: ${goPrint(claim)}`);
      const wrong = [claim].flat().find(value => typeof value !== 'string');
      if (wrong !== undefined) throw errorResponse(`claim is not a string: ${goPrint(wrong)}`);
    }
  }
  const targets = Object.values(role.claim_mappings ?? {});
  for (const [index, target] of targets.entries()) {
    if (target === 'role') {
      throw errorResponse(`metadata key ${goQuote(target)} is reserved and may not be a mapping destination`);
    }
    if (targets.indexOf(target) !== index) {
      throw errorResponse(`multiple keys are mapped to metadata key ${goQuote(target)}`);
    }
  }
}

export function roleView(role: JwtRole, facts: Facts): JsonObject {
  const { name: _name, old, ...rest } = role;
  return {
    ...rest,
    ...tokenSettingsView(role, facts),
    ...old,
    callback_mode: facts.openbao ? role.callback_mode : undefined,
    ...(facts.openbao
      ? { oauth2_metadata: null, oidc_disable_confirmation: false, token_policies_template_claims: false }
      : { token_strictly_bind_ip: undefined }),
  };
}
