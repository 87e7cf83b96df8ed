import * as fc from 'fast-check';
import type { Step } from '../../fidelity/scenario.ts';
import { byMethod } from './lifecycle.ts';
import {
  body,
  cidrs,
  counts,
  durations,
  flags,
  nameMaps,
  policyNames,
  secrets,
  stepsBy,
  texts,
  tokenTypes,
} from './values.ts';

/** The steps that run before the first drawn step, and the names that they save. */
export const preamble: readonly Step[] = [
  {
    do: 'PUT sys/policies/acl/p1',
    body: {
      policy:
        'path "secret/*" { capabilities = ["create", "read", "update", "list"] }\npath "k1/a" { capabilities = ["deny"] }\npath "k1/*" { capabilities = ["read", "update", "create"] }\npath "auth/token/*" { capabilities = ["create", "update", "read"] }',
    },
  },
  { do: 'POST sys/mounts/k1', body: { type: 'kv', options: { version: '1' } } },
  { do: 'POST sys/mounts/k2', body: { type: 'kv', options: { version: '2' } } },
  { do: 'GET k2/config', until: { status: 200 } },
  { do: 'POST sys/auth/approle', body: { type: 'approle' } },
  { do: 'POST sys/auth/userpass', body: { type: 'userpass' } },
  {
    do: 'POST auth/token/create',
    body: { policies: ['p1'], ttl: '1h' },
    save: { t1: 'auth.client_token', a1: 'auth.accessor' },
  },
  { do: 'POST auth/approle/role/r1', body: { token_policies: 'p1' } },
  { do: 'GET auth/approle/role/r1/role-id', save: { i1: 'data.role_id' } },
  {
    do: 'POST auth/approle/role/r1/secret-id',
    save: { s1: 'data.secret_id', sa1: 'data.secret_id_accessor' },
  },
  { do: 'POST auth/userpass/users/u1', body: { password: 'pw', token_policies: 'p1' } },
];

/** Refers to the value that a step saved under this name. */
const named = (name: string): string => `\${${name}}`;

const token = fc.constantFrom('t1', 't2', 't3', 'w1').map(named);
const accessor = fc.constantFrom('a1', 'a2', 'a3').map(named);
const orJunk = (names: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: names, weight: 9 }, { arbitrary: fc.constantFrom('', 'junk'), weight: 1 });

/** The token of a request: usually the root token. */
const caller: fc.Arbitrary<string | undefined> = fc.oneof(
  { arbitrary: fc.constant(undefined), weight: 12 },
  { arbitrary: token, weight: 5 },
  { arbitrary: fc.constantFrom('', 'junk'), weight: 1 },
);
const step = stepsBy(caller);

const tokenFields = {
  token_policies: policyNames,
  token_ttl: durations,
  token_max_ttl: durations,
  token_explicit_max_ttl: durations,
  token_period: durations,
  token_num_uses: counts,
  token_no_default_policy: flags,
  token_type: tokenTypes,
  token_bound_cidrs: cidrs,
};

const createFields = {
  policies: policyNames,
  ttl: durations,
  explicit_max_ttl: durations,
  period: durations,
  num_uses: counts,
  renewable: flags,
  no_parent: flags,
  no_default_policy: flags,
  display_name: texts,
  meta: nameMaps,
  type: fc.constantFrom<unknown>('service', 'batch', '', 'junk'),
};

const tokenRole = {
  allowed_policies: policyNames,
  disallowed_policies: policyNames,
  allowed_policies_glob: policyNames,
  orphan: flags,
  renewable: flags,
  path_suffix: texts,
  token_period: durations,
  token_explicit_max_ttl: durations,
  token_num_uses: counts,
  token_no_default_policy: flags,
  token_type: tokenTypes,
  token_bound_cidrs: cidrs,
};

const approleRole = {
  ...tokenFields,
  bind_secret_id: flags,
  secret_id_num_uses: counts,
  secret_id_ttl: durations,
  secret_id_bound_cidrs: cidrs,
  local_secret_ids: flags,
  policies: policyNames,
  period: durations,
};

