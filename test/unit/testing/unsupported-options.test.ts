// @module-tag heavy

import { expect, it } from 'vitest';
import { createFakeVault, type FakeFlavor } from '../../../src/testing/index.ts';
import { documentedList } from './documented-list.ts';
import { send } from './send.ts';

interface Group {
  readonly type: string;
  readonly flavor?: FakeFlavor;
  /** The options are added to the body of the request whose path begins with `*`. */
  readonly requests: readonly (readonly [path: string, body?: object])[];
  readonly options: Readonly<Record<string, unknown>>;
}

const all = (value: unknown, names: string) =>
  Object.fromEntries(names.split(/\s+/).map(name => [name, value]));
const root = { common_name: 'root', key_type: 'ec', ttl: '100h' };
const pkiRole = { allow_any_name: true, key_type: 'ec', ttl: '1h' };
const issue = ['issue/web', { common_name: 'web.example' }] as const;
const public_key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILsRTyYwl1LjhIirR3wggRB6FDC1gKcDT8VEi8aOUYe7';
const connection = {
  plugin_name: 'postgresql-database-plugin',
  connection_url: 'postgres://db',
  allowed_roles: '*',
};
const jwtRole = { role_type: 'jwt', user_claim: 'sub', bound_subject: 'job' };
const jwtConfig = { jwks_url: 'https://id.example/keys' };
const future = '2099-01-01T00:00:00Z';

const groups: readonly Group[] = [
  {
    type: 'pki',
    requests: [['root/generate/internal', root], ['*roles/web', pkiRole], issue],
    options: {
      ...all(
        true,
        'allowed_domains_template allowed_uri_sans_template allow_globs_in_identity_templates allow_token_displayname use_pss',
      ),
      ...all('1.2.3', 'ext_key_usage_oids policy_identifiers'),
      ...all('forbid', 'not_before_bound not_after_bound'),
      allowed_ip_sans_cidr: '10.0.0.0/8',
      cn_validations: 'disabled',
      not_before: future,
    },
  },
  {
    type: 'pki',
    flavor: 'vault-2.0',
    requests: [['root/generate/internal', root], ['*roles/web', pkiRole], issue],
    options: { serial_number_source: 'json' },
  },
  {
    type: 'pki',
    requests: [['*root/generate/internal', root]],
    options: {
      ...all('a', 'key_ref serial_number skid user_ids'),
      ...all('example', 'permitted_dns_domains excluded_dns_domains'),
      other_sans: '1.2.3;UTF8:a',
      use_csr_values: true,
      key_usage: 'DigitalSignature',
      ext_key_usage: 'ServerAuth',
    },
  },
  {
    type: 'pki',
    requests: [['*config/urls']],
    options: { enable_templating: true, delta_crl_distribution_points: 'http://ca' },
  },
  {
    type: 'pki',
    requests: [['root/generate/internal', root], ['*issuer/default']],
    options: { manual_chain: 'self', enable_aia_url_templating: true },
  },
  { type: 'ssh', requests: [['*config/ca', { key_type: 'ec' }]], options: { private_key: 'a', public_key } },
  {
    type: 'ssh',
    requests: [
      ['config/ca', { key_type: 'ec' }],
      [
        '*roles/ops',
        { key_type: 'ca', allow_user_certificates: true, allowed_users: 'ada', default_user: 'ada' },
      ],
      ['sign/ops', { public_key }],
    ],
    options: {
      ...all(
        true,
        'allowed_users_template allowed_domains_template default_user_template default_extensions_template',
      ),
      allowed_user_key_lengths: { rsa: 2048 },
      issuer_ref: 'other',
      key_id_format: '{{role_name}}',
    },
  },
  {
    type: 'database',
    flavor: 'vault-2.0',
    requests: [
      ['config/db', connection],
      ['*static-roles/app', { db_name: 'db', username: 'app', rotation_period: '1h' }],
    ],
    options: {
      self_managed_password: 'a',
      credential_type: 'rsa_private_key',
    },
  },
  {
    type: 'auth/userpass',
    requests: [['*users/ada']],
    options: { password_hash: `$2a$10$${'a'.repeat(53)}` },
  },
  {
    type: 'auth/kubernetes',
    flavor: 'vault-2.0',
    requests: [['*config', { kubernetes_host: 'https://cluster.example' }]],
    options: { use_annotations_as_alias_metadata: true },
  },
  {
    type: 'auth/kubernetes',
    requests: [
      ['*role/app', { bound_service_account_names: 'app', bound_service_account_namespaces: 'shop' }],
    ],
    options: { bound_service_account_namespace_selector: '{"matchLabels":{"team":"shop"}}' },
  },
  {
    type: 'auth/jwt',
    requests: [['*config', jwtConfig]],
    options: { provider_config: { provider: 'azure' } },
  },
  {
    type: 'auth/jwt',
    requests: [['*role/job', jwtRole]],
    options: {
      oauth2_metadata: 'id_token',
      ...all(true, 'oidc_disable_confirmation token_policies_template_claims'),
    },
  },
  {
    type: 'auth/jwt',
    requests: [
      ['config', { oidc_discovery_url: 'https://id.example', oidc_client_id: 'a', oidc_client_secret: 'b' }],
      ['*role/web', { user_claim: 'sub', allowed_redirect_uris: 'http://localhost/done' }],
      ['oidc/auth_url', { role: 'web', redirect_uri: 'http://localhost/done' }],
    ],
    options: { callback_mode: 'direct' },
  },
  {
    type: 'auth/approle',
    flavor: 'vault-2.0',
    requests: [['*role/app']],
    options: { alias_metadata: { team: 'shop' } },
  },
];

/** The status of the first request that fails, or else 200. The fake responds to an unsupported one with 501. */
async function statusOf({ type, flavor = 'openbao-2.7', requests }: Group, option: object): Promise<number> {
  const fake = createFakeVault({ flavor, rootToken: 'root', unsupported: 'respond-501' });
  const name = type.replace('auth/', '');
  fake.seed({ [name === type ? 'mounts' : 'auth']: { [name]: name } });
  for (const [path, body] of requests) {
    const { status } = await send(fake, `POST ${type}/${path.replace('*', '')}`, {
      ...body,
      ...(path.startsWith('*') && option),
    });
    if (status >= 400) return status;
  }
  return 200;
}

it.each(groups.flatMap(group => Object.keys(group.options).map(name => [name, group.type, group] as const)))(
  'a request with the option %s of %s gets 501 from the fake, and the same request without it does not',
  async (name, _type, group) => {
    expect(await statusOf(group, { [name]: group.options[name] })).toBe(501);
    expect(await statusOf(group, {})).not.toBe(501);
  },
);

it("the manual's table of unsupported options lists exactly the tested options", () => {
  const named = documentedList('Unsupported options').flatMap(line => {
    const [type, ...options] = line.split('`').filter((_part, index) => index % 2 === 1);
    return options.map(name => `${type} ${name}`);
  });
  const tested = groups.flatMap(({ type, options }) => Object.keys(options).map(name => `${type} ${name}`));
  expect(named.sort()).toEqual(tested.sort());
});
