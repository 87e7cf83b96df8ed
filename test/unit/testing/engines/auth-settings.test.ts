// @module-tag heavy

import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../../src/testing/index.ts';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { send } from '../send.ts';

// The expected responses are those of real servers in test/e2e/long/settings.test.ts.

const authority = createCertificateAuthority();
const { caPem } = authority;
const { certificatePem, keyPem } = authority.issue();

/** A change to a valid body, and a part of the error. Without one, the change is valid. */
type Row = readonly [change: object, error?: string];

const ttls: Row = [{ ttl: '2h', max_ttl: '1h' }, 'ttl should'];
const period: Row = [{ period: '9000h' }, 'maximum lease TTL'];
const aliasMetadata: Row = [{ alias_metadata: '' }, 'invalid key pair'];
const rotation: Row[] = [
  [{ rotation_period: '1h' }, 'not supported in Vault community edition'],
  [{ rotation_period: '1h', disable_automated_rotation: true }],
  [{ rotation_period: '1h', rotation_schedule: '0 * * * *' }, 'mutually exclusive'],
  [{ rotation_schedule: 'daily' }, 'expected exactly 5 fields'],
  [{ rotation_window: '1h' }, 'without rotation_schedule'],
  [{ rotation_schedule: '', rotation_period: 0 }],
];
const jwtRole = { role_type: 'jwt', user_claim: 'sub', bound_subject: 'ada' };
const oidc = { oidc_discovery_url: 'https://id.example', oidc_client_id: 'a', oidc_client_secret: 'b' };
const iam = { bound_iam_principal_arn: 'arn:aws:iam::123456789012:role/app', resolve_aws_unique_ids: false };
const pod = { bound_service_account_names: 'app', bound_service_account_namespaces: 'shop' };
const inferred = { inferred_entity_type: 'ec2_instance', inferred_aws_region: 'us-east-1' };