const mountConfig = body({
  default_lease_ttl: durations,
  max_lease_ttl: durations,
  listing_visibility: fc.constantFrom<unknown>('unauth', 'hidden', '', 'junk', 1),
  audit_non_hmac_request_keys: policyNames,
  passthrough_request_headers: policyNames,
  force_no_cache: flags,
  token_type: tokenTypes,
});

const policyText = fc.constantFrom<unknown>(
  'path "secret/data/a" { capabilities = ["read"] }',
  'path "k1/*" { capabilities = ["read", "list"] }\npath "k1/b" { capabilities = ["deny"] }',
  'path "auth/token/lookup" { capabilities = ["update"] }',
  '{"path":{"k2/+/a":{"capabilities":["read","create"]}}}',
  'path "secret/*" { capabilities = ["nope"] }',
  'path "a" { policy = "write" }',
  'path "a" {',
  '',
  null,
  7,
);

const key = fc.constantFrom('a', 'b', 'd/e', 'd/f/g', 'd');
const kv2 = fc.constantFrom('secret', 'k2');
const role = fc.constantFrom('r1', 'r2');
const user = fc.constantFrom('u1', 'u2');
const versions = fc.constantFrom<unknown>([1], [2], [1, 2], '1', 1, [], ['x'], [0], [-1], null);

