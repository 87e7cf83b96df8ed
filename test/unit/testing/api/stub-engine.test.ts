import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault, StubLeaseView, StubRequest } from '../../../../src/testing/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

interface Database {
  readonly vault: FakeVault;
  readonly requests: StubRequest[];
  readonly ended: StubLeaseView[];
}

/** A database engine as a test would write it: users with leases of an hour. */
function withDatabase(flavor: FakeFlavor = 'openbao-2.7'): Database {
  const vault = createFakeVault({ flavor, rootToken: 'root', seed: 1, now: () => Date.UTC(2026, 0) });
  const requests: StubRequest[] = [];
  const ended: StubLeaseView[] = [];
  vault.stubEngine('database', {
    description: 'made up',
    unauthenticated: ['ca/pem'],
    sudo: ['config/*'],
    exists: ({ path }) => path !== 'roles/new',
    handle(request) {
      requests.push(request);
      const role = /^creds\/(.+)$/.exec(request.path)?.[1];
      if (role === 'app') {
        return {
          data: { username: `v-${role}`, password: 'secret' },
          lease: { ttl: '1h', maxTtl: '2h', internal: { username: `v-${role}` } },
        };
      }
      if (role === 'fixed') return { data: { username: 'x' }, lease: { ttl: 60, renewable: false } };
      if (role !== undefined) return { error: `unknown role: ${role}` };
      if (request.path === 'ca/pem') return { data: { pem: 'certificate' } };
      if (request.operation === 'list') return { data: { keys: ['app'] } };
      return undefined;
    },
    revoke: lease => ended.push(lease),
  });
  vault.seed({
    policies: {
      app: 'path "database/creds/app" { capabilities = ["read"] } path "database/roles/*" { capabilities = ["create"] }',
    },
    tokens: { app: { policies: ['app'], ttl: '3h' } },
  });
  return { vault, requests, ended };
}

const lookup = (vault: FakeVault, lease_id: unknown) => send(vault, 'POST sys/leases/lookup', { lease_id });

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])('a stub engine on %s', flavor => {
  it('appears in sys/mounts, and its handler gets the path relative to the mount', async () => {
    const { vault, requests } = withDatabase(flavor);
    const mounts = await send(vault, 'GET sys/mounts');
    expect(mounts.body.data?.['database/']).toMatchObject({ type: 'database', description: 'made up' });
    expect((await send(vault, 'LIST database/roles')).body.data).toEqual({ keys: ['app'] });
    expect((await send(vault, 'GET database/zz')).status).toBe(404);
    expect((await send(vault, 'POST database/zz', { a: [1] })).status).toBe(204);
    expect(requests.map(({ operation, path, mount, data }) => [operation, path, mount, data])).toEqual([
      ['list', 'roles/', 'database/', {}],
      ['read', 'zz', 'database/', {}],
      ['update', 'zz', 'database/', { a: [1] }],
    ]);
  });

  it('issues leases that can be looked up, renewed up to their max TTL, and revoked idempotently', async () => {
    const { vault, ended } = withDatabase(flavor);
    const created = await send(vault, 'GET database/creds/app');
    expect(created.body).toMatchObject({
      renewable: true,
      lease_duration: 3600,
      data: { username: 'v-app' },
    });
    const lease_id = created.body.lease_id ?? '';
    expect(lease_id).toMatch(/^database\/creds\/app\/[0-9A-Za-z]{24}$/);
    vault.clock.advance('50m');
    expect((await send(vault, 'POST sys/leases/renew', { lease_id })).body).toMatchObject({
      lease_id,
      lease_duration: 3600,
      data: null,
    });
    const capped = await send(vault, `POST sys/leases/renew/${lease_id}`, { increment: '5h' });
    expect(capped.body.lease_duration).toBe(4200);
    expect(capped.body.warnings).toEqual([
      'TTL of "5h" exceeded the effective max_ttl of "1h10m"; TTL value is capped accordingly',
    ]);
    expect((await lookup(vault, lease_id)).body.data).toMatchObject({ id: lease_id, renewable: true });
    expect((await send(vault, 'LIST sys/leases/lookup/database/creds/app')).body.data).toEqual({
      keys: [lease_id.split('/')[3]],
    });
    expect((await send(vault, 'POST sys/leases/revoke', { lease_id })).status).toBe(204);
    expect((await send(vault, 'POST sys/leases/revoke', { lease_id })).status).toBe(204);
    expect(ended).toEqual([{ id: lease_id, path: 'database/creds/app', internal: { username: 'v-app' } }]);
    expect((await lookup(vault, lease_id)).body.errors).toEqual(['invalid lease']);
    expect((await send(vault, 'POST sys/leases/renew', { lease_id })).body.errors).toEqual([
      'lease not found',
    ]);
  });

  it("returns the handler's errors, and rejects the renewal of a non-renewable lease", async () => {
    const { vault } = withDatabase(flavor);
    const unknown = await send(vault, 'GET database/creds/zz');
    expect([unknown.status, unknown.body.errors]).toEqual([400, ['unknown role: zz']]);
    const { lease_id } = (await send(vault, 'GET database/creds/fixed')).body;
    const renewed = await send(vault, 'POST sys/leases/renew', { lease_id });
    expect([renewed.status, renewed.body.errors]).toEqual([400, ['lease is not renewable']]);
  });
});

