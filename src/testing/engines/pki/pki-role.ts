import { X509Certificate } from 'node:crypto';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { keyBits } from '../../engine-parts/private-key.ts';
import {
  type FieldsOnly,
  openbao,
  requireDefaults,
  type Settings,
  shownSettings,
  withZeroes,
} from '../../engine-parts/settings.ts';
import { checkName } from '../../wire/check-name.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkHashBits, checkKeyType } from './certificate-request.ts';
import { checkStoredSettings } from './check-role.ts';
import { findIssuer } from './issuers.ts';

export const subjectFields = {
  country: 'comma-strings',
  province: 'comma-strings',
  locality: 'comma-strings',
  street_address: 'comma-strings',
  postal_code: 'comma-strings',
  organization: 'comma-strings',
  ou: 'comma-strings',
} as const;

const appliedFields = {
  issuer_ref: 'string',
  key_type: 'string',
  not_after: 'string',
  key_bits: 'int',
  ttl: 'duration',
  max_ttl: 'duration',
  not_before_duration: 'duration',
  allowed_domains: 'comma-strings',
  allowed_other_sans: 'comma-strings',
  allowed_serial_numbers: 'comma-strings',
  allowed_uri_sans: 'comma-strings',
  allowed_user_ids: 'comma-strings',
  key_usage: 'comma-strings',
  ext_key_usage: 'comma-strings',
  allow_any_name: 'bool',
  allow_bare_domains: 'bool',
  allow_glob_domains: 'bool',
  allow_ip_sans: 'bool',
  allow_localhost: 'bool',
  allow_subdomains: 'bool',
  allow_wildcard_certificates: 'bool',
  enforce_hostnames: 'bool',
  require_cn: 'bool',
  use_csr_common_name: 'bool',
  use_csr_sans: 'bool',
  server_flag: 'bool',
  client_flag: 'bool',
  code_signing_flag: 'bool',
  email_protection_flag: 'bool',
  basic_constraints_valid_for_non_ca: 'bool',
  generate_lease: 'bool',
  no_store: 'bool',
} as const;

/** Stored and shown. A role that changes one of them cannot issue on the fake. */
const storedFields = {
  not_before: 'string',
  not_before_bound: 'string',
  not_after_bound: 'string',
  serial_number_source: 'string',
  allowed_ip_sans_cidr: 'comma-strings',
  cn_validations: 'comma-strings',
  ext_key_usage_oids: 'comma-strings',
  policy_identifiers: 'comma-strings',
  allow_globs_in_identity_templates: 'bool',
  allow_token_displayname: 'bool',
  allowed_domains_template: 'bool',
  allowed_uri_sans_template: 'bool',
  use_pss: 'bool',
} as const;

const fieldsOnly: FieldsOnly = {
  allow_globs_in_identity_templates: openbao,
  allowed_ip_sans_cidr: openbao,
  not_after_bound: openbao,
  not_before: openbao,
  not_before_bound: openbao,
  serial_number_source: vaultFlavors,
};

export type Role = Settings<typeof appliedFields & typeof subjectFields>;

const storedDefaults = withZeroes(storedFields, {
  not_before_bound: 'permit',
  not_after_bound: 'permit',
  serial_number_source: 'json-csr',
  cn_validations: ['email', 'hostname'],
});

const defaults: Role = withZeroes(
  { ...appliedFields, ...subjectFields },
  {
    issuer_ref: 'default',
    key_type: 'rsa',
    not_before_duration: 30,
    key_usage: ['DigitalSignature', 'KeyAgreement', 'KeyEncipherment'],
    allow_ip_sans: true,
    allow_localhost: true,
    allow_wildcard_certificates: true,
    enforce_hostnames: true,
    require_cn: true,
    use_csr_common_name: true,
    use_csr_sans: true,
    server_flag: true,
    client_flag: true,
  },
);

