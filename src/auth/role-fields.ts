import { type FieldList, limit, value } from '../http/request/field-list.ts';
import type { AppRole, AppRoleRequest, TokenRole, TokenRoleRequest } from './routes.ts';

const cidrNames = ['bound_cidrs', 'bound_cidr', 'bound_cidr_list', 'cidr_list', 'cidrs', 'allowed_cidrs'];

export const appRoleFields: FieldList<AppRoleRequest, AppRole> = {
  fields: {
    role_id: value,
    bind_secret_id: value,
    secret_id_bound_cidrs: {
      limit: true,
      wrongNames: [...cidrNames, 'secret_id_bound_cidr', 'secret_id_cidrs'],
    },
    secret_id_num_uses: { limit: true, wrongNames: ['num_uses', 'secret_id_uses'] },
    secret_id_ttl: {
      limit: true,
      wrongNames: ['secret_ttl', 'secret_id_max_ttl'],
    },
    local_secret_ids: value,
    token_policies: { limit: true, wrongNames: ['policy', 'token_policy', 'allowed_policies'] },
    token_ttl: {
      limit: true,
      wrongNames: ['default_ttl', 'default_lease_ttl', 'lease_ttl', 'ttl'],
    },
    token_max_ttl: {
      limit: true,
      maximumOf: 'token_ttl',
      wrongNames: ['max_lease_ttl', 'max_token_ttl', 'max_ttl'],
    },
    token_explicit_max_ttl: { limit: true, maximumOf: 'token_ttl', wrongNames: ['explicit_max_ttl'] },
    token_period: limit,
    token_num_uses: { limit: true, wrongNames: ['num_uses', 'secret_id_uses'] },
    token_no_default_policy: { limit: true, wrongNames: ['no_default_policy'] },
    token_type: value,
    token_bound_cidrs: { limit: true, wrongNames: [...cidrNames, 'token_bound_cidr'] },
    token_strictly_bind_ip: { limit: true, wrongNames: ['strictly_bind_ip'] },
    alias_metadata: value,
  },
  others: { policies: 'token_policies', period: 'token_period', bound_cidr_list: 'secret_id_bound_cidrs' },
};

export const tokenRoleFields: FieldList<TokenRoleRequest, TokenRole> = {
  fields: {
    allowed_policies: {
      limit: true,
      wrongNames: ['allowed_policy', 'token_policies', 'policies', 'token_policy', 'policy'],
    },
    disallowed_policies: { limit: true, wrongNames: ['disallowed_policy', 'denied_policies'] },
    allowed_policies_glob: { limit: true, wrongNames: ['allowed_policies_globs', 'allowed_policy_glob'] },
    disallowed_policies_glob: {
      limit: true,
      wrongNames: ['disallowed_policies_globs', 'disallowed_policy_glob'],
    },
    orphan: value,
    renewable: value,
    path_suffix: value,
    token_type: value,
    allowed_entity_aliases: { limit: true, wrongNames: ['allowed_entity_alias'] },
    token_period: limit,
    token_explicit_max_ttl: {
      limit: true,
      wrongNames: ['token_max_ttl', 'max_ttl', 'max_lease_ttl', 'max_token_ttl'],
    },
    token_bound_cidrs: { limit: true, wrongNames: [...cidrNames, 'token_bound_cidr'] },
    token_num_uses: { limit: true, wrongNames: ['num_uses'] },
    token_no_default_policy: { limit: true, wrongNames: ['no_default_policy'] },
  },
  others: {
    name: null,
    period: 'token_period',
    explicit_max_ttl: 'token_explicit_max_ttl',
    bound_cidrs: 'token_bound_cidrs',
  },
};
