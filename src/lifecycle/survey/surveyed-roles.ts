import { pickFields } from './survey-reader.ts';
import type {
  SurveyedAppRole,
  SurveyedLoginRole,
  SurveyedMfa,
  SurveyedTokenRole,
} from './types/credentials.ts';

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
    ...pickFields<SurveyedLoginRole>(...tokenFields)(role),
    resetByWrite: Object.fromEntries(
      resetInJwtRoles.filter(name => role[name]).map(name => [name, role[name]]),
    ),
  };
}

export function surveyedAppRole(role: SurveyedAppRole): SurveyedAppRole {
  return pickFields<SurveyedAppRole>(
    'bind_secret_id',
    'secret_id_ttl',
    'secret_id_num_uses',
    'secret_id_bound_cidrs',
    'token_bound_cidrs',
    ...tokenFields,
  )(role);
}

export function surveyedTokenRole(role: SurveyedTokenRole): SurveyedTokenRole {
  return pickFields<SurveyedTokenRole>(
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
