import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { clientWith, isAllowed, policyOf } from './policy-helpers.ts';

allowWarnings(/Policy "other" does not exist/);

function setUp() {
  const fake = createFakeVault({ rootToken: 'root' });
  return { fake, root: new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' }) };
}

it('leastPolicy generates the policy shown in the manual', async () => {
  const { fake, root } = setUp();
  await root.kv('secret').write('shop/config', { mode: 'on' });
  await root.kv('secret').list('shop');
  const manual = readFileSync(new URL('../../../docs/policies.md', import.meta.url), 'utf8');
  expect(leastPolicy(fake.requests.needs())).toBe(/```hcl\n(.*?)```/s.exec(manual)?.[1]);
});

it("the fake Vault's list of required capabilities (requests.needs()) omits seeded test data, unauthenticated paths and denied requests", async () => {
  const { fake, root } = setUp();
  const client = await clientWith(root, policyOf('secret/data/a read'));
  fake.requests.clear();
  await client.sys.health();
  fake.seed({ kv: { 'secret/a': { mode: 'on' } } });
  expect(await isAllowed(client, 'GET /secret/data/b')).toBe(false);
  expect(fake.requests.needs()).toEqual([]);
  await root.sys.policies.write('nothing', leastPolicy([]));
});

it("the fake Vault's list of required capabilities (requests.needs()) has paths relative to the token's namespace, and sudo only where it was needed", async () => {
  const { fake, root } = setUp();
  await root.send({ route: 'POST /sys/namespaces/team' });
  fake.requests.clear();
  await root.send({ route: 'GET /sys/mounts', namespace: 'team' });
  await root.auth.token.create({ policies: ['default'] });
  await root.auth.token.create({ policies: ['other'] });
  await root.sys.seal();
  expect(fake.requests.needs({ method: 'GET' })).toEqual([
    { path: 'team/sys/mounts', capabilities: ['read'] },
  ]);
  expect(fake.requests.needs().slice(1)).toEqual([
    { path: 'auth/token/create', capabilities: ['update'] },
    { path: 'auth/token/create', capabilities: ['update', 'sudo'] },
    { path: 'sys/seal', capabilities: ['update', 'sudo'] },
  ]);
});

it.each(['a/*', 'a/+/b', '+', 'a/{{identity.entity.id}}'])(
  'leastPolicy rejects the literal path %s, which would act as a pattern',
  path => {
    expect(() => leastPolicy({ [path]: ['read'] })).toThrow('as a pattern');
  },
);

it.each([
  [new Map()],
  [undefined],
  [[{ path: '/v1/a', method: 'GET' }]],
  [{ a: 'read' }],
  [{ a: [] }],
  [{ a: ['write'] }],
  [{ '/v1/a': ['read'] }],
])('leastPolicy throws INVALID_INPUT for the argument %o', needs => {
  expect(() => leastPolicy(needs as never)).toThrow(expect.objectContaining({ code: 'INVALID_INPUT' }));
});
