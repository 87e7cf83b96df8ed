import { type LimitList, limit } from '../../http/request/field-list.ts';
import { isRequested } from '../../http/response/unsupported-fields.ts';
import { backdatesLess, type StoredLimits } from '../lost-limits.ts';
import type { PkiRole, PkiRoleInput } from './pki-types.ts';

export const roleLimits: LimitList<PkiRoleInput> = {
  fields: {
    ttl: { limit: true, wrongNames: ['default_ttl', 'default_lease_ttl'] },
    max_ttl: { limit: true, maximumOf: 'ttl', wrongNames: ['max_lease_ttl'] },
    not_after: limit,
    allowed_domains: { limit: true, wrongNames: ['allowed_domain'] },
    allowed_domains_template: limit,
    allow_wildcard_certificates: { limit: 'if false' },
    allow_localhost: { limit: 'if false' },
    allow_ip_sans: { limit: 'if false' },
    allowed_ip_sans_cidr: { limit: true, wrongNames: ['allowed_ip_sans_cidrs', 'allowed_ip_sans'] },
    allowed_uri_sans: limit,
    allowed_uri_sans_template: limit,
    allowed_other_sans: limit,
    allowed_serial_numbers: limit,
    allowed_user_ids: limit,
  },
};

const isOff = (value: boolean): boolean => !value;
const lacksAny =
  (defaults: readonly string[]) =>
  (values: readonly string[]): boolean =>
    defaults.some(name => !values.some(value => value.toLowerCase() === name.toLowerCase()));

export const storedLimits: StoredLimits<PkiRole> = {
  ttl: isRequested,
  max_ttl: isRequested,
  not_after: isRequested,
  not_before: isRequested,
  not_before_duration: backdatesLess,
  not_before_bound: bound => !['', 'permit'].includes(bound),
  not_after_bound: bound => !['', 'permit'].includes(bound),
  issuer_ref: issuer => !['', 'default'].includes(issuer),
  allow_wildcard_certificates: isOff,
  allow_localhost: isOff,
  allow_ip_sans: isOff,
  allowed_ip_sans_cidr: isRequested,
  server_flag: isOff,
  client_flag: isOff,
  use_csr_common_name: isOff,
  use_csr_sans: isOff,
  serial_number_source: source => source === 'json',
  key_bits: (bits, { key_type }) => bits > (key_type === 'ec' ? 256 : 2048),
  key_usage: lacksAny(['DigitalSignature', 'KeyAgreement', 'KeyEncipherment']),
  cn_validations: kinds => kinds.length === 1 && kinds[0] !== 'disabled',
};
