import { only } from './look.ts';

type Names = readonly string[] | null;

/** The limits of an AppRole. */
export interface SurveyedAppRole {
  readonly bind_secret_id: boolean;
  readonly secret_id_ttl: number;
  readonly secret_id_num_uses: number;
  readonly secret_id_bound_cidrs: Names;
  readonly token_bound_cidrs: Names;
  readonly token_ttl: number;
  readonly token_max_ttl: number;
  readonly token_explicit_max_ttl: number;
  readonly token_period: number;
  readonly token_policies: Names;
}

/** The limits of a token role. */
export interface SurveyedTokenRole {
  readonly allowed_policies: Names;
  readonly allowed_policies_glob?: Names;
  readonly orphan: boolean;
  readonly token_period: number;
  readonly token_explicit_max_ttl: number;
}

/** The auth methods that an MFA login enforcement covers. */
export interface SurveyedMfa {
  readonly auth_method_accessors: Names;
  readonly auth_method_types: Names;
}

export function surveyedAppRole(role: SurveyedAppRole): SurveyedAppRole {
  return only<SurveyedAppRole>(
    'bind_secret_id',
    'secret_id_ttl',
    'secret_id_num_uses',
    'secret_id_bound_cidrs',
    'token_bound_cidrs',
    'token_ttl',
    'token_max_ttl',
    'token_explicit_max_ttl',
    'token_period',
    'token_policies',
  )(role);
}

export function surveyedTokenRole(role: SurveyedTokenRole): SurveyedTokenRole {
  return only<SurveyedTokenRole>(
    'allowed_policies',
    'allowed_policies_glob',
    'orphan',
    'token_period',
    'token_explicit_max_ttl',
  )(role);
}

export function surveyedMfa({ auth_method_accessors, auth_method_types }: SurveyedMfa): SurveyedMfa {
  return { auth_method_accessors, auth_method_types };
}
