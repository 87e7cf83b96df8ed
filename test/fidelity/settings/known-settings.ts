import type { FakeFlavor } from '../../../src/testing/wire/flavor.ts';
import { authMount, type Body, type SettingsCase, type Step, secretsMount } from './settings-case.ts';

/** A change, a part of its error message or `accepted`, and the flavors for which that holds. Default: all. */
type Row = readonly [change: Body, outcome: string, only?: readonly FakeFlavor[]];

/** The unit tests check the rows on the fake, and the cases send the same rows to real servers. */
export interface KnownSettings extends SettingsCase {
  readonly rows: readonly Row[];
}

export function casesOf(tables: readonly KnownSettings[]): SettingsCase[] {
  return tables.map(table => ({ ...table, changes: table.rows.map(([change]) => change) }));
}

export const bao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];
const vault: readonly FakeFlavor[] = ['vault-2.0', 'vault-1.21'];
export const ok = 'accepted';
const unsupported = 'UNSUPPORTED_BY_FAKE';
const wrongType = 'Field validation failed';
/** For `fields`: only the rows are sent. */
const none = /^$/;

const root = { common_name: 'root', key_type: 'ec', ttl: '100h' };
const pki: Step[] = [
  ...secretsMount('pki'),
  ['POST pki/root/generate/internal', { ...root, issuer_name: 'first', key_name: 'first' }],
  ['POST pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '1h' }],
];
const sshRole = { key_type: 'ca', allow_user_certificates: true };
const sshKey = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20'), Buffer.alloc(32, 9)]);
const connection = { username: 'admin', password: 's3cr3t', verify_connection: false };
const rsa = (credential_config: Body): Body => ({ credential_type: 'rsa_private_key', credential_config });
const certificate = (credential_config: Body): Body => ({
  credential_type: 'client_certificate',
  credential_config,
});
const metadata: Row[] = [
  [{ metadata: { 'team/name': '' } }, ok],
  [{ metadata: { '': 'v' } }, 'key cannot be blank'],
  [{ metadata: { 'a.b': 'v' } }, 'key contains invalid characters'],
  [{ metadata: { ['k'.repeat(129)]: 'v' } }, 'key is too long'],
  [{ metadata: { 'vault-x': 'v' } }, 'reserved for internal use'],
  [{ metadata: { k: 'v'.repeat(513) } }, 'value is too long'],
  [{ metadata: Array.from({ length: 65 }, (_, index) => `k${index}=v`) }, 'more than 64'],
  [{ policies: 'ROOT' }, 'policies cannot contain root'],
  [{ scim_client_id: 'a' }, 'cannot set scim_client_id', ['vault-2.0']],
];

export const engineSettings: readonly KnownSettings[] = [
  {
    setup: pki,
    path: 'pki/roles/r{n}',
    valid: { key_type: 'ec' },
    rows: [
      [{ allowed_other_sans: '*', cn_validations: 'EMAIL', policy_identifiers: '[{"oid":"1.2.3"}]' }, ok],
      [{ allowed_other_sans: '1.2.3' }, 'expected a semicolon'],
      [{ backend: ['a'] }, wrongType],
      [{ key_type: 'mldsa' }, unsupported, ['openbao-2.7']],
      [{ key_type: 'mldsa' }, 'unknown key type', ['openbao-2.6', ...vault]],
      [{ allowed_other_sans: '1.2.3;utf8' }, 'expected a colon'],
      [{ allowed_other_sans: '1.2.3;x:a' }, 'only utf8 other SANs'],
      [{ allowed_ip_sans_cidr: '10.0.0.1' }, 'invalid CIDR address', bao],
      [{ cn_validations: 'host' }, 'unknown type'],
      [{ cn_validations: 'email,email' }, 'multiple times'],
      [{ cn_validations: 'disabled,email' }, 'cannot specify `disabled`'],
      [{ ext_key_usage_oids: 'ServerAuth' }, 'could not be parsed as a valid oid'],
      [{ policy_identifiers: '3.1' }, 'invalid object identifier'],
      [{ policy_identifiers: '1.2.x' }, unsupported],
      [{ not_before_bound: '' }, 'Unknown value for field `not_before_bound`', bao],
      [{ not_after_bound: '2030-01-01' }, 'Unknown value for field `not_after_bound`', bao],
      [{ not_after_bound: '2030-01-01T00:00:00Z' }, ok],
      [{ serial_number_source: 'csr' }, 'unknown serial_number_source', vault],
      [{ key_type: 'rsa', signature_bits: 224 }, 'unsupported hash signature', ['openbao-2.6']],
    ],
  },
  {
    setup: secretsMount('pki'),
    path: 'pki/config/urls',
    valid: {},
    rows: [
      [{ ocsp_servers: 'ldap://ca.example/cn=x' }, ok],
      [{ ocsp_servers: [''] }, ok],
      [{ ocsp_servers: 'ca.example/x' }, 'invalid URL'],
      [{ ocsp_servers: 'ldap:///cn=x' }, 'invalid URL'],
      [{ ocsp_servers: 'http://ca.example:port/' }, 'invalid URL'],
      [{ ocsp_servers: 'http://ca.example/{{issuer_id}}' }, 'invalid URL'],
      [{ ocsp_servers: 'localhost:8200' }, 'invalid URL', bao],
      [{ ocsp_servers: 'localhost:8200' }, ok, vault],
    ],
  },
  {
    setup: pki,
    path: 'pki/root/generate/internal',
    valid: root,
    rows: [
      [
        { other_sans: '', permitted_dns_domains: '', excluded_dns_domains: '', key_usage: '', use_pss: '' },
        ok,
      ],
      [{ issuer_name: '' }, 'expected non-empty issuer name'],
      [{ issuer_name: 'Root CA' }, 'issuer name contained invalid characters'],
      [{ issuer_name: 'default' }, 'reserved keyword'],
      [{ issuer_name: 'first' }, 'issuer name already in use'],
      [{ key_name: '' }, 'key name contained invalid characters'],
      [{ key_name: 'first' }, 'key name already in use'],
      [{ max_path_length: -2 }, 'MaxPathLen', [...bao, 'vault-1.21']],
      [{ max_path_length: -2 }, 'max_path_length -2 is invalid', ['vault-2.0']],
      [{ permitted_ip_ranges: '10.0.0.1' }, 'invalid CIDR address', vault],
      [{ key_type: 'rsa', signature_bits: 100 }, 'unsupported hash signature'],
      [{ signature_bits: 'many' }, 'Field validation failed'],
      [{ external_key_ref: 'a' }, 'cannot specify', ['openbao-2.7']],
      [{ uri_sans: 'http://a b' }, 'is not a valid URI'],
      [{ alt_names: 'é@example.com' }, 'IA5String'],
      [{ key_type: 'mldsa' }, unsupported, ['openbao-2.7']],
      [{ ext_key_usage_oids: [['a']] }, wrongType, bao],
      [{ managed_key_id: ['a'] }, wrongType, vault],
      [{ permitted_uri_domains: 'a.example', excluded_email_addresses: 'a@a.example' }, ok],
      [{ permitted_email_addresses: [['a']] }, wrongType, vault],
      [{ excluded_uri_domains: 'a.example b.example' }, 'failed to parse URI constraint', vault],
      [{ excluded_email_addresses: 'a b' }, 'failed to parse rfc822Name constraint', vault],
    ],
  },
  {
    setup: pki,
    path: 'pki/intermediate/generate/internal',
    valid: root,
    rows: [
      [{ not_after: '2030-01-01T00:00:00Z' }, 'Either ttl or not_after'],
      [{ add_basic_constraints: true }, ok],
      [{ add_basic_constraints: 'yes' }, wrongType],
    ],
  },
  {
    setup: pki,
    path: 'pki/issue/web',
    valid: { common_name: 'a.example' },
    rows: [
      [{ other_sans: '', user_ids: '' }, ok],
      [{ other_sans: '1.2.3;utf8:a' }, unsupported],
      [{ not_after: '' }, 'parsing time', bao],
      [{ not_after: '' }, ok, vault],
      [{ not_after: 'Jan 1 2030' }, 'cannot parse'],
      [{ not_after: '2030-02-30T00:00:00Z' }, 'day out of range'],
      [{ not_after: '2001-01-01T00:00:00Z' }, 'notAfter before notBefore', vault],
      [{ cert_metadata: '' }, 'Vault Enterprise', vault],
      [{ issuer_ref: ['a'] }, wrongType],
      [{ common_name: `${'a'.repeat(63)}.example` }, ok],
      [{ common_name: `${'a'.repeat(64)}.example` }, 'idna: invalid label'],
      [{ alt_names: `${'a'.repeat(62)} b` }, 'idna: invalid label'],
      [{ alt_names: `${'a.'.repeat(126)}b` }, ok],
      [{ alt_names: `${'a.'.repeat(126)}bc` }, 'idna: invalid label'],
      [{ alt_names: '*' }, 'not a valid DNS name', ['vault-2.0']],
    ],
  },
  {
    setup: [...secretsMount('ssh'), ['POST ssh/config/ca', { key_type: 'ed25519' }]],
    path: 'ssh/roles/r{n}',
    valid: sshRole,
    rows: [
      [{ key_type: 'CA', allowed_user_key_lengths: { rsa: '2048,4096', ec: [256] } }, ok],
      [{ cidr_list: '10.0.0.0/8, 127.0.0.0/8' }, ok],
      [{ key_type: undefined }, 'missing key type'],
      [{ key_type: 'dynamic' }, 'no longer supported'],
      [{ algorithm_signer: 'ssh-ed25519' }, 'unknown algorithm signer'],
      [{ allowed_user_key_lengths: { rsa: 'x' } }, 'invalid syntax'],
      [{ cidr_list: 'x' }, 'failed to validate cidr_list'],
      [{ port: 'ssh' }, 'Field validation failed'],
    ],
  },
  {
    setup: secretsMount('ssh'),
    path: 'ssh/config/ca',
    valid: { key_type: 'ec' },
    // A large key_bits makes the server generate a huge key.
    fields: none,
    rows: [
      [{ key_type: 'ssh-ec' }, 'unknown ssh key pair algorithm'],
      [{ key_bits: 224 }, 'unknown ECDSA key pair'],
      [{ key_type: 'rsa', key_bits: 1024 }, 'weak rsa key'],
    ],
  },
  {
    setup: [
      ...secretsMount('ssh'),
      ['POST ssh/config/ca', { key_type: 'ed25519' }],
      ['POST ssh/roles/r', { ...sshRole, allowed_users: '*', default_user: 'a', issuer_ref: '' }],
    ],
    path: 'ssh/sign/r',
    valid: { public_key: `ssh-ed25519 ${sshKey.toString('base64')}` },
    rows: [[{ valid_principals: '' }, ok]],
  },
  {
    setup: secretsMount('transit'),
    path: 'transit/keys/k{n}',
    valid: {},
    rows: [[{ type: 'aes128-cbc' }, 'enterprise', vault]],
  },
  {
    setup: secretsMount('database'),
    path: 'database/config/c{n}',
    variant: 'postgresql',
    valid: {
      ...connection,
      plugin_name: 'postgresql-database-plugin',
      connection_url: 'postgresql://{{username}}:{{password}}@{mock}/db',
    },
    // Other fields make the server connect, and an invalid tls_certificate with a key makes Vault crash.
    fields: /plugin_version/,
    rows: [
      [{ max_open_connections: '', max_connection_lifetime: '1h', password_authentication: '' }, ok],
      [{ max_open_connections: 'many' }, 'max_open_connections'],
      [{ max_connection_lifetime: 'x' }, 'invalid max_connection_lifetime'],
      [{ disable_escaping: 'x' }, 'disable_escaping'],
      [{ password_authentication: 'md5' }, 'not a valid password authentication type'],
      [{ plugin_version: '1' }, 'version=v1.0.0'],
      [{ plugin_version: 'new' }, 'not a valid semantic version'],
      [{ username: '', password: '' }, 'must either provide username/password', vault],
      [{ self_managed: true }, 'cannot use both', vault],
      [{ auth_type: 'x' }, 'invalid auth_type', vault],
      [{ tls_ca: 'ca.pem' }, 'unable to add CA', vault],
      [{ private_key: 'key.pem' }, 'are required', vault],
      [{ username_template: '{{if .RoleName}}{{printf "%s" (.RoleName | truncate 8)}}{{end}}' }, ok],
      [{ username_template: '{{.RoleName' }, 'unclosed action'],
      [{ username_template: '{{}}' }, 'missing value for command'],
      [{ username_template: '{{if .RoleName}}' }, 'unexpected EOF'],
      [{ username_template: '{{upper .RoleName}}' }, 'function "upper" not defined'],
      [{ username_template: '{{hex .RoleName}}' }, 'function "hex" not defined', vault],
      [{ username_template: '{{.Role}}' }, unsupported],
      [{ username_template: '{{.RoleName | truncate}}' }, unsupported],
      [{ username_template: '{{.RoleName | truncate 0}}' }, unsupported],
      [{ username_template: "{{.RoleName | replace '-' '_'}}" }, unsupported],
      [{ username_template: '{{random "8"}}' }, unsupported],
      [{ username_template: '{{ truncate .RoleName 8 }}' }, unsupported],
      [{ username_template: '{{.RoleName | random}}' }, unsupported],
      [{ username_template: '{{random 1.5}}' }, unsupported],
      [{ username_template: '{{uppercase true}}' }, unsupported],
      [{ username_template: '{{len .RoleName | lowercase}}' }, unsupported],
      [{ username_template: '{{truncate (random 2) .RoleName}}' }, unsupported],
      [{ username_template: '{{$id := random unix_time}}' }, unsupported],
      [
        {
          username_template:
            '{{.RoleName | replace "-" "_" | truncate 0x10}}{{random (len "abc")}}{{8 | random}}',
        },
        ok,
      ],
      [
        {
          username_template:
            '{{$n := 8}}{{random $n}}{{uppercase uuid}}{{random 8.0}}{{print 1 | lowercase}}',
        },
        ok,
      ],
      [{ username_template: "{{truncate 'a' (or .RoleName .DisplayName)}}" }, ok],
      [{ username_template: 5 }, 'invalid value at username_template'],
    ],
  },
  {
    setup: secretsMount('database'),
    path: 'database/config/c{n}',
    variant: 'mysql',
    valid: {
      ...connection,
      plugin_name: 'mysql-database-plugin',
      connection_url: '{{username}}:{{password}}@tcp({mock})/',
    },
    // Other fields make the server connect.
    fields: none,
    rows: [
      [{ tls_ca: '', tls_certificate_key: '' }, ok],
      [{ tls_ca: 'ca.pem' }, 'failed to append CA'],
      [{ tls_certificate_key: 'key.pem' }, 'unable to load tls_certificate_key_data'],
      [{ tls_skip_verify: 'x' }, 'tls_skip_verify'],
    ],
  },
  {
    setup: secretsMount('database'),
    path: 'database/roles/r{n}',
    valid: { db_name: 'c' },
    rows: [
      [rsa({ key_bits: '4096', format: 'pkcs8' }), ok],
      [rsa({ key_bits: '1024' }), 'invalid key_bits'],
      [rsa({ format: 'pem' }), 'invalid format'],
      [certificate({}), 'invalid key_type'],
      [certificate({ key_type: 'ec', key_bits: '2048' }), 'invalid key_bits'],
      [certificate({ key_type: 'rsa', signature_bits: '1' }), 'invalid signature_bits'],
      [certificate({ key_type: 'rsa' }), 'missing required common_name_template'],
    ],
  },
  {
    setup: [],
    path: 'identity/entity',
    valid: { name: 'e{n}' },
    rows: [...metadata, [{ external_id: ['a'] }, wrongType, ['vault-2.0']]],
  },
  {
    setup: [],
    path: 'identity/group',
    valid: { name: 'g{n}' },
    rows: [
      ...metadata,
      [{ type: '' }, ok],
      [{ name: 'existing' }, ok],
      [{ name: 'existing', type: '' }, 'group type cannot be changed'],
      [{ id: '' }, 'empty group ID'],
      [{ name: '' }, 'empty group name'],
    ],
  },
  {
    setup: [],
    path: 'identity/mfa/method/totp',
    valid: { issuer: 'shop' },
    rows: [
      [{ max_validation_attempts: '' }, ok],
      [{ enable_self_enrollment: true }, 'enterprise only', vault],
    ],
  },
  {
    setup: [],
    path: 'identity/mfa/login-enforcement/e{n}',
    valid: { mfa_method_ids: [], identity_group_ids: [] },
    rows: [[{ mfa_method_ids: '' }, ok]],
  },
];

const lockout = (user_lockout_config: Body): Body => ({ user_lockout_config });
const file = (options: Body): Body => ({ options: { file_path: 'discard', ...options } });
const socket = (options: Body): Body => ({ type: 'socket', options });
const notConverted = 'unable to convert given';

export const sysSettings: readonly KnownSettings[] = [
  {
    setup: [['DELETE sys/mounts/m']],
    path: 'sys/mounts/m',
    valid: { type: 'kv' },
    rows: [
      [
        { options: { version: '' }, config: { plugin_version: '', ...lockout({ lockout_threshold: 3 }) } },
        ok,
      ],
      [{ options: { version: '3' } }, 'nil backend'],
      [{ config: { plugin_version: '1.0.0' } }, 'cannot select non-builtin version'],
      [{ type: 'pki', config: { plugin_version: '1.0.0' } }, 'not found in the catalog'],
      [{ config: { plugin_version: true } }, notConverted],
      [{ config: lockout({ lockout_duration: '1m' }) }, notConverted],
      [{ config: { trim_request_trailing_slashes: 'yes' } }, notConverted, vault],
      [{ config: { delegated_auth_accessors: 'a' } }, notConverted, vault],
      [{ config: { identity_token_key: 'a' } }, 'does not exist', vault],
    ],
  },
  {
    setup: secretsMount('kv'),
    path: 'sys/mounts/kv/tune',
    valid: {},
    rows: [
      [{ options: { version: '3' } }, 'invalid version provided: 3'],
      [{ options: { version: 'two' } }, 'unable to parse options'],
      [{ allowed_managed_keys: [['a']] }, wrongType, vault],
      [{ delegated_auth_accessors: [['a']] }, wrongType, vault],
      [{ trim_request_trailing_slashes: 'yes' }, wrongType, vault],
      [{ trim_request_trailing_slashes: true }, ok],
      [{ plugin_version: '' }, 'not a valid semantic version'],
      [{ plugin_version: '1.0.0' }, 'not found in the catalog'],
      [{ identity_token_key: 'a' }, 'does not exist', vault],
      [lockout({ lockout_threshold: '3' }), 'not allowed'],
    ],
  },
  {
    setup: authMount('userpass'),
    path: 'sys/auth/userpass/tune',
    valid: {},
    rows: [
      [lockout({ lockout_threshold: '3', lockout_duration: '1m', lockout_disable: true }), ok],
      [lockout({ lockout_threshold: '-1' }), 'unable to parse user lockout threshold'],
      [lockout({ lockout_duration: 'x' }), 'invalid duration'],
      [lockout({ lockout_disable: 'true' }), notConverted],
    ],
  },
  {
    setup: [['DELETE sys/audit/a']],
    path: 'sys/audit/a',
    valid: { type: 'file', ...file({}) },
    // OpenBao creates audit devices through its API only if its configuration allows that.
    only: vault,
    // A device that cannot write makes the server hang, and other types of device connect out.
    fields: none,
    rows: [
      [file({ format: 'JSON', mode: '' }), ok],
      [file({ skip_test: 'x' }), 'skip_test'],
      [socket({}), '"address" is required'],
      [socket({ address: '' }), '"address" cannot be empty'],
      [socket({ address: '127.0.0.1' }), 'missing port'],
      [socket({ address: '{mock}', socket_type: 'x' }), 'unknown network'],
      [socket({ address: '{mock}', write_timeout: 'x' }), 'invalid duration'],
      [socket({ address: '{mock}', write_timeout: '-1s' }), 'i/o timeout'],
    ],
  },
  {
    setup: [],
    path: 'sys/policies/acl/p{n}',
    valid: { policy: 'path "a" { capabilities = ["read"] }' },
    rows: [
      [{ cas_required: true }, 'check-and-set parameter required', bao],
      [{ ttl: 0 }, 'already elapsed', bao],
      [{ expiration: '2030-13-01T00:00:00Z' }, 'could not parse string as date', bao],
      [{ ttl: 'soon', expiration: 'soon' }, ok, vault],
    ],
  },
  {
    setup: [],
    path: 'sys/policies/password/p{n}',
    valid: { policy: 'length = 8\nrule "charset" { charset = "ab" }' },
    rows: [[{ entropy_source: 'dice' }, 'unsupported entropy source', vault]],
  },
  {
    setup: [['DELETE sys/quotas/rate-limit/q']],
    path: 'sys/quotas/rate-limit/q',
    valid: { rate: 10_000 },
    rows: [
      [{ group_by: '' }, ok],
      [{ group_by: 'user' }, 'invalid grouping mode', vault],
    ],
  },
];
