import { type FieldList, limit, value } from '../../http/request/field-list.ts';
import { isRequested } from '../../http/response/unsupported-fields.ts';
import { backdatesLess, type StoredLimits } from '../lost-limits.ts';
import type { SshRole, SshRoleInput } from './ssh-types.ts';

export const roleFields: FieldList<SshRoleInput, SshRole> = {
  fields: {
    key_type: value,
    allow_user_certificates: value,
    allow_host_certificates: value,
    allowed_users: { limit: true, wrongNames: ['allowed_user', 'allowed_principals'] },
    allowed_users_template: limit,
    default_user: value,
    default_user_template: value,
    allowed_domains: { limit: true, wrongNames: ['allowed_domain'] },
    allowed_domains_template: limit,
    allow_bare_domains: value,
    allow_subdomains: value,
    allowed_extensions: limit,
    default_extensions: value,
    default_extensions_template: value,
    allowed_critical_options: limit,
    default_critical_options: { limit: true, wrongNames: ['critical_options'] },
    allow_user_key_ids: value,
    key_id_format: value,
    allowed_user_key_lengths: { limit: true, wrongNames: ['allowed_user_key_length', 'allowed_key_lengths'] },
    algorithm_signer: value,
    ttl: { limit: true, wrongNames: ['default_ttl', 'default_lease_ttl'] },
    max_ttl: { limit: true, maximumOf: 'ttl', wrongNames: ['max_lease_ttl'] },
    not_before_duration: value,
    allow_empty_principals: value,
    issuer_ref: value,
    allow_commas_in_identity_templates: value,
    allow_wildcards_in_identity_templates: value,
    cidr_list: { limit: true, wrongNames: ['bound_cidrs', 'bound_cidr_list', 'cidrs', 'allowed_cidrs'] },
    exclude_cidr_list: { limit: true, wrongNames: ['excluded_cidr_list', 'exclude_cidrs'] },
    port: value,
  },
  others: {},
};

export const storedLimits: StoredLimits<SshRole> = {
  ttl: isRequested,
  max_ttl: isRequested,
  not_before_duration: backdatesLess,
  issuer_ref: issuer => !['', 'default'].includes(issuer),
  default_critical_options: isRequested,
  allowed_critical_options: isRequested,
  allowed_user_key_lengths: isRequested,
  exclude_cidr_list: isRequested,
  // Without a list, a role of one-time passwords allows every user, and one of certificates none.
  allowed_users: (users, { key_type }) => key_type === 'otp' && !['', '*'].includes(users),
};
