import { describe, expect, it } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

function setUp() {
  const fake = createFakeVault({ rootToken: 'root' });
  fake.seed({
    policies: { app: 'path "identity/oidc/token/app" { capabilities = ["read"] }' },
    tokens: { app: { policies: ['app'] } },
  });
  return fake;
}

describe('a stub for a path inside a mount', () => {
  it('serves a route that the fake lacks, and does not affect the other routes of the mount', async () => {
    const fake = setUp();
    await expect(send(fake, 'GET identity/oidc/token/app')).rejects.toThrow('or its route with stubEngine');
    expect(() => fake.stubEngine('identity', () => undefined)).toThrow('such as "identity/ROUTE"');
    fake.stubEngine('identity/oidc', ({ mount, path }) => ({ data: { mount, path } }));
    expect((await send(fake, 'GET identity/oidc/token/app', undefined, { token: 'app' })).body.data).toEqual({
      mount: 'identity/',
      path: 'oidc/token/app',
    });
    expect((await send(fake, 'POST identity/entity', { name: 'a' })).body.data).toMatchObject({ name: 'a' });
    expect((await send(fake, 'GET identity/oidcx')).status).toBe(404);
    expect(() => fake.stubEngine('identity/oidc', () => undefined)).toThrow('has a stub already');
  });

  it.each([
    ['identity/oidc', undefined],
    ['pki/issuer', 'pki'],
    ['totp/code', 'totp'],
  ])('checks token and policy below %s, except on its unauthenticated paths', async (path, type) => {
    const fake = setUp();
    if (type) await send(fake, `POST sys/mounts/${type}`, { type });
    fake.stubEngine(path, { unauthenticated: [`${path.split('/')[1]}/open`], handle: () => ({ data: {} }) });
    const status = async (below: string, token: string) =>
      (await send(fake, `POST ${path}/${below}`, {}, { token })).status;
    expect([await status('a', ''), await status('a', 'app'), await status('a', 'root')]).toEqual([
      403, 403, 200,
    ]);
    expect(await status('open', '')).toBe(200);
  });

  it('takes precedence over a stub for a shorter path, and is removed by a reset', async () => {
    const fake = setUp();
    fake.stubEngine('sys/pprof', () => ({ data: { by: 'short' } }));
    const mark = fake.mark();
    fake.stubEngine('sys/pprof/heap', () => ({ data: { by: 'long' } }));
    expect((await send(fake, 'GET sys/pprof/heap')).body.data).toEqual({ by: 'long' });
    fake.reset(mark);
    expect((await send(fake, 'GET sys/pprof/heap')).body.data).toEqual({ by: 'short' });
  });

  it('renews and revokes its own leases', async () => {
    const fake = setUp();
    await send(fake, 'POST sys/mounts/ssh', { type: 'ssh' });
    const revoked: string[] = [];
    fake.stubEngine('ssh/creds', {
      handle: () => ({ data: { key: 'otp' }, lease: { ttl: 60 } }),
      renew: () => ({ ttl: 90 }),
      revoke: ({ path }) => revoked.push(path),
    });
    const { lease_id } = (await send(fake, 'POST ssh/creds/app', {})).body;
    expect((await send(fake, 'POST sys/leases/renew', { lease_id })).body.lease_duration).toBe(90);
    await send(fake, 'DELETE sys/mounts/ssh');
    expect(revoked).toEqual(['ssh/creds/app']);
  });

  it('issues tokens that can be renewed', async () => {
    const fake = setUp();
    await send(fake, 'POST sys/auth/jwt', { type: 'jwt' });
    await send(fake, 'GET auth/jwt/config');
    fake.stubEngine('auth/jwt/login', () => ({ auth: { policies: ['app'], displayName: 'ci', ttl: 60 } }));
    const token = (await send(fake, 'POST auth/jwt/login', {}, { token: '' })).body.auth?.client_token ?? '';
    expect((await send(fake, 'POST auth/token/renew-self', {}, { token })).status).toBe(200);
  });

  it('is served through a standby', async () => {
    const cluster = createFakeCluster();
    const { rootToken } = cluster.initAndUnseal();
    cluster.stubEngine('identity/oidc', () => ({ data: { token: 'signed' } }));
    const response = await cluster.node('node2').fetch('/v1/identity/oidc/token/app', {
      headers: { 'X-Vault-Token': rootToken },
    });
    expect(await response.json()).toMatchObject({ data: { token: 'signed' } });
  });

  it('is rejected for a path such as sys/health, where no request would reach the stub', () => {
    expect(() => setUp().stubEngine('sys/health', () => undefined)).toThrow('use faults.on');
  });
});
