import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('inspect.explain on %s', flavor => {
  it('predicts whether a request gets 403, including on sudo and unauthenticated paths', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root', storage: 'raft' });
    const plain = 'capabilities = ["read", "update", "list"]';
    vault.seed({
      auth: { userpass: 'userpass' },
      policies: {
        plain: `path "sys/*" { ${plain} } path "secret/*" { ${plain} }`,
        sudo: 'path "sys/audit" { capabilities = ["read", "sudo"] }',
      },
      tokens: { plain: { policies: ['plain'] }, sudo: { policies: ['plain', 'sudo'] }, none: {} },
    });
    const requests = [
      ['GET', 'read', 'sys/audit'],
      ['GET', 'read', 'sys/mounts'],
      ['GET', 'read', 'sys/health'],
      ['POST', 'update', 'sys/step-down'],
      ['POST', 'update', 'sys/seal'],
      ['POST', 'update', 'auth/userpass/login/nobody'],
      ['LIST', 'list', 'secret/metadata'],
    ] as const;
    const mark = vault.mark();
    for (const token of ['root', 'plain', 'sudo', 'none']) {
      for (const [method, operation, path] of requests) {
        const { allowed } = vault.inspect.explain(token, operation, path);
        const { status } = await send(vault, `${method} ${path}`, undefined, { token });
        expect([token, path, allowed]).toEqual([token, path, status !== 403]);
        vault.reset(mark);
      }
    }
    expect(vault.inspect.explain('plain', 'read', 'sys/audit').reason).toBe(
      'path "sys/*" of plain grants read, but not sudo',
    );
  });

  it.each(flavor.startsWith('openbao') ? ['', 'team/'] : [''])(
    'predicts whether a name with capitals gets 403, in the namespace "%s"',
    async namespace => {
      const vault = createFakeVault({ flavor, rootToken: 'root' });
      if (namespace) await send(vault, 'POST sys/namespaces/team', {});
      await send(vault, `POST ${namespace}sys/auth/approle`, { type: 'approle' });
      await send(vault, `POST ${namespace}auth/approle/role/MyApp`, {});
      const pathOf = (role: string): string => `${namespace}auth/approle/role/${role}/secret-id`;
      const rule = (role: string, capability: string): string =>
        `path "${pathOf(role)}" { capabilities = ["${capability}"] }\n`;
      const policies = {
        capitals: rule('MyApp', 'update'),
        denied: rule('+', 'update') + rule('MyApp', 'deny'),
        lower: rule('myapp', 'update'),
      };
      for (const [token, policy] of Object.entries(policies)) {
        vault.seed({ policies: { [token]: policy }, tokens: { [token]: { policies: [token] } } });
        const { allowed } = vault.inspect.explain(token, 'update', pathOf('MyApp'));
        const { status } = await send(vault, `POST ${pathOf('MyApp')}`, {}, { token });
        expect([token, status]).toEqual([token, allowed ? 200 : 403]);
      }
    },
  );
});

it('inspect.explain reports that a token is denied because its entity is disabled', async () => {
  const vault = createFakeVault({ rootToken: 'root' });
  vault.seed({ auth: { userpass: 'userpass' } });
  await send(vault, 'POST auth/userpass/users/ann', { password: 'p', token_policies: 'default' });
  const { auth } = (await send(vault, 'POST auth/userpass/login/ann', { password: 'p' })).body;
  const token = auth?.client_token ?? '';
  const self = 'auth/token/lookup-self';
  expect(vault.inspect.explain(token, 'read', self).allowed).toBe(true);
  const { data } = (await send(vault, 'LIST identity/entity/id')).body;
  const [id] = (data?.['keys'] ?? []) as string[];
  await send(vault, `POST identity/entity/id/${id}`, { disabled: true });
  expect((await send(vault, `GET ${self}`, undefined, { token })).status).toBe(403);
  expect(vault.inspect.explain(token, 'read', self)).toMatchObject({
    allowed: false,
    reason: 'the entity behind the token is disabled',
  });
});

// Seen on OpenBao 2.7.2: 403 from the second in which the policy expires.
it('a policy whose ttl has expired grants nothing, even to a token that used it before', async () => {
  const vault = createFakeVault({ rootToken: 'root' });
  const policy = 'path "secret/*" { capabilities = ["list"] }';
  await send(vault, 'POST sys/policies/acl/soon', { policy, ttl: '1h' });
  vault.seed({ tokens: { app: { policies: ['soon'] } }, kv: { 'secret/a': { n: 1 } } });
  const list = async (): Promise<number> =>
    (await send(vault, 'LIST secret/metadata', undefined, { token: 'app' })).status;
  expect(await list()).toBe(200);
  vault.clock.advance('2h');
  expect(await list()).toBe(403);
});
