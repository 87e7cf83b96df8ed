import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { VaultClient } from '../../../src/client.ts';
import { type AuthMethod, appRole, openSession, type Session } from '../../../src/index.ts';
import { loadConfig, secretCache } from '../../../src/secrets/index.ts';
import { firstOf, jwt } from '../../../src/session/methods/index.ts';
import { failure } from '../../support/failure.ts';
import { hookedFake } from '../engines/hooked-fake.ts';
import { slowFake } from './slow-fake.ts';

const fallback = { n: 0 };
const schema = z.object({ n: z.number() });
const role = { roleId: 'app', secretId: 'right' };
const misspelt = () => appRole({ ...role, mount: 'aprole' });
const readers: Record<string, (source: Session | VaultClient) => Promise<unknown>> = {
  loadConfig: async source =>
    (await loadConfig(source, { from: 'secret/a', schema, fallback, onError() {} })).current,
  secretCache: async source => (await secretCache(source).kv('secret').get('a', { fallback })).data,
};

const open = (vault: VaultClient, method: AuthMethod) => openSession(vault, method, { openWithinMs: 0 });
const failingWith = (code: string): VaultClient =>
  hookedFake(() => Promise.reject(Object.assign(new Error(code), { code }))).vault;

describe.each(Object.entries(readers))('the fallback option of %s', (_, read) => {
  it.each([
    ['a misspelt mount', misspelt],
    ['a misspelt mount in firstOf', () => firstOf(misspelt())],
  ])('is not used if the login has %s', async (_, method) => {
    await using session = await open(slowFake(0).vault, method());
    for (let count = 0; count < 2; count++)
      expect((await failure(read(session))).message).toContain('no auth method at this mount');
  });

  it.each([
    [400, 'role "ap" could not be found'],
    [400, 'invalid role name "ap"'],
    [403, 'service account name not authorized'],
  ])('is not used if the login is rejected with %i: %s', async (status, message) => {
    const { fake, vault } = slowFake(0);
    fake.faults.on({ method: 'POST', path: 'auth/jwt/login' }).respond(status, { errors: [message] });
    fake.faults
      .on({ method: 'GET', path: 'auth/jwt/login' })
      .respond(405, { errors: ['unsupported operation'] });
    await using session = await open(vault, jwt({ role: 'ap', jwt: 'a.b.c' }));
    expect((await failure(read(session))).code).toBe('LOGIN_FAILED');
  });

  it.each([
    [403, 'permission denied'],
    [400, 'error validating token: error verifying token signature: fetching keys oidc: get keys failed'],
    [400, 'ldap operation failed: failed to connect to LDAP server'],
  ])('is used if a login error may mean an identity provider outage (%i: %s)', async (status, message) => {
    const { fake, vault } = slowFake(0);
    fake.faults.on({ method: 'POST', path: 'auth/jwt/login' }).respond(status, { errors: [message] });
    fake.faults
      .on({ method: 'GET', path: 'auth/jwt/login' })
      .respond(405, { errors: ['unsupported operation'] });
    await using session = await open(vault, jwt({ role: 'app', jwt: 'a.b.c' }));
    expect(await read(session)).toEqual(fallback);
  });

  it("is not used if the server's TLS certificate is not trusted", async () => {
    const vault = failingWith('UNABLE_TO_VERIFY_LEAF_SIGNATURE');
    await using session = await open(vault, appRole(role));
    for (const source of [session, vault])
      expect((await failure(read(source))).message).toContain('not trusted');
  });

  it.each(['ECONNREFUSED', 'CERT_HAS_EXPIRED'])('is used after the connection error %s', async code => {
    await using session = await open(failingWith(code), appRole(role));
    expect(await read(session)).toEqual(fallback);
  });

  it('is used if the AppRole login gets a 403, as during a user lockout', async () => {
    const { fake, vault } = slowFake(0);
    fake.faults
      .on({ method: 'POST', path: 'auth/approle/login' })
      .respond(403, { errors: ['permission denied'] });
    await using session = await open(vault, appRole(role));
    expect(await read(session)).toEqual(fallback);
  });
});