/** Concatenates drawn and fixed pieces. */
function join(...pieces: readonly (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> {
  return fc
    .tuple(...pieces.map(each => (typeof each === 'string' ? fc.constant(each) : each)))
    .map(all => all.join(''));
}

const saveToken = fc
  .constantFrom('2', '3')
  .map(n => ({ [`t${n}`]: 'auth.client_token', [`a${n}`]: 'auth.accessor' }));

function saving(steps: fc.Arbitrary<Step>): fc.Arbitrary<Step> {
  return fc.tuple(steps, saveToken).map(([drawn, save]) => ({ ...drawn, save }));
}

const tokens: readonly fc.Arbitrary<Step>[] = [
  saving(step('POST', 'auth/token/create', body(createFields))),
  saving(step('POST', 'auth/token/create', body(createFields))),
  saving(step('POST', 'auth/token/create-orphan', body(createFields))),
  saving(step('POST', join('auth/token/create/', role), body(createFields))),
  step('GET', 'auth/token/lookup-self'),
  step('POST', 'auth/token/lookup', body({ token: orJunk(token) }, ['token'])),
  step('POST', 'auth/token/lookup-accessor', body({ accessor: orJunk(accessor) }, ['accessor'])),
  step('POST', 'auth/token/renew-self', body({ increment: durations })),
  step('POST', 'auth/token/renew', body({ token: orJunk(token), increment: durations }, ['token'])),
  step(
    'POST',
    'auth/token/renew-accessor',
    body({ accessor: orJunk(accessor), increment: durations }, ['accessor']),
  ),
  step('POST', 'auth/token/revoke-self'),
  step('POST', 'auth/token/revoke', body({ token: orJunk(token) }, ['token'])),
  step('POST', 'auth/token/revoke-accessor', body({ accessor: orJunk(accessor) }, ['accessor'])),
  step('POST', 'auth/token/revoke-orphan', body({ token: orJunk(token) }, ['token'])),
  step('LIST', 'auth/token/accessors'),
  step('POST', join('auth/token/roles/', role), body(tokenRole)),
  step('GET', join('auth/token/roles/', role)),
  step('LIST', 'auth/token/roles'),
  step('DELETE', join('auth/token/roles/', role)),
];

const approle: readonly fc.Arbitrary<Step>[] = [
  step('POST', join('auth/approle/role/', role), body(approleRole)),
  step('GET', join('auth/approle/role/', role)),
  step('LIST', 'auth/approle/role'),
  step('DELETE', join('auth/approle/role/', role)),
  step('GET', join('auth/approle/role/', role, '/role-id')),
  step('POST', join('auth/approle/role/', role, '/role-id'), body({ role_id: texts }, ['role_id'])),
  step(
    'POST',
    join('auth/approle/role/', role, '/secret-id'),
    body({
      metadata: fc.constantFrom<unknown>('{"a":"b"}', '{}', 'junk', { a: 'b' }),
      ttl: durations,
      num_uses: counts,
      cidr_list: cidrs,
      token_bound_cidrs: cidrs,
    }),
    { save: { s2: 'data.secret_id', sa2: 'data.secret_id_accessor' } },
  ),
  step(
    'POST',
    join('auth/approle/role/', role, '/custom-secret-id'),
    body({ secret_id: fc.constantFrom<unknown>('mine', 'other', '', 1), num_uses: counts, ttl: durations }, [
      'secret_id',
    ]),
  ),
  step('LIST', join('auth/approle/role/', role, '/secret-id')),
  step(
    'POST',
    join('auth/approle/role/', role, '/secret-id/', fc.constantFrom('lookup', 'destroy')),
    body({ secret_id: fc.constantFrom(named('s1'), named('s2'), 'mine', 'junk', '') }, ['secret_id']),
  ),
  step(
    'POST',
    join('auth/approle/role/', role, '/secret-id-accessor/', fc.constantFrom('lookup', 'destroy')),
    body({ secret_id_accessor: fc.constantFrom(named('sa1'), named('sa2'), 'junk', '') }, [
      'secret_id_accessor',
    ]),
  ),
  saving(
    step(
      'POST',
      'auth/approle/login',
      body(
        {
          role_id: fc.constantFrom(named('i1'), 'junk', ''),
          secret_id: fc.constantFrom(named('s1'), named('s2'), 'mine', 'junk'),
        },
        ['role_id', 'secret_id'],
      ),
    ),
  ),
  fc
    .constantFrom(
      ['policies', 'token_policies', policyNames] as const,
      ['token-ttl', 'token_ttl', durations] as const,
      ['token-max-ttl', 'token_max_ttl', durations] as const,
      ['token-num-uses', 'token_num_uses', counts] as const,
      ['secret-id-ttl', 'secret_id_ttl', durations] as const,
      ['secret-id-num-uses', 'secret_id_num_uses', counts] as const,
      ['bind-secret-id', 'bind_secret_id', flags] as const,
      ['period', 'token_period', durations] as const,
      ['secret-id-bound-cidrs', 'secret_id_bound_cidrs', cidrs] as const,
      ['token-bound-cidrs', 'token_bound_cidrs', cidrs] as const,
    )
    .chain(([part, field, values]) =>
      fc.oneof(
        step('POST', join('auth/approle/role/', role, `/${part}`), body({ [field]: values }, [field])),
        step('GET', join('auth/approle/role/', role, `/${part}`)),
        step('DELETE', join('auth/approle/role/', role, `/${part}`)),
      ),
    ),
];

const userpass: readonly fc.Arbitrary<Step>[] = [
  step(
    'POST',
    join('auth/userpass/users/', user),
    body({ password: texts, ...tokenFields, policies: policyNames, ttl: durations, max_ttl: durations }, [
      'password',
    ]),
  ),
  step('POST', join('auth/userpass/users/', user), body({ ...tokenFields, policies: policyNames })),
  step('GET', join('auth/userpass/users/', user)),
  step('LIST', 'auth/userpass/users'),
  step('DELETE', join('auth/userpass/users/', user)),
  step('POST', join('auth/userpass/users/', user, '/password'), body({ password: texts })),
  step(
    'POST',
    join('auth/userpass/users/', user, '/policies'),
    body({ policies: policyNames, token_policies: policyNames }),
  ),
  saving(
    step(
      'POST',
      join('auth/userpass/login/', user),
      body({ password: fc.constantFrom<unknown>('pw', 'pw', 'x', '', 1) }, ['password']),
    ),
  ),
];

const kv: readonly fc.Arbitrary<Step>[] = [
  step('PUT', join('k1/', key), secrets),
  step('GET', join('k1/', key)),
  step('DELETE', join('k1/', key)),
  step('LIST', join('k1/', fc.constantFrom('', 'd', 'd/', 'a'))),
  step('GET', join('k1/', fc.constantFrom('', 'd', 'd/'), '?list=true')),
  step(
    'POST',
    join(kv2, '/data/', key),
    body(
      {
        data: secrets,
        options: fc.constantFrom<unknown>(
          { cas: 0 },
          { cas: 1 },
          { cas: 2 },
          {},
          { cas: 'x' },
          { cas: -1 },
          { cas: '1' },
          null,
          'x',
        ),
      },
      ['data'],
    ),
  ),
  step(
    'POST',
    join(kv2, '/data/', key),
    body({ data: fc.constantFrom<unknown>({ n: 1 }, { n: 2 }, null, 'x', []) }),
  ),
  step(
    'PATCH',
    join(kv2, '/data/', key),
    body({ data: secrets, options: fc.constantFrom<unknown>({ cas: 1 }, { cas: 2 }, {}) }, ['data']),
    { headers: { 'Content-Type': 'application/merge-patch+json' } },
  ),
  step(
    'GET',
    join(
      kv2,
      '/data/',
      key,
      fc.constantFrom('', '', '?version=1', '?version=2', '?version=9', '?version=x', '?version=-1'),
    ),
  ),
  step('DELETE', join(kv2, '/data/', key)),
  step(
    'POST',
    join(kv2, '/', fc.constantFrom('delete', 'undelete', 'destroy'), '/', key),
    body({ versions }, ['versions']),
  ),
  step(
    'POST',
    join(kv2, '/metadata/', key),
    body({
      max_versions: counts,
      cas_required: flags,
      delete_version_after: durations,
      custom_metadata: nameMaps,
    }),
  ),
  step(
    'PATCH',
    join(kv2, '/metadata/', key),
    body({ max_versions: counts, cas_required: flags, custom_metadata: nameMaps }),
    { headers: { 'Content-Type': 'application/merge-patch+json' } },
  ),
  step('GET', join(kv2, '/metadata/', key)),
  step('LIST', join(kv2, '/metadata/', fc.constantFrom('', 'd', 'd/', 'a'))),
  step('DELETE', join(kv2, '/metadata/', key)),
  step(
    'POST',
    join(kv2, '/config'),
    body({ max_versions: counts, cas_required: flags, delete_version_after: durations }),
  ),
  step('GET', join(kv2, '/config')),
  step('GET', join(kv2, '/subkeys/', key, fc.constantFrom('', '?depth=1', '?version=1', '?depth=x'))),
];

const sys: readonly fc.Arbitrary<Step>[] = [
  step(
    'PUT',
    join('sys/policies/acl/', fc.constantFrom('p1', 'p2', 'P3', 'root', 'default')),
    body({ policy: policyText }, ['policy']),
  ),
  step(
    'GET',
    join(fc.constantFrom('sys/policies/acl/', 'sys/policy/'), fc.constantFrom('p1', 'p2', 'nope', 'root')),
  ),
  step('LIST', fc.constantFrom('sys/policies/acl', 'sys/policy')),
  step('DELETE', join('sys/policies/acl/', fc.constantFrom('p2', 'p1', 'default', 'nope'))),
  step(
    'POST',
    join('sys/mounts/', fc.constantFrom('m1', 'm2', 'k1/x', 'secret')),
    body(
      {
        type: fc.constantFrom<unknown>('kv', 'kv', 'nope', '', 1),
        description: texts,
        config: mountConfig,
        options: fc.constantFrom<unknown>({ version: '1' }, {}, null),
        local: flags,
        seal_wrap: flags,
      },
      ['type', 'options'],
    ),
  ),
  step('DELETE', join('sys/mounts/', fc.constantFrom('m1', 'm2', 'nope', 'sys'))),
  step(
    'GET',
    fc.constantFrom('sys/mounts', 'sys/mounts/k1', 'sys/mounts/m1', 'sys/auth', 'sys/auth/approle'),
  ),
  step(
    'POST',
    join('sys/mounts/', fc.constantFrom('k1', 'k2', 'm1', 'nope', 'auth/approle'), '/tune'),
    mountConfig,
  ),
  step('GET', join('sys/mounts/', fc.constantFrom('k1', 'k2', 'm1', 'nope', 'auth/approle'), '/tune')),
  step(
    'POST',
    join('sys/auth/', fc.constantFrom('n1', 'approle', 'token')),
    body(
      {
        type: fc.constantFrom<unknown>('userpass', 'approle', 'nope', ''),
        description: texts,
        config: mountConfig,
      },
      ['type'],
    ),
  ),
  step('DELETE', join('sys/auth/', fc.constantFrom('n1', 'nope', 'token'))),
  step(
    'POST',
    join('sys/auth/', fc.constantFrom('n1', 'approle', 'userpass', 'token'), '/tune'),
    mountConfig,
  ),
  step('GET', join('sys/auth/', fc.constantFrom('n1', 'approle', 'userpass', 'token', 'nope'), '/tune')),
  step(
    'POST',
    'sys/capabilities-self',
    body(
      {
        path: texts,
        paths: fc.constantFrom<unknown>(['secret/data/a', 'k1/b'], 'k1/a', ['sys/mounts'], [], 5),
      },
      ['paths'],
    ),
  ),
  step(
    'POST',
    'sys/capabilities',
    body(
      {
        token: orJunk(token),
        paths: fc.constantFrom<unknown>(['secret/data/a', 'k1/a'], 'auth/token/create'),
      },
      ['token', 'paths'],
    ),
  ),
  step(
    'POST',
    'sys/capabilities-accessor',
    body({ accessor: orJunk(accessor), paths: fc.constantFrom<unknown>(['k1/b'], []) }, [
      'accessor',
      'paths',
    ]),
  ),
  step('POST', 'sys/wrapping/wrap', secrets, {
    headers: { 'X-Vault-Wrap-TTL': '60' },
    save: { w1: 'wrap_info.token', a2: 'wrap_info.accessor' },
  }),
  step('POST', 'sys/wrapping/lookup', body({ token: orJunk(fc.constant(named('w1'))) }, ['token'])),
  step(
    'POST',
    'sys/wrapping/unwrap',
    body({ token: orJunk(fc.constantFrom(named('w1'), named('t1'))) }, ['token']),
  ),
  step('POST', 'sys/wrapping/rewrap', body({ token: orJunk(fc.constant(named('w1'))) }, ['token']), {
    save: { w1: 'wrap_info.token' },
  }),
  fc.constant({ do: 'POST sys/wrapping/unwrap', as: named('w1') }),
  fc.constant({ do: 'GET sys/wrapping/lookup', as: named('w1') }),
  step('POST', 'sys/leases/lookup', body({ lease_id: texts }, ['lease_id'])),
  step(
    'LIST',
    join(
      'sys/leases/lookup/',
      fc.constantFrom('', 'auth', 'auth/token/', 'auth/approle/login/', 'auth/token/create'),
    ),
  ),
  step('POST', 'sys/leases/renew', body({ lease_id: texts, increment: durations }, ['lease_id'])),
  step('POST', 'sys/leases/revoke', body({ lease_id: texts, sync: flags }, ['lease_id'])),
  step(
    'PUT',
    join('sys/leases/revoke-prefix/', fc.constantFrom('auth/userpass', 'nope')),
    body({ sync: fc.constant(true) }, ['sync']),
  ),
];

const cubbyhole: readonly fc.Arbitrary<Step>[] = [
  step('PUT', join('cubbyhole/', key), secrets),
  step('GET', join('cubbyhole/', key)),
  step('LIST', join('cubbyhole/', fc.constantFrom('', 'd'))),
  step('DELETE', join('cubbyhole/', key)),
];

/** Any operation, each module as likely as the other, now and then wrapped or by the wrong method. */
export const anyStep: fc.Arbitrary<Step> = fc
  .tuple(
    fc.oneof(
      { arbitrary: fc.oneof(...tokens), weight: 5 },
      { arbitrary: fc.oneof(...approle), weight: 4 },
      { arbitrary: fc.oneof(...userpass), weight: 3 },
      { arbitrary: fc.oneof(...kv), weight: 6 },
      { arbitrary: fc.oneof(...sys), weight: 6 },
      { arbitrary: fc.oneof(...cubbyhole), weight: 1 },
    ),
    fc.integer({ min: 0, max: 40 }),
    fc.constantFrom('GET', 'LIST', 'PUT', 'DELETE', 'PATCH', 'HEAD'),
    fc.constantFrom('60', '5m', '0', 'abc', '-1'),
  )
  .map(([drawn, odd, method, ttl]) => {
    if (odd === 0) return byMethod(drawn, method);
    if (odd <= 2)
      return {
        ...drawn,
        headers: { ...drawn.headers, 'X-Vault-Wrap-TTL': ttl },
        save: { w1: 'wrap_info.token' },
      };
    return drawn;
  });
