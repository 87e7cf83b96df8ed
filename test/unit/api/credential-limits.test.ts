import { expect, test } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { certificate, pki, ssh } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { allowWarnings } from '../../support/process-warnings.ts';

allowWarnings(/"ttlSeconds" has no effect/);

/** Every request that is sent fails with `PERMISSION_DENIED`. */
const vault = new VaultClient({
  address: 'https://vault.example',
  fetch: async () => Response.json({ errors: ['permission denied'] }, { status: 403 }),
});
const { token } = vault.auth;
const roles = vault.auth.approle();
const csr = '-----BEGIN CERTIFICATE REQUEST-----\nAA\n-----END CERTIFICATE REQUEST-----';

const calls = {
  'token.create': (request, options) => token.create(request, options),
  'token.createWrapped': (request, options) => token.createWrapped(request, { ...options, ttl: '1m' }),
  createSecretId: (request, options) => roles.createSecretId('a', request, options),
  createWrappedSecretId: (request, options) =>
    roles.createWrappedSecretId('a', request, { ...options, ttl: '1m' }),
  createCustomSecretId: (request, options) =>
    roles.createCustomSecretId('a', { ...request, secret_id: 'x' }, options),
  'pki.issue': (request, options) => pki(vault).issue('a', request, options),
  'pki.sign': (request, options) => pki(vault).sign('a', { ...request, csr }, options),
  'pki.generateRoot': (request, options) =>
    pki(vault).generateRoot({ ...request, common_name: 'a' }, options),
  certificate: (request, options) => certificate(vault, { ...options, role: 'a', request }),
  'ssh.sign': (request, options) => ssh(vault).sign('a', { ...request, public_key: 'AAAAB' }, options),
  'api for a token': (request, options) => api(vault, 'auth/token').write('create-orphan', request, options),
  'api for a secret ID': (request, options) =>
    api(vault, 'auth/approle').write('role/{role_name}/secret-id', { ...request, role_name: 'a' }, options),
  'api for PKI': (request, options) =>
    api(vault, 'pki').write('issue/{role}', { ...request, role: 'a' }, options),
  'api for SSH': (request, options) =>
    api(vault, 'ssh').write('issue/{role}', { ...request, role: 'a' }, options),
  'api for AWS': (request, options) =>
    api(vault, 'aws').write('creds/{name}', { ...request, name: 'a' }, options),
} satisfies Record<string, (request: object, options: object) => Promise<unknown>>;

test.for(Object.entries(calls))(
  '%s rejects a misnamed or misplaced TTL, unless "ttl" is set',
  async ([, call]) => {
    const wrong = { ttlSeconds: 60 };
    expect(await failure(call(wrong, {}))).toMatchObject({
      code: 'INVALID_INPUT',
      message: 'request.ttlSeconds: has no effect here; use the field "ttl"',
    });
    expect(await failure(call({}, wrong))).toMatchObject({
      code: 'INVALID_INPUT',
      where: 'ttlSeconds',
    });
    for (const request of [{}, { ...wrong, ttl: 60 }])
      expect(await failure(call(request, {}))).toMatchObject({ code: 'PERMISSION_DENIED' });
  },
);

test.for<[keyof typeof calls, object, string]>([
  ['token.create', { policies: [], token_policies: ['a'] }, '"policies"'],
  ['token.create', { policy: 'a' }, '"policies"'],
  ['token.create', { TTL: '1h', ttl: undefined }, '"ttl"'],
  ['token.create', { ttl: '1h', max_ttl: '2h' }, '"explicit_max_ttl"'],
  ['token.create', { ttl: '1h', max_ttl: '1h' }, '"explicit_max_ttl"'],
  ['token.create', { ttl: '2h', max_ttl: '1h', renewable: false }, '"explicit_max_ttl"'],
  ['token.create', { ttl: 0, max_ttl: '1h', renewable: false }, '"explicit_max_ttl"'],
  ['token.create', { ttl: '1h', maxTtlMs: 60_000, renewable: false }, '"explicit_max_ttl"'],
  ['token.create', { ttl: 60, period: 90, max_ttl: 60, renewable: false }, '"explicit_max_ttl"'],
  ['token.create', { explicit_max_ttl: '2h', token_ttl: '1h' }, '"ttl"'],
  ['token.create', { explicit_max_ttl: 1, token_num_uses: 5 }, '"num_uses"'],
  ['token.create', { token_policies: ['a'], ttl: 60, max_ttl: 60, renewable: false }, '"policies"'],
  ['token.create', { token_period: '1h' }, '"period"'],
  ['token.create', { numUses: 1 }, '"num_uses"'],
  ['token.create', { 'use-limit': 1 }, '"num_uses"'],
  ['token.create', { noDefaultPolicy: true }, '"no_default_policy"'],
  ['token.create', { token_bound_cidrs: ['10.0.0.0/8'] }, 'a token role'],
  ['api for a token', { boundCidrs: ['10.0.0.0/8'] }, 'a token role'],
  ['createSecretId', { secretIdNumUses: 1 }, '"num_uses"'],
  ['createSecretId', { bound_cidrs: ['10.0.0.0/8'] }, '"cidr_list"'],
  ['createSecretId', { tokenBoundCidrs: ['10.0.0.0/8'] }, '"token_bound_cidrs"'],
  ['pki.issue', { notAfter: new Date(0) }, '"not_after"'],
  ['pki.generateRoot', { maxPathLength: 0 }, '"max_path_length"'],
  ['ssh.sign', { principals: ['ada'] }, '"valid_principals"'],
  ['ssh.sign', { criticalOptions: { 'force-command': 'true' } }, '"critical_options"'],
])('%s rejects %j, and names %s', async ([name, request, advice]) => {
  const message = expect.stringContaining(advice);
  expect(await failure(calls[name](request, {}))).toMatchObject({ code: 'INVALID_INPUT', message });
});

test.for<[keyof typeof calls, object, object]>([
  ['token.create', { token_ttl: '0s', token_num_uses: 0, token_no_default_policy: false }, {}],
  ['token.create', { token_bound_cidrs: [], token_policies: null }, {}],
  ['api for a token', { ttl: '1h', token_max_ttl: '2h', type: 'batch' }, {}],
  ['token.create', { token_num_uses: 1, num_uses: 0 }, {}],
  ['token.create', { token_bound_cidrs: ['10.0.0.0/8'] }, { role: 'bound' }],
  ['token.create', { meta: { token_ttl: '1h' } }, { timeoutMs: 60_000 }],
  ['createSecretId', { token_policies: ['of-the-role'], token_ttl: '1h' }, {}],
  ['pki.issue', { max_ttl: '1h', not_after: '2030-01-01T00:00:00Z' }, {}],
])('%s sends %j with the options %j', async ([name, request, options]) => {
  expect(await failure(calls[name](request, options))).toMatchObject({ code: 'PERMISSION_DENIED' });
});

test('api sends max_ttl to a PKI role that is called "issue"', async () => {
  const write = api(vault, 'pki').write('roles/{name}', { name: 'issue', max_ttl: '1h' });
  expect(await failure(write)).toMatchObject({ code: 'PERMISSION_DENIED' });
});

test("a role's translated limit does not hide a stricter one that is misnamed", async () => {
  const request: object = { allowed_policies: ['root', 'a'], token_policies: ['a'] };
  expect(await failure(token.create(request, { role: 'a' }))).toMatchObject({
    where: 'request.token_policies',
  });
});