/** For each flavor and path: a valid body, and the changes to it. */
// biome-ignore format: one row for each rule
const table: Record<string, readonly [valid: object, ...Row[]]> = {
  'vault-2.0 userpass/users/ada': [{ password: 'x'.repeat(72) },
    [{ password: 'x'.repeat(73) }, 'exceeds 72 bytes'],
    [{ password: 'é'.repeat(37) }, 'exceeds 72 bytes'],
    aliasMetadata,
  ],
  'openbao-2.7 approle/role/app/secret-id-bound-cidrs': [{ secret_id_bound_cidrs: '10.0.0.0/8' },
    [{ secret_id_bound_cidrs: [] }, 'missing bound_cidr_list'],
  ],
  'openbao-2.7 approle/role/app/secret-id': [{},
    [{ metadata: 'a=' }, 'invalid <key,value> pair'],
    [{ metadata: 'a=b=c' }, 'invalid <key,value> format'],
    [{ metadata: '{"a":""}' }, 'invalid value for key "a"'],
    [{ metadata: 'a=b,' }],
  ],
  'vault-2.0 cert/config': [{},
    [{ ocsp_cache_size: 0 }, 'invalid ocsp cache size'],
    [{ role_cache_size: -2 }, 'invalid role cache size'],
    [{ role_cache_size: -1 }],
  ],
  'vault-2.0 cert/certs/web': [{ certificate: caPem },
    ttls,
    [{ ocsp_max_retries: -1 }, 'negative number'],
    [{ lease: 'many' }, 'error converting input'],
  ],
  'vault-2.0 jwt/config': [{ jwt_validation_pubkeys: caPem },
    [{ jwt_validation_pubkeys: caPem + caPem }, 'trailing data'],
    [{ provider_config: { a: 'b' } }, "'provider' field not found"],
    [{ oidc_response_types: 'id_token' }, 'query response_mode'],
    [{ oidc_response_types: 'id_token', oidc_response_mode: 'form_post' }],
  ],
  'openbao-2.7 oidc/config': [oidc,
    [{ oidc_discovery_url: 'id.example' }, 'schema is not http or https'],
    [{ oidc_discovery_url: 'https://id.example/.well-known/openid-configuration' }, "'.well-known' component"],
    [{ oidc_discovery_ca_pem: 'ca.pem' }, 'invalid CA certificate'],
    [{ oidc_discovery_ca_pem: '' }],
    [{ skip_jwks_validation: 'yes' }, 'error converting input'],
  ],
  'vault-2.0 oidc/config': [oidc,
    [{ unsupported_critical_cert_extensions: 'bogus' }, 'error checking oidc discovery URL'],
    [{ unsupported_critical_cert_extensions: '7' }],
  ],
  'openbao-2.7 jwt/role/app': [jwtRole,
    ttls,
    period,
    [{ callback_mode: '' }, "invalid 'callback_mode'"],
    [{ poll_interval: 'many' }, 'error converting input'],
    [{ bound_claims_type: 'glob', bound_claims: { a: { b: 'c' } } }, 'not a string or list: map[b:c]'],
  ],
  'openbao-2.7 kubernetes/config': [{ kubernetes_host: 'https://k8s.example' },
    [{ pem_keys: caPem + caPem }, 'trailing data'],
  ],
  'openbao-2.7 kubernetes/role/app': [pod, period, [{ alias_name_source: '' }]],
  'vault-2.0 ldap/config': [{ url: 'ldaps://directory.example' },
    ...rotation,
    [{ groupfilter: '(a={{.UserDN})' }, "bad character U+007D '}'"],
    [{ groupfilter: '{{.UserDN' }, 'unclosed action'],
    [{ groupfilter: '{{if .UserDN}}a' }, 'unexpected EOF'],
    [{ groupfilter: '{{end}}' }, 'unexpected {{end}}'],
    [{ userfilter: '(a={{Username}})' }, 'function "Username" not defined'],
    [{ userfilter: '(a={{.User-Name}})' }, "bad character U+002D '-'"],
    [{ userfilter: '(a={{}})' }, 'missing value for command'],
    [{ userfilter: '{{if .UserDN}}(a={{ .UserDN | html }}){{end}}' }],
    [{ certificate: 'ca.pem' }, 'failed to decode PEM block'],
    [{ certificate: '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----' }, 'malformed certificate'],
    [{ certificate: caPem, client_tls_cert: certificatePem, client_tls_key: keyPem }],
    [{ certificate: '', client_tls_cert: '', userfilter: '' }],
    [{ client_tls_cert: certificatePem }, 'both client_tls_cert and client_tls_key'],
    [{ client_tls_cert: 'client.pem', client_tls_key: keyPem }, 'in certificate input'],
    [{ client_tls_cert: certificatePem, client_tls_key: 'client.key' }, 'in key input'],
    [{ client_tls_cert: caPem, client_tls_key: keyPem }, 'does not match'],
    [{ tls_min_version: 'tls1.2' }, "invalid 'tls_min_version'"],
    [{ tls_max_version: '' }, "invalid 'tls_max_version'"],
    [{ tls_min_version: 'tls13' }, 'greater than or equal'],
  ],
  'openbao-2.6 radius/config': [{ host: 'radius.example', secret: 'a' },
    [{ unregistered_user_policies: 'a,root' }, 'root policy cannot be granted'],
    [{ unregistered_user_policies: ['a'] }, 'error converting input'],
  ],
  'vault-2.0 okta/config': [{ org_name: 'acme' },
    [{ base_url: 'Two Words' }, 'invalid character " " in host name'],
    [{ base_url: 'a:b' }, 'invalid port'],
    [{ production: 'yes' }, 'error converting input'],
  ],
  'vault-2.0 github/config': [{ organization: 'acme' },
    [{ base_url: 'https://github.example/%zz' }, 'invalid URL escape'],
    [{ base_url: 'a\nb' }, 'invalid control character'],
  ],
  'vault-2.0 aws/config/client': [{},
    ...rotation,
    [{ identity_token_audience: 'a' }, 'role_arn must be set'],
    [{ identity_token_audience: 'a', access_key: 'b' }, 'only one of'],
    [{ identity_token_audience: 'a', role_arn: 'b' }, 'workload identity not supported'],
  ],
  'vault-2.0 aws/role/iam': [iam,
    ttls,
    period,
    aliasMetadata,
    [{ auth_type: '' }, 'unrecognized auth_type'],
    [{ auth_type: 'ec2' }, 'not specifying iam auth_type'],
    [{ bound_iam_role_arn: 'a' }, 'specified bound_iam_role_arn'],
    [{ bound_iam_role_arn: '' }],
    [{ bound_region: 'a' }, 'specified bound_region'],
    [{ ...inferred, bound_ami_id: 'a' }],
    [{ ...inferred, inferred_entity_type: 'a' }, 'invalid inferred_entity_type'],
    [{ ...inferred, inferred_aws_region: '' }, 'but not inferred_aws_region'],
    [{ inferred_aws_region: 'a' }, 'but not inferred_entity_type'],
    [{ allow_instance_migration: false }, 'when not using ec2'],
    [{ role_tag: '' }, 'tried to enable role_tag'],
  ],
  'vault-2.0 aws/role/ec2': [{ auth_type: 'ec2', bound_ami_id: 'a' },
    [inferred, "didn't allow iam auth_type"],
    [{ allow_instance_migration: true, disallow_reauthentication: true }, 'cannot specify both'],
    [{ role_tag: 'x'.repeat(128) }, '127 characters'],
  ],
  'vault-2.0 azure/config': [{ tenant_id: 'a', resource: 'b' },
    ...rotation,
    [{ environment: 'public' }, 'no cloud configuration'],
    [{ environment: 'azurechinacloud', retry_delay: -1 }],
    [{ identity_token_audience: 'a', client_secret: 'b' }, 'only one of'],
  ],
  'vault-2.0 azure/role/app': [{ bound_group_ids: 'a' }, ttls, period, [{ num_uses: -1 }, 'cannot be negative']],
  'vault-2.0 gcp/config': [{},
    ...rotation,
    [{ bogus: 1 }, 'unknown fields'],
    [{ credentials: '{}' }, 'missing private key'],
    [{ credentials: '[]' }, 'cannot unmarshal array'],
    [{ credentials: '{"client_email":1}' }, 'GcpCredentials.client_email'],
    [{ custom_endpoint: { a: 'b' } }, 'invalid custom endpoint type'],
    [{ iam_metadata: 'zone' }, 'unavailable field'],
    [{ gce_metadata: 'default,role' }, 'contains default'],
    [{ gce_metadata: [''], credentials: '' }],
    [{ identity_token_audience: 'a' }, "missing required 'service_account_email'"],
  ],
  'vault-2.0 gcp/role/iam': [{ type: 'iam', bound_service_accounts: 'a' },
    ttls,
    period,
    [{ num_uses: 1 }, 'unknown fields: ["num_uses"]'],
    [{ bound_zones: [] }, 'invalid args found for role of type iam: bound_zones'],
    [{ bound_service_accounts: '*,a' }, 'wildcard'],
    [{ bound_service_accounts: [''] }, 'at least one service account'],
    [{ max_jwt_exp: '90m' }, 'more than 60 minutes'],
    [{ bound_projects: 'a', project_id: 'a' }, 'only one of'],
  ],
  'vault-2.0 gcp/role/gce': [{ type: 'gce' },
    [{ max_jwt_exp: null }, 'invalid args'],
    [{ bound_labels: 'a=b' }, 'invalid labels'],
    [{ bound_instance_group: 'a' }, 'region or zone'],
    [{ bound_instance_group: 'a', bound_instance_groups: 'a' }, 'cannot specify both'],
    [{ bound_instance_groups: 'a', bound_zones: 'b' }],
  ],
};