describe('a stub engine', () => {
  it('revokes a lease when it expires, when its token is revoked, and when the mount is disabled', async () => {
    const { vault, ended } = withDatabase();
    const take = async (token: string) =>
      (await send(vault, 'GET database/creds/app', undefined, { token })).body.lease_id;
    const first = await take('root');
    vault.clock.advance('61m');
    expect((await lookup(vault, first)).status).toBe(400);
    const second = await take('app');
    await send(vault, 'POST auth/token/revoke', { token: 'app' });
    const third = await take('root');
    await send(vault, 'DELETE sys/mounts/database');
    expect(ended.map(({ id }) => id)).toEqual([first, second, third]);
    expect((await send(vault, 'GET database/creds/app')).status).toBe(404);
  });

  it('revokes leases below a prefix', async () => {
    const { vault, ended } = withDatabase();
    await send(vault, 'GET database/creds/app');
    await send(vault, 'GET database/creds/fixed');
    expect((await send(vault, 'POST sys/leases/revoke-prefix/database/creds/app')).status).toBe(204);
    expect(ended.map(({ path }) => path)).toEqual(['database/creds/app']);
  });

  it('caps a lease at the remaining TTL of the batch token that requested it', async () => {
    const { vault } = withDatabase();
    const batch = await send(vault, 'POST auth/token/create', {
      type: 'batch',
      ttl: '10m',
      policies: ['app'],
    });
    const token = batch.body.auth?.client_token ?? '';
    vault.clock.advance('1m');
    const created = await send(vault, 'GET database/creds/app', undefined, { token });
    expect(created.body.lease_duration).toBe(540);
  });

  it('checks token and policy before the handler, except on its unauthenticated paths', async () => {
    const { vault, requests } = withDatabase();
    const status = async (what: string, token: string) =>
      (await send(vault, what, undefined, { token })).status;
    expect(await status('GET database/creds/app', '')).toBe(403);
    expect(await status('GET database/creds/other', 'app')).toBe(403);
    expect(await status('GET database/ca/pem', '')).toBe(200);
    expect(await status('POST database/roles/new', 'app')).toBe(204);
    expect(await status('POST database/roles/old', 'app')).toBe(403);
    vault.seed({
      policies: { all: 'path "database/*" { capabilities = ["read", "update"] }' },
      tokens: { all: { policies: ['all'] } },
    });
    expect(await status('GET database/config/x', 'all')).toBe(403);
    expect(requests.map(({ path }) => path)).toEqual(['ca/pem', 'roles/new']);
  });

  it("passes the caller's policies and headers to the handler, but not the token", async () => {
    const { vault, requests } = withDatabase();
    await send(vault, 'GET database/creds/app', undefined, { token: 'app', headers: { 'X-Mine': 'y' } });
    expect(requests[0]?.token).toMatchObject({ policies: ['app', 'default'], displayName: 'token' });
    expect(requests[0]?.headers['x-mine']).toBe('y');
    expect(JSON.stringify({ ...requests[0]?.headers })).not.toContain('"app"');
    expect(requests[0]?.headers['x-vault-token']).toBeUndefined();
  });

  it('supports response wrapping, and has its secrets hashed in the audit log', async () => {
    const device = { type: 'file', path: 'file/', options: { file_path: '/audit.log' } };
    const vault = createFakeVault({ rootToken: 'root', audit: [device] });
    vault.stubEngine('totp', () => ({ data: { code: '123456' }, lease: { ttl: 60 } }));
    const wrapped = await send(vault, 'GET totp/code/me', undefined, {
      headers: { 'X-Vault-Wrap-TTL': '60' },
    });
    const token = wrapped.body.wrap_info?.token ?? '';
    const unwrapped = await send(vault, 'POST sys/wrapping/unwrap', undefined, { token });
    expect(unwrapped.body).toMatchObject({ data: { code: '123456' }, lease_duration: 60 });
    const log = JSON.stringify(vault.audit.entries());
    expect(log).toContain('totp/code/me');
    expect(log).toContain('hmac-sha256:');
    expect(log).not.toContain('123456');
  });

  it("copies the handler's data, so that mutating the data later does not change a wrapped response", async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const data = { expiration: new Date(0), serial: 2n ** 64n, chain: ['first'] };
    vault.stubEngine('pki', () => ({ data }));
    const headers = { 'X-Vault-Wrap-TTL': '60' };
    const wrapped = await send(vault, 'GET pki/cert/ca', undefined, { headers });
    data.chain.push('second');
    const token = wrapped.body.wrap_info?.token ?? '';
    const { text } = await send(vault, 'POST sys/wrapping/unwrap', undefined, { token });
    expect(text).toContain(
      '"data":{"chain":["first"],"expiration":"1970-01-01T00:00:00.000Z","serial":18446744073709551616}',
    );
  });

  it('mounted below auth/ acts as an auth method, and issues a token on login', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    vault.stubEngine('auth/ldap', ({ path, data }) =>
      path === 'login/ann' && data['password'] === 'right'
        ? { auth: { policies: ['default'], displayName: 'ldap-ann', alias: { name: 'ann' }, ttl: 600 } }
        : { error: 'ldap operation failed' },
    );
    expect((await send(vault, 'GET sys/auth')).body.data?.['ldap/']).toMatchObject({ type: 'ldap' });
    const bad = await send(vault, 'POST auth/ldap/login/ann', { password: 'wrong' }, { token: '' });
    expect(bad.status).toBe(400);
    const good = await send(vault, 'POST auth/ldap/login/ann', { password: 'right' }, { token: '' });
    expect(good.body.auth?.lease_duration).toBe(600);
    const self = await send(vault, 'GET auth/token/lookup-self', undefined, {
      token: good.body.auth?.client_token ?? '',
    });
    expect(self.body.data).toMatchObject({ display_name: 'ldap-ann', path: 'auth/ldap/login/ann' });
    expect(self.body.data?.['entity_id']).not.toBe('');
  });

  it('can set the TTL of a renewal or reject it', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    let isDeleted = false;
    vault.stubEngine('aws', {
      handle: () => ({ data: { key: 'a' }, lease: { ttl: 60 } }),
      renew: ({ increment }) =>
        isDeleted ? { error: 'the user is gone' } : { ttl: increment > 0 ? increment : 90 },
    });
    const { lease_id } = (await send(vault, 'GET aws/creds/a')).body;
    expect((await send(vault, 'POST sys/leases/renew', { lease_id })).body.lease_duration).toBe(90);
    isDeleted = true;
    expect((await send(vault, 'POST sys/leases/renew', { lease_id })).body.errors).toEqual([
      'the user is gone',
    ]);
  });

  it('is removed by reset(), and restored by a reset to a checkpoint from mark()', async () => {
    const { vault } = withDatabase();
    const mark = vault.mark();
    vault.reset();
    expect((await send(vault, 'GET database/creds/app')).status).toBe(404);
    vault.reset(mark);
    expect((await send(vault, 'GET database/creds/app')).status).toBe(200);
  });

  it('survives a change of leader', async () => {
    const cluster = createFakeCluster({ seed: 3 });
    const { rootToken } = cluster.initAndUnseal();
    cluster.stubEngine('consul', () => ({ data: { token: 'x' }, lease: {} }));
    cluster.kill(cluster.leader()?.id ?? '');
    cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '60s');
    const response = await cluster.leader()?.fetch('/v1/consul/creds/x', {
      headers: { 'X-Vault-Token': rootToken },
    });
    expect(await response?.json()).toMatchObject({ data: { token: 'x' }, lease_duration: 2764800 });
  });

  it('cannot be mounted on a path that is in use or empty, or while no node is active', () => {
    const vault = createFakeVault();
    expect(() => vault.stubEngine('secret', () => undefined)).toThrow(/secret\/ is mounted there/);
    expect(() => vault.stubEngine('/', () => undefined)).toThrow(/must not be empty/);
    expect(() => createFakeCluster().stubEngine('x', () => undefined)).toThrow(/no node is active/);
  });

  it('throws a bug in the handler to the calling test, instead of sending an error response', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    vault.stubEngine('late', (async () => ({ data: {} })) as unknown as () => undefined);
    await expect(send(vault, 'GET late/x')).rejects.toThrow(/must not be async/);
    vault.stubEngine('bug', () => {
      throw new Error('my bug');
    });
    await expect(send(vault, 'GET bug/x')).rejects.toThrow('my bug');
    vault.stubEngine('wrong', () => ({ auth: { policies: [], displayName: 'x' } }));
    await expect(send(vault, 'GET wrong/x')).rejects.toThrow(/below auth\//);
  });
});
