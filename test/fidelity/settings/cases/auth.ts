import { generateKeyPairSync } from 'node:crypto';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { cloudIssuer, cloudSettings, googleKey } from '../../../support/logins/cloud-stand-ins.ts';
import { jwtIssuer } from '../../../support/logins/jwt-issuer.ts';
import {
  authMount,
  type Body,
  each,
  type SettingsCase,
  type Step,
  type Tolerated,
} from '../settings-case.ts';
import { isEmpty } from '../values.ts';

const vault = ['vault-2.0', 'vault-1.21'] as const;
const notOpenbao27 = [...vault, 'openbao-2.6'] as const;

const authority = createCertificateAuthority();
const { caPem } = authority;
const { certificatePem, keyPem } = authority.issue();
const { publicPem } = cloudIssuer;
const pems = [
  caPem,
  certificatePem,
  keyPem,
  publicPem,
  `${caPem}${caPem}`,
  `# note\n${caPem}`,
  `${keyPem}${caPem}`,
];
const edwardsPem = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' });
const publicKeys = [...pems, jwtIssuer('ES256').publicPem, edwardsPem];
const arn = 'arn:aws:iam::123456789012:role/app';

const tokenChanges: readonly Body[] = [
  ...each('token_type', 'service', 'batch', 'default', 'default-service', 'default-batch', 'Batch'),
  { token_ttl: '2h', token_max_ttl: '1h' },
  { ttl: '2h', max_ttl: '1h' },
  { ttl: '2h', token_max_ttl: '1h' },
  { token_type: 'batch', token_period: '1h' },
  { token_type: 'batch', period: '1h' },
  { token_type: 'batch', token_num_uses: 1 },
  { token_type: 'batch', num_uses: 1 },
  { token_strictly_bind_ip: true, token_bound_cidrs: '10.0.0.0/8' },
];

const rotationChanges: readonly Body[] = [
  { rotation_schedule: '0 * * * *' },
  { rotation_schedule: '0 * * * *', rotation_window: '1h' },
  { rotation_schedule: '0 * * * *', rotation_period: '1h' },
  { rotation_period: '1h', disable_automated_rotation: true },
];

const templates = [
  ...[
    '(a={{.Username}})',
    '(a={{ .UserDN }})',
    '(a={{.Nothing}})',
    '(a={{Username}})',
    '(a={{}})',
    '(a={{.UserDN})',
  ],
  ...[
    '({{.UserAttr}}={{.Username}}',
    '{{if .UserDN}}a{{end}}',
    '{{if .UserDN}}a',
    '{{end}}',
    '{{.User-Name}}',
    '{{- .Username -}}',
    '{{if}}a{{end}}',
    '{{.UserDN | html}}',
  ],
];

type Details = Omit<SettingsCase, 'setup' | 'path' | 'valid'> & { readonly before?: readonly Step[] };

function write(
  type: string,
  path: string,
  valid: Body,
  { before = [], ...details }: Details = {},
): SettingsCase {
  return { setup: [...authMount(type), ...before], path: `auth/${type}/${path}`, valid, ...details };
}

/** Settings with the shared token fields: as they are created, and as they are updated. */
function withTokens(type: string, path: string, valid: Body, details: Details = {}): SettingsCase[] {
  const one = write(type, path, valid, {
    ...details,
    changes: [...tokenChanges, ...(details.changes ?? [])],
  });
  // All auth methods parse the token fields with the same code, so two of them get every value.
  const fields = type === 'approle' || type === 'radius' ? /./ : /^(?!token_)/;
  return [
    { ...one, fields },
    { ...one, fields, update: true, values: isEmpty, changes: details.changes ?? [] },
  ];
}

