import { only } from './look.ts';

type Names = readonly string[] | null;

/** What the roles of all auth methods say about their tokens. */
export interface SurveyedLoginRole {
  readonly token_ttl: number;
  readonly token_max_ttl: number;
  readonly token_explicit_max_ttl: number;
  readonly token_period: number;
  readonly token_policies: Names;
  readonly token_no_default_policy?: boolean;
  readonly token_type?: string;
  /** The fields that a write to the role resets unless it repeats them. */
  readonly resetByWrite?: Readonly<Record<string, unknown>>;
}

/** The limits of an AppRole. */
export interface SurveyedAppRole extends SurveyedLoginRole {
  readonly bind_secret_id: boolean;
  readonly secret_id_ttl: number;
  readonly secret_id_num_uses: number;
  readonly secret_id_bound_cidrs: Names;
  readonly token_bound_cidrs: Names;
}

/** The limits of a token role. */
export interface SurveyedTokenRole {
  readonly allowed_policies: Names;
  readonly allowed_policies_glob?: Names;
  readonly disallowed_policies?: Names;
  readonly disallowed_policies_glob?: Names;
  readonly renewable?: boolean;
  readonly token_type?: string;
  readonly orphan: boolean;
  readonly token_period: number;
  readonly token_explicit_max_ttl: number;
}

/** The auth methods that an MFA login enforcement covers. */
export interface SurveyedMfa {
  readonly auth_method_accessors: Names;
  readonly auth_method_types: Names;
}

const tokenFields = [
  'token_ttl',
  'token_max_ttl',
  'token_explicit_max_ttl',
  'token_period',
  'token_policies',
  'token_no_default_policy',
  'token_type',
] as const;

const resetInJwtRoles = ['role_type', 'bound_claims_type', 'callback_mode', 'oidc_disable_confirmation'];

export function surveyedLoginRole(role: SurveyedLoginRole & Record<string, unknown>): SurveyedLoginRole {
  return {
    ...only<SurveyedLoginRole>(...tokenFields)(role),
    resetByWrite: Object.fromEntries(
      resetInJwtRoles.filter(name => role[name]).map(name => [name, role[name]]),
    ),
  };
}

export function surveyedAppRole(role: SurveyedAppRole): SurveyedAppRole {
  return only<SurveyedAppRole>(
    'bind_secret_id',
    'secret_id_ttl',
    'secret_id_num_uses',
    'secret_id_bound_cidrs',
    'token_bound_cidrs',
    ...tokenFields,
  )(role);
}

export function surveyedTokenRole(role: SurveyedTokenRole): SurveyedTokenRole {
  return only<SurveyedTokenRole>(
    'allowed_policies',
    'allowed_policies_glob',
    'disallowed_policies',
    'disallowed_policies_glob',
    'renewable',
    'token_type',
    'orphan',
    'token_period',
    'token_explicit_max_ttl',
  )(role);
}

export function surveyedMfa({ auth_method_accessors, auth_method_types }: SurveyedMfa): SurveyedMfa {
  return { auth_method_accessors, auth_method_types };
}