async function mounted(where: string) {
  const [flavor, path = ''] = where.split(' ');
  const [type] = path.split('/');
  const fake = createFakeVault({ flavor: flavor as FakeFlavor, rootToken: 'root' });
  await send(fake, `POST sys/auth/${type}`, { type });
  if (type === 'approle') await send(fake, 'POST auth/approle/role/app', {});
  return {
    async write(body: object) {
      const { status, body: response } = await send(fake, `POST auth/${path}`, body);
      return status < 300 ? 'accepted' : String(response.errors);
    },
    read: async () => (await send(fake, `GET auth/${path}`)).body.data,
  };
}

describe('the settings of an auth method', () => {
  it.each(Object.entries(table))('are validated as on the server: %s', async (where, [valid, ...rows]) => {
    for (const [index, [change, error = 'accepted']] of [[{}] as Row, ...rows].entries()) {
      const { write } = await mounted(where);
      expect.soft(await write({ ...valid, ...change }), `row ${index}`).toContain(error);
    }
  });

  it.each([
    ['vault-2.0 aws/role/app', iam, { auth_type: 'ec2' }, 'changing auth_type'],
    ['openbao-2.7 kubernetes/role/app', pod, { alias_name_source: '' }, 'invalid alias_name_source'],
    ['vault-2.0 ldap/config', {}, { userdn: 'ou=other', tls_max_version: 'tls11' }, 'greater than or equal'],
  ])('are unchanged after a rejected update: %s', async (where, valid, change, error) => {
    const { write, read } = await mounted(where);
    expect(await write(valid)).toBe('accepted');
    const before = await read();
    expect(await write(change)).toContain(error);
    expect(await read()).toEqual(before);
  });

  it.each([
    ['vault-2.0', 'RSA or ECDSA'],
    ['vault-1.21', 'RSA or ECDSA'],
    ['openbao-2.7', 'accepted'],
  ])('accept an Ed25519 key in the Kubernetes pem_keys only on OpenBao: %s', async (flavor, response) => {
    const { write } = await mounted(`${flavor} kubernetes/config`);
    const pem_keys = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' });
    expect(await write({ kubernetes_host: 'https://k8s.example', pem_keys })).toContain(response);
  });

  it('need an Okta org_name at creation, but accept an empty one in an update', async () => {
    const { write, read } = await mounted('vault-2.0 okta/config');
    expect(await write({ org_name: '' })).toBe('org_name is missing');
    expect(await write({ org_name: 'acme' })).toBe('accepted');
    expect(await write({ org_name: '', organization: '' })).toBe('accepted');
    expect(await read()).toMatchObject({ org_name: '' });
  });

  it.each([
    ['vault-2.0 ldap/config', { schema: '' }, { schema: 'openldap' }],
    ['vault-2.0 github/config', { organization: 'acme', base_url: '' }, { base_url: '/' }],
    ['vault-2.0 gcp/role/app', { type: 'iam', service_accounts: 'a' }, { bound_service_accounts: ['a'] }],
    ['openbao-2.7 approle/role/app/period', { token_period: 60, period: '' }, { period: 60 }],
  ])('are read back as on the server: %s', async (where, body, expected) => {
    const { write, read } = await mounted(where);
    expect(await write(body)).toBe('accepted');
    expect(await read()).toMatchObject(expected);
  });
});
