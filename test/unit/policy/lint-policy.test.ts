import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { policyOf } from './policy-helpers.ts';

const mounts = { secret: 'kv-v2', '/team/kv/': 'kv-v2' };

it('lintPolicy reports the line and the fix for a KV v2 path without data/, even with a BOM and CRLF', () => {
  expect(lintPolicy(`\uFEFF# shop\r\n\r\n${policyOf('team/kv/app/* read')}\r\n`, { mounts })).toEqual([
    {
      rule: 'kv-prefix',
      severity: 'error',
      path: 'team/kv/app/*',
      line: 3,
      message:
        'KV version 2 has no such path; write "team/kv/data/app/*" for secrets and "team/kv/metadata/app/*" for lists',
    },
  ]);
});

it('lintPolicy reads a JSON policy that uses the deprecated "policy" key instead of "capabilities"', () => {
  const json = JSON.stringify({ path: { 'sys/audit': { policy: 'read' }, 'sys/seal': { policy: 'sudo' } } });
  expect(lintPolicy(json)).toMatchObject([{ rule: 'missing-sudo', path: 'sys/audit', line: 0 }]);
});

it.each([
  'secret/data/{{identity.entity.id}}/* read',
  '{{identity.entity.metadata.mount}}/data/app read',
  'team/+/data/app read',
  '* deny; secret/data/app/* read',
  'secret/metadata/ list; secret/config read',
  'sys/leases/lookup update; sys/leases/* update',
  'sys/audit read; sys/audit sudo',
  'sys/policies/acl/team-* update',
  'auth/+/role/+/secret-id* update; auth/team/ci/role/shop/role-id update; auth/approle/login* update',
  'auth/token/create/* update; auth/userpass/users/{{identity.entity.name}}/password update',
  'auth/+/role/* read list',
])('lintPolicy reports no finding for the policy "%s"', blocks => {
  expect(lintPolicy(policyOf(blocks), { mounts })).toEqual([]);
});

it.each([
  'auth/approle/role/shop update',
  'auth/approle/role/shop/* update',
  'auth/team/eu/ci/role/team-* create',
  'auth/team/ci/* update',
  'auth/+/users/{{identity.entity.name}} update',
  'auth/ldap/groups/+ update',
  'auth/cert/certs/web update',
  'auth/github/map/teams/* update',
  'auth/token/roles/ci create',
  'identity/entity/id/{{identity.entity.id}} update',
  'sys/policies/acl/default patch',
  'identity/entity/merge update',
])('lintPolicy reports %s as privilege escalation', blocks => {
  expect(lintPolicy(policyOf(blocks))).toMatchObject([{ rule: 'escalation' }]);
});

it.each([
  [
    '\npath "a" { capabilities = ["write"] }',
    'policy: line 2: unknown capability "write"; use one of create,',
  ],
  ['path "a" {\n capability = ["read"] }', 'line 2: unknown key "capability"'],
  ['path "a" { policy = "constructor" }', 'unknown policy'],
  ['path "a/+*" {}', '"+*" is not allowed'],
  ['path "a/{{identity.entity.id}" {}', 'braces'],
  ['path "\\400" {}', 'out of range'],
  ['path = "a"', 'write path'],
  ['path "a" {', 'policy: At '],
  [undefined as never, 'must be a string'],
])('lintPolicy rejects the invalid policy %j', (text, message) => {
  expect(() => lintPolicy(text)).toThrow(message);
});

it.each([[Promise.resolve({})], [['secret']], [{ secret: 2 }], [null]])(
  'lintPolicy rejects %o as its mounts option',
  wrong => {
    expect(() => lintPolicy('', { mounts: wrong as never })).toThrow('mounts: must be');
  },
);

it.each([
  ['a scan', undefined, ['warning']],
  ['a scan', 'vault', ['error']],
  ['a scan', 'openbao', []],
  ['a scan; b subscribe', undefined, ['error', 'error']],
  ['a/* list; * deny', undefined, ['warning']],
  ['a/* list; * deny', 'vault', ['error']],
] as const)(
  'lintPolicy rates the product-dependent rules "%s" (path, capability) for product: %s as %j',
  (blocks, product, severities) => {
    expect(lintPolicy(policyOf(blocks), { product }).map(({ severity }) => severity)).toEqual(severities);
  },
);