/** Returns a role to issue with. */
export function usableRole(call: Call<unknown>, name: string): Role {
  const role = call.storage.get<Role & typeof storedDefaults>(`role/${name}`);
  if (role === undefined) throw errorResponse(`unknown role: ${name}`);
  const serial_number_source = role.serial_number_source || storedDefaults.serial_number_source;
  requireDefaults(call, { ...role, serial_number_source }, storedDefaults);
  return role;
}

function warningsOf({ storage, core }: Call<unknown>, role: Role): string[] {
  const warnings: string[] = [];
  if (findIssuer(storage, role.issuer_ref) === undefined) {
    warnings.push(
      role.issuer_ref === 'default'
        ? 'Issuing Certificate was set to default, but no default issuing certificate (configurable at /config/issuers) is currently set'
        : `Issuing Certificate was set to ${role.issuer_ref} but no issuing certificate currently has that name`,
    );
  }
  if (role.generate_lease && role.no_store) {
    warnings.push(
      'mutually exclusive values no_store=true and generate_lease=true were both specified; no_store=true takes priority',
    );
  } else if (role.generate_lease) {
    warnings.push(
      `it is encouraged to disable generate_lease and rely on PKI's native capabilities when possible; this option can cause ${core.facts.openbao ? 'instance' : 'Vault'}-wide issues with large numbers of issued certificates`,
    );
  }
  return warnings;
}

function roleKeyBits({ core }: Call<unknown>, role: Role): number {
  try {
    return keyBits(role);
  } catch (error) {
    if (!(error instanceof ErrorResponse && core.facts.vault2)) throw error;
    throw errorResponse(
      `error setting keyBits ${role.key_bits} on role for keyType ${role.key_type}: ${error.text}`,
    );
  }
}

/** Whether `signature_bits` gets a default. Vault 2 decides by the issuer's key, and assumes RSA if there is none. */
function presetsHash({ core: { facts }, storage }: Call<unknown>, role: Role): boolean {
  if (!facts.vault2) return role.key_type === 'rsa' && facts.flavor !== 'openbao-2.7';
  const issuer = findIssuer(storage, role.issuer_ref);
  return issuer === undefined || new X509Certificate(issuer.pem).publicKey.asymmetricKeyType === 'rsa';
}

export const roleRoutes: RouteTable = endpoints({
  'LIST /{+pki}/roles': { fields: pageFields, run: call => listPage(call, call.storage.list('role/')) },
  'GET /{+pki}/roles/{name}': {
    fields: {},
    run(call) {
      const role = call.storage.get<Role>(`role/${call.params.name}`);
      return role && { data: shownSettings(call, role, fieldsOnly) };
    },
  },
  'POST /{+pki}/roles/{name}': {
    fields: { ...appliedFields, ...subjectFields, ...storedFields, signature_bits: 'int' },
    fieldsOnly,
    run(call) {
      checkName(call.params.name);
      unusedInput(call, { backend: 'string' });
      checkKeyType(call.input.key_type, call.core.facts);
      const role = { ...defaults, ...storedDefaults, signature_bits: 0, ...call.input };
      role.issuer_ref ||= defaults.issuer_ref;
      if (role.cn_validations.length === 0) role.cn_validations = storedDefaults.cn_validations;
      if (role.max_ttl > 0 && role.ttl > role.max_ttl)
        throw errorResponse('"ttl" value must be less than "max_ttl" value');
      role.key_bits = roleKeyBits(call, role);
      if (call.core.facts.flavor === 'openbao-2.6')
        checkHashBits(role.key_type, role.signature_bits, call.core.facts);
      checkStoredSettings(role, call.core.facts);
      const warnings = warningsOf(call, role);
      role.generate_lease &&= !role.no_store;
      if (presetsHash(call, role)) role.signature_bits ||= 256;
      call.storage.put(`role/${call.params.name}`, role);
      return { data: shownSettings(call, role, fieldsOnly), warnings };
    },
  },
  'DELETE /{+pki}/roles/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`role/${params.name}`),
  },
});
