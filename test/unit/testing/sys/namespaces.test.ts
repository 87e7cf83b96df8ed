import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { type Reply, request } from './request.ts';

const openbao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];

/** Requests in a namespace, by the header. */
function within(vault: FakeVault, namespace: string, token = vault.keys.root) {
  const headers = namespace === '' ? {} : { 'X-Vault-Namespace': namespace };
  return (method: string, path: string, body?: unknown): Promise<Reply> =>
    request(vault.fetch, token, method, path, body, headers);
}

async function tokenIn(vault: FakeVault, namespace: string, policy: string): Promise<string> {
  const send = within(vault, namespace);
  await send('POST', 'sys/policies/acl/made', { policy });
  const { body } = await send('POST', 'auth/token/create', { policies: ['made'] });
  return (body['auth'] as { client_token: string }).client_token;
}

describe.each(openbao)('a namespace of %s', flavor => {
  const setUp = async () => {
    const vault = createFakeVault({ flavor });
    const root = within(vault, '');
    await root('POST', 'sys/namespaces/ns1', { custom_metadata: { team: 'blue' } });
    await root('POST', 'sys/namespaces/ns2');
    await within(vault, 'ns1')('POST', 'sys/mounts/kv', { type: 'kv' });
    await within(vault, 'ns1')('POST', 'kv/a', { in: 'ns1' });
    return { vault, root, ns1: within(vault, 'ns1'), ns2: within(vault, 'ns2') };
  };

  it('is found by header and by path, and is 404 if it does not exist', async () => {
    const { vault, root, ns1 } = await setUp();
    expect((await ns1('GET', 'kv/a')).data).toEqual({ in: 'ns1' });
    expect((await root('GET', 'ns1/kv/a')).data).toEqual({ in: 'ns1' });
    expect((await within(vault, '/ns1/')('GET', 'kv/a')).data).toEqual({ in: 'ns1' });
    const missing = await within(vault, 'ns3')('GET', 'kv/a');
    expect([missing.status, missing.errors]).toEqual([404, ['namespace not found']]);
  });

  it('has its own mounts and policies', async () => {
    const { root, ns1, ns2 } = await setUp();
    await ns1('POST', 'sys/policies/acl/own', { policy: 'path "kv/*" { capabilities = ["read"] }' });
    for (const other of [root, ns2]) {
      expect((await other('GET', 'kv/a')).status).toBe(404);
      expect((await other('GET', 'sys/policies/acl/own')).status).toBe(404);
      expect(Object.keys((await other('GET', 'sys/mounts')).data)).not.toContain('kv/');
    }
    expect((await ns1('LIST', 'sys/policies/acl')).data['keys']).toEqual(['default', 'own']);
  });

  it('has tokens that are valid in it and its children, and denied elsewhere', async () => {
    const { vault, ns1 } = await setUp();
    await ns1('POST', 'sys/namespaces/child');
    await within(vault, 'ns1/child')('POST', 'sys/mounts/kv', { type: 'kv' });
    await within(vault, 'ns1/child')('POST', 'kv/a', { in: 'child' });
    const token = await tokenIn(
      vault,
      'ns1',
      'path "kv/*" { capabilities = ["read"] }\npath "child/kv/*" { capabilities = ["read"] }',
    );
    expect(token).toMatch(/^s\.[0-9A-Za-z]{24}\.[0-9A-Za-z]{6}$/);
    expect((await within(vault, 'ns1', token)('GET', 'kv/a')).status).toBe(200);
    expect((await within(vault, 'ns1/child', token)('GET', 'kv/a')).data).toEqual({ in: 'child' });
    for (const elsewhere of ['', 'ns2']) {
      expect((await within(vault, elsewhere, token)('GET', 'kv/a')).status).toBe(403);
      // A token may look itself up in any namespace.
      const self = await within(vault, elsewhere, token)('GET', 'auth/token/lookup-self');
      expect(self.data).toMatchObject({ namespace_path: 'ns1/', id: token });
    }
  });

  it("accepts a token of the parent namespace if the token's policy has a path in the child namespace", async () => {
    const { vault } = await setUp();
    const token = await tokenIn(vault, '', 'path "ns1/kv/*" { capabilities = ["read"] }');
    expect((await within(vault, 'ns1', token)('GET', 'kv/a')).status).toBe(200);
    expect((await within(vault, 'ns1', token)('POST', 'kv/a', {})).status).toBe(403);
  });

  it('accepts logins of its own AppRoles only', async () => {
    const { root, ns1, ns2 } = await setUp();
    await ns1('POST', 'sys/auth/approle', { type: 'approle' });
    await ns1('POST', 'auth/approle/role/r', { token_policies: 'own' });
    const { role_id } = (await ns1('GET', 'auth/approle/role/r/role-id')).data;
    const { secret_id } = (await ns1('POST', 'auth/approle/role/r/secret-id', {})).data;
    const login = await ns1('POST', 'auth/approle/login', { role_id, secret_id });
    expect(login.body['auth']).toMatchObject({
      client_token: expect.stringMatching(/\.[0-9A-Za-z]{6}$/),
      policies: ['default', 'own'],
      entity_id: expect.stringMatching(/\.[0-9A-Za-z]{6}$/),
    });
    for (const other of [root, ns2]) {
      const { errors } = await other('POST', 'auth/approle/login', { role_id, secret_id });
      expect(errors[0]).toMatch(/permission denied|no handler for route/);
    }
  });

  it('is deleted with all its content and tokens; a new one of the same name is independent', async () => {
    const { vault, root, ns1 } = await setUp();
    const token = await tokenIn(vault, 'ns1', 'path "kv/*" { capabilities = ["read"] }');
    const before = (await root('GET', 'sys/namespaces/ns1')).data['id'];
    expect((await root('DELETE', 'sys/namespaces/ns1')).data).toEqual({ status: 'in-progress' });
    expect((await ns1('GET', 'kv/a')).errors).toEqual(['namespace not found']);
    expect((await root('POST', 'auth/token/lookup', { token })).status).toBe(403);
    expect((await root('POST', 'sys/namespaces/ns1')).data['id']).not.toBe(before);
    expect((await ns1('GET', 'kv/a')).status).toBe(404);
  });

  it('revokes a token when its parent token in the root namespace is revoked', async () => {
    const { vault, root } = await setUp();
    const created = await root('POST', 'auth/token/create', { policies: ['root'], ttl: '1h' });
    const parent = (created.body['auth'] as { client_token: string }).client_token;
    const child = await within(vault, 'ns1', parent)('POST', 'auth/token/create', { policies: ['default'] });
    const token = (child.body['auth'] as { client_token: string }).client_token;
    await root('POST', 'auth/token/revoke', { token: parent });
    expect((await within(vault, 'ns1', token)('GET', 'auth/token/lookup-self')).status).toBe(403);
  });

  it('rejects every request with 503 while it is locked', async () => {
    const { root, ns1 } = await setUp();
    const { unlock_key } = (await root('POST', 'sys/namespaces/api-lock/lock/ns1', {})).data;
    expect((await ns1('GET', 'kv/a')).status).toBe(503);
    expect((await root('GET', 'sys/namespaces/ns1')).data['locked']).toBe(true);
    expect((await root('POST', 'sys/namespaces/api-lock/unlock/ns1', { unlock_key: 'x' })).errors).toEqual([
      'incorrect unlock key',
    ]);
    await root('POST', 'sys/namespaces/api-lock/unlock/ns1', { unlock_key });
    expect((await ns1('GET', 'kv/a')).status).toBe(200);
  });

  it('survives a restart, is included in a snapshot, and is removed by a reset', async () => {
    const vault = createFakeVault({ flavor, storage: 'raft' });
    const root = within(vault, '');
    const mark = vault.mark();
    await root('POST', 'sys/namespaces/ns1');
    await within(vault, 'ns1')('POST', 'sys/mounts/kv', { type: 'kv' });
    await within(vault, 'ns1')('POST', 'kv/a', { n: 1 });
    vault.restart();
    await request(vault.fetch, '', 'POST', 'sys/unseal', { key: vault.keys.unseal[0] });
    vault.clock.advance('10s');
    expect((await within(vault, 'ns1')('GET', 'kv/a')).data).toEqual({ n: 1 });

    const headers = { 'X-Vault-Token': vault.keys.root };
    const file = await (await vault.fetch('/v1/sys/storage/raft/snapshot', { headers })).arrayBuffer();
    await root('DELETE', 'sys/namespaces/ns1');
    await vault.fetch('/v1/sys/storage/raft/snapshot', { method: 'POST', headers, body: file });
    vault.clock.advance('10s');
    expect((await within(vault, 'ns1')('GET', 'kv/a')).data).toEqual({ n: 1 });
    vault.reset(mark);
    expect((await root('LIST', 'sys/namespaces')).status).toBe(404);
    expect((await within(vault, 'ns1')('GET', 'kv/a')).errors).toEqual(['namespace not found']);
  });

  it('throws for routes that the fake does not support in a namespace', async () => {
    const { ns1 } = await setUp();
    await expect(ns1('GET', 'sys/plugins/catalog')).rejects.toThrow(/the fake does not support this/);
    await expect(ns1('GET', 'identity/entity/id/x')).rejects.toThrow(/the fake does not support this/);
    expect((await ns1('GET', 'sys/key-status')).errors).toEqual(['namespace is not sealable']);
  });
});

describe('Vault Community', () => {
  it('has no namespaces, and ignores the X-Vault-Namespace header', async () => {
    const vault = createFakeVault({ flavor: 'vault-1.21' });
    for (const [method, path] of [
      ['LIST', 'sys/namespaces'],
      ['POST', 'sys/namespaces/ns1'],
      ['POST', 'sys/namespaces/api-lock/lock'],
    ] as const) {
      const response = await within(vault, '')(method, path, {});
      expect([response.status, response.errors]).toEqual([404, ['enterprise-only feature']]);
    }
    expect((await within(vault, 'ns1')('GET', 'sys/mounts')).status).toBe(200);
  });
});