it.each([
  ['', 'warning', 'before 2.7.3'],
  ['controlled_capabilities = []', 'warning', 'before 2.7.3'],
  ['controlled_capabilities = ["sudo"]', 'error', 'can only have'],
])(
  'lintPolicy reports a control group factor with %j with the severity %s on OpenBao',
  (controlled, severity, reason) => {
    const factor = `factor "ops" { ${controlled}\nidentity { group_names = ["ops"], approvals = 1 } }`;
    const text = `path "a" { capabilities = ["read"], control_group = { ${factor} } }`;
    expect(lintPolicy(text, { product: 'openbao' })).toMatchObject([
      { severity, message: expect.stringContaining('OpenBao 2.6') },
      { severity, message: expect.stringContaining(reason) },
    ]);
  },
);

it('lintPolicy reports which servers reject a policy, the line, and the fix', () => {
  const text = '\npath "a" {\n policy = "read"\n policy = "read"\n denied_parameters = ["b"]\n}';
  expect(lintPolicy(text).map(({ line, message }) => `${line} ${message}`)).toEqual([
    '2 refused by every server: "denied_parameters" must be an object of lists, such as { name = [] }',
    expect.stringMatching(/^4 refused by Vault: The argument "policy"/),
  ]);
  expect(() => lintPolicy(text, { product: 'bao' as never })).toThrow('product: must be');
});

it('lintPolicy throws no error other than InvalidInputError for a randomly corrupted policy', {
  tags: 'heavy',
}, async () => {
  const text = policyOf('secret/+/a* deny; secret/data/* read list');
  await fc.assert(
    fc.property(fc.nat(text.length), fc.nat(9), fc.string({ maxLength: 4 }), (at, cut, added) => {
      try {
        return Array.isArray(lintPolicy(text.slice(0, at) + added + text.slice(at + cut), { mounts }));
      } catch (error) {
        return error instanceof InvalidInputError;
      }
    }),
    { numRuns: 1000 },
  );
});

it('lintPolicy accepts 1.1 million characters, and rejects more before it parses them', () => {
  expect(lintPolicy('#'.repeat(1_100_000))).toEqual([]);
  const lint = (): unknown => lintPolicy('?'.repeat(1_100_001));
  expect(lint).toThrow(InvalidInputError);
  expect(lint).toThrow(/^policy: has 1100001 characters, but the limit is 1100000; .* split it/);
});

it('lintPolicy accepts a path of 1,024 characters, and rejects a longer one', () => {
  expect(lintPolicy(policyOf(`${'a'.repeat(1024)} read`))).toEqual([]);
  expect(() => lintPolicy(policyOf(`${'a'.repeat(1025)} read`))).toThrow('line 1: the path has over 1024');
});

it('lintPolicy rejects JSON whose lists repeat a key beyond the size limit', () => {
  const text = JSON.stringify({ path: { ['a'.repeat(1000)]: Array(2000).fill({}) } });
  expect(() => lintPolicy(text)).toThrow('policy: has too many blocks');
});

const blocks = (length: number, block: (index: number) => string): string =>
  Array.from({ length }, (_, index) => policyOf(block(index))).join('\n');

it.each([
  [
    'deny-overridden',
    blocks(200, n => {
      const path = [...n.toString(2).padStart(15, '0')].map(bit => (bit === '1' ? '+' : 'a')).join('/');
      return `${path} ${n % 2 ? 'deny' : 'read'}`;
    }),
  ],
  ['escalation', blocks(3, n => `auth/${n}${'/a'.repeat(500)} update`)],
])('lintPolicy reports that it gave up on %s, and still applies its other rules', (rule, text) => {
  const findings = lintPolicy(`${text}\n${policyOf('v1/secret read')}`);
  expect(findings.filter(finding => finding.rule === 'incomplete')).toMatchObject([
    { severity: 'error', path: '', message: expect.stringContaining(`"${rule}"`) },
  ]);
  expect(findings.at(-1)).toMatchObject({ rule: 'unreachable', path: 'v1/secret' });
});

it('lintPolicy checks a large policy with wildcards and denies completely', { tags: 'heavy' }, () => {
  const text = blocks(
    15_000,
    n => `secret/data/${n % 3 ? 'team' : '+'}/app${n}/* ${n % 10 ? 'read' : 'deny'}`,
  );
  expect(lintPolicy(text)).toEqual([]);
});

it('lintPolicy counts a character outside the BMP as one column, and keeps it whole', () => {
  expect(() => lintPolicy('path "🔑" { 𝒜 = 1🔑 }')).toThrow('At 1:17: illegal char');
  expect(() => lintPolicy('path "a" { 𝒜𝒜 = <<𝒜\n🔑\n𝒜\n}')).toThrow('unknown key "𝒜𝒜"');
});