const appRole: Details = {
  before: [['POST auth/approle/role/app', { token_ttl: '1h', token_max_ttl: '2h' }]],
};
const metadata = each(
  'metadata',
  'a=b',
  'a=',
  '=b',
  'a=b=c',
  'a=b,',
  '{"a":1}',
  '{"a":""}',
  '{"a":"b"}',
  '[]',
  'null',
);
const user: Details = { before: [['POST auth/userpass/users/ada', { password: 'right' }]] };
const passwords = each('password', 'x'.repeat(72), 'x'.repeat(73), 'é'.repeat(37));
const awsRole: Details = {
  only: vault,
  before: [['POST auth/aws/config/client', cloudSettings.aws['config/client'] ?? {}]],
  fixed: { resolve_aws_unique_ids: 'the server would query IAM' },
};

export const cases: readonly SettingsCase[] = [
  ...withTokens(
    'approle',
    'role/r{n}',
    {},
    { changes: [{ bind_secret_id: false, token_bound_cidrs: '10.0.0.1' }] },
  ),
  ...Object.entries({
    policies: { token_policies: 'app' },
    period: { token_period: 60 },
    'bound-cidr-list': { bound_cidr_list: '10.0.0.0/8' },
    'secret-id-bound-cidrs': { secret_id_bound_cidrs: '10.0.0.0/8' },
    'token-bound-cidrs': { token_bound_cidrs: '10.0.0.0/8' },
    'secret-id-num-uses': { secret_id_num_uses: 2 },
    'secret-id-ttl': { secret_id_ttl: 60 },
    'token-num-uses': { token_num_uses: 2 },
    'token-ttl': { token_ttl: 60 },
    'token-max-ttl': { token_max_ttl: '3h' },
    'role-id': { role_id: 'id' },
  }).map(([part, valid]) => write('approle', `role/app/${part}`, valid, appRole)),
  write('approle', 'role/app/bind-secret-id', { bind_secret_id: true }, { ...appRole, only: notOpenbao27 }),
  write('approle', 'role/app/secret-id', {}, { ...appRole, changes: metadata }),
  write('approle', 'role/app/custom-secret-id', { secret_id: 'id' }, appRole),

  ...withTokens('userpass', 'users/u{n}', { password: 'right' }, { changes: passwords }),
  write('userpass', 'users/ada/password', { password: 'other' }, { ...user, changes: passwords }),
  write('userpass', 'users/ada/policies', { token_policies: 'app' }, user),

  ...[false, true].map(update => ({
    setup: [],
    path: `auth/token/roles/r${Number(update)}{n}`,
    valid: { orphan: true, renewable: false },
    update,
    changes: tokenChanges,
  })),

  write(
    'cert',
    'config',
    {},
    { changes: [...each('ocsp_cache_size', 2), ...each('role_cache_size', 2, 10_000, 10_001)] },
  ),
  ...withTokens(
    'cert',
    'certs/c{n}',
    { certificate: caPem },
    {
      changes: [
        ...each('certificate', ...pems),
        ...each('ocsp_ca_certificates', ...pems),
        { required_extensions: '1.2.3:a' },
      ],
    },
  ),

  write(
    'jwt',
    'config',
    { jwt_validation_pubkeys: publicPem },
    {
      changes: [
        ...each('jwt_validation_pubkeys', ...publicKeys),
        ...each('jwt_supported_algs', 'RS256', 'rs256', 'HS256', 'none', 'EdDSA'),
        ...each('oidc_response_mode', 'query', 'form_post'),
        ...each('oidc_response_types', 'code', 'id_token', 'code,id_token'),
        { oidc_response_mode: 'form_post', oidc_response_types: 'id_token' },
        ...each('provider_config', { provider: 'bogus' }, { provider: '' }, { provider: 1 }),
        ...each('unsupported_critical_cert_extensions', '1.2.3', '1', '1..2'),
        ...each('jwks_ca_pem', caPem),
      ],
    },
  ),
  write(
    'oidc',
    'config',
    { oidc_discovery_url: 'http://{mock}', oidc_client_id: 'vault', oidc_client_secret: 'unused' },
    {
      changes: [
        ...each('oidc_discovery_ca_pem', ...pems),
        ...each('oidc_discovery_url', 'http://{mock}/.well-known/openid-configuration'),
        ...each('oidc_response_types', 'id_token'),
      ],
    },
  ),
  ...withTokens(
    'jwt',
    'role/r{n}',
    { role_type: 'jwt', user_claim: 'sub', bound_audiences: 'vault' },
    {
      changes: [
        ...each('bound_claims', ...[1, true, null, ['a', 1], { b: 'c' }, 'b*']).flatMap(
          ({ bound_claims: a }) =>
            ['glob', 'string'].map(bound_claims_type => ({ bound_claims_type, bound_claims: { a } })),
        ),
        ...each('claim_mappings', { a: 'role' }, { a: 'c', b: 'c' }),
        { bound_audiences: '', bound_cidrs: '10.0.0.0/8' },
        { bound_audiences: '', bound_claims: {} },
      ],
    },
  ),
  ...withTokens(
    'oidc',
    'role/r{n}',
    { user_claim: 'sub', allowed_redirect_uris: 'http://{mock}/callback' },
    {
      changes: ['client', 'direct', 'device'].flatMap(callback_mode => [
        { callback_mode },
        { callback_mode, allowed_redirect_uris: [] },
      ]),
    },
  ),

  write(
    'kubernetes',
    'config',
    { kubernetes_host: 'http://{mock}', kubernetes_ca_cert: caPem, disable_local_ca_jwt: true },
    {
      fixed: { disable_local_ca_jwt: 'the server would read the files of a pod' },
      changes: [...each('kubernetes_ca_cert', ...pems), ...each('pem_keys', ...publicKeys)],
    },
  ),
  ...withTokens(
    'kubernetes',
    'role/r{n}',
    { bound_service_account_names: 'app', bound_service_account_namespaces: 'shop' },
    {
      changes: each('alias_name_source', 'serviceaccount_name', 'serviceaccount_uid'),
    },
  ),

  ...withTokens(
    'ldap',
    'config',
    { url: 'ldap://{mock}', userdn: 'ou=people' },
    {
      only: notOpenbao27,
      changes: [
        ...rotationChanges,
        ...each('groupfilter', ...templates),
        ...each('userfilter', ...templates),
        ...each('certificate', ...pems),
        ...each('tls_min_version', 'tls1.2', 'TLS12'),
        ...each('schema', 'ad', 'AD', 'racf', 'openldap'),
        ...each('rotation_url', 'ldap://{mock}', 'ldaps://{mock}'),
        { tls_min_version: 'tls13', tls_max_version: 'tls13' },
        { client_tls_cert: certificatePem, client_tls_key: keyPem },
        { client_tls_cert: caPem, client_tls_key: keyPem },
        { client_tls_cert: 'client.pem', client_tls_key: keyPem },
        { client_tls_cert: certificatePem, client_tls_key: 'client.key' },
      ],
    },
  ),
  write('ldap', 'groups/g{n}', { policies: 'app' }, { only: notOpenbao27 }),
  write('ldap', 'users/u{n}', { policies: 'app' }, { only: notOpenbao27 }),

  ...withTokens('radius', 'config', { host: '127.0.0.1', secret: 'unused' }, { only: notOpenbao27 }),
  write('radius', 'users/u{n}', { policies: 'app' }, { only: notOpenbao27 }),

  ...withTokens('okta', 'config', { org_name: 'acme', base_url: 'okta.example' }, { only: vault }),
  write('okta', 'groups/g{n}', { policies: 'app' }, { only: vault }),
  write('okta', 'users/u{n}', { policies: 'app' }, { only: vault }),

  ...withTokens(
    'github',
    'config',
    { organization: 'acme', organization_id: 1, base_url: 'http://{mock}' },
    {
      only: vault,
      fixed: { organization_id: 'without it, the server would query GitHub' },
    },
  ),
  write('github', 'map/teams/t{n}', { value: 'app' }, { only: vault }),
  write('github', 'map/users/u{n}', { value: 'app' }, { only: vault }),

  write(
    'aws',
    'config/client',
    {},
    {
      only: vault,
      changes: [
        ...rotationChanges,
        { identity_token_audience: 'a', role_arn: arn },
        { identity_token_audience: 'a', access_key: 'unused' },
        ...each('allowed_sts_header_values', 'x-my-header'),
      ],
    },
  ),
  ...withTokens(
    'aws',
    'role/r{n}',
    { auth_type: 'iam', bound_iam_principal_arn: arn, resolve_aws_unique_ids: false },
    {
      ...awsRole,
      changes: [
        ...each('auth_type', 'ec2', 'IAM'),
        ...each('inferred_entity_type', 'ec2_instance'),
        ...[{}, { bound_ami_id: 'ami-1' }, { role_tag: 'a' }, { inferred_entity_type: 'bogus' }].map(
          more => ({
            inferred_entity_type: 'ec2_instance',
            inferred_aws_region: 'us-east-1',
            ...more,
          }),
        ),
      ],
    },
  ),
  ...withTokens(
    'aws',
    'role/e{n}',
    { auth_type: 'ec2', bound_ami_id: 'ami-1', resolve_aws_unique_ids: false },
    {
      ...awsRole,
      changes: [
        { allow_instance_migration: true, disallow_reauthentication: true },
        { bound_ami_id: [], role_tag: 'a' },
      ],
    },
  ),

  write('azure', 'config', cloudSettings.azure['config'] ?? {}, {
    only: vault,
    changes: [
      ...rotationChanges,
      ...each(
        'environment',
        'AzurePublicCloud',
        'azurechinacloud',
        'AzureUSGovernmentCloud',
        'AzureGermanCloud',
      ),
      { identity_token_audience: 'a', client_secret: '' },
    ],
  }),
  ...withTokens(
    'azure',
    'role/r{n}',
    { bound_service_principal_ids: 'principal' },
    {
      only: vault,
      changes: [
        { bound_service_principal_ids: '*', bound_group_ids: '*' },
        { bound_service_principal_ids: [], bound_group_ids: 'ops' },
        { bound_service_principal_ids: [], bound_locations: 'westeurope' },
      ],
    },
  ),

  write(
    'gcp',
    'config',
    { credentials: googleKey },
    {
      only: vault,
      changes: [
        ...rotationChanges,
        { bogus: 1 },
        { token_ttl: 1 },
        ...each(
          'credentials',
          '{"private_key":"a"}',
          '{"private_key_id":"a"}',
          '{}',
          '[]',
          'null',
          '{"client_email":1}',
        ),
        ...each('custom_endpoint', { api: 'http://{mock}' }, { iam: 'a', crm: 'b', compute: 'c' }),
        ...['role_id', 'unique_id', 'instance_id'].flatMap(alias => [
          { iam_alias: alias },
          { gce_alias: alias },
        ]),
        ...['default', 'default,role', 'role', 'zone', 'project_id,role'].flatMap(names => [
          { iam_metadata: names },
          { gce_metadata: names },
        ]),
        { identity_token_audience: 'a', credentials: '' },
        { identity_token_audience: 'a', credentials: '', service_account_email: 'a@shop.example' },
      ],
    },
  ),
  ...withTokens(
    'gcp',
    'role/i{n}',
    { type: 'iam', bound_service_accounts: 'app' },
    { only: vault, changes: each('type', 'gce', 'IAM') },
  ),
  ...withTokens(
    'gcp',
    'role/g{n}',
    { type: 'gce', bound_projects: 'shop' },
    {
      only: vault,
      changes: [
        ...each('bound_labels', 'a:b:c', 'A:b', 'a:', 'a:B', 'a-1:b_2'),
        { bound_zones: 'a', bound_regions: 'b' },
        { bound_zones: 'a', bound_instance_groups: 'b' },
        { bound_regions: 'a', bound_instance_groups: 'b' },
      ],
    },
  ),
];

export const tolerated: readonly Tolerated[] = [
  {
    reason: 'The server requests the discovery document, and the fake connects to no provider.',
    matches: ({ change }) => change['oidc_discovery_url'] === 'http://{mock}/x',
  },
  {
    reason:
      'OpenBao also parses the parameters of a list when it creates a secret ID. They are not settings.',
    matches: ({ path, change }) => path.endsWith('/secret-id') && ('after' in change || 'limit' in change),
  },
];
