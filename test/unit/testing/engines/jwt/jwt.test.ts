// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createFakeVault, type FakeFlavor, type FakeVault } from '../../../../../src/testing/index.ts';
import { FakeApi, type Reply } from '../identity/fake-api.ts';
import { keys, signedJwt } from './signed-jwt.ts';

const startMs = Date.parse('2026-06-01T12:00:00Z');
const now = startMs / 1000;
const seed = Number(process.env['FC_SEED'] ?? 20261125);

const usual = { iss: 'https://issuer', sub: 'amy', aud: 'app', iat: now - 10, nbf: now - 10, exp: now + 600 };

async function begin(
  flavor: FakeFlavor,
  role: object = {},
): Promise<{ readonly fake: FakeVault; readonly api: FakeApi }> {
  const fake = createFakeVault({ flavor, seed: 7, now: () => startMs });
  const api = new FakeApi(fake);
  await api.send('POST sys/auth/jwt', { type: 'jwt' });
  await api.send('POST auth/jwt/config', {
    jwt_validation_pubkeys: [keys.rsa, keys.p256, keys.p384, keys.p521, keys.ed].map(({ pem }) => pem),
    bound_issuer: 'https://issuer',
  });
  const written = await api.send('POST auth/jwt/role/app', {
    role_type: 'jwt',
    user_claim: 'sub',
    bound_audiences: ['app'],
    ...role,
  });
  expect(written.status).toBe(204);
  return { fake, api };
}

function logIn(api: FakeApi, jwt: string): Promise<Reply> {
  return api.send('POST auth/jwt/login', { role: 'app', jwt }, '');
}

async function loginResult(api: FakeApi, claims: object): Promise<unknown> {
  const { status, body } = await logIn(api, signedJwt('RS256', keys.rsa, { ...usual, ...claims }));
  return status === 200 ? 'logged in' : (body['errors'] as string[])[0];
}

const unknownKey =
  'error validating token: error verifying token signature: no known key successfully validated the token signature';

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])('JWT auth on a fake %s', flavor => {
  it.each([
    ['RS256', keys.rsa],
    ['RS384', keys.rsa],
    ['RS512', keys.rsa],
    ['PS256', keys.rsa],
    ['PS384', keys.rsa],
    ['PS512', keys.rsa],
    ['ES256', keys.p256],
    ['ES384', keys.p384],
    ['ES512', keys.p521],
    ['EdDSA', keys.ed],
  ] as const)('logs in with a token signed by %s', async (algorithm, pair) => {
    const { api } = await begin(flavor);
    const { status, body } = await logIn(api, signedJwt(algorithm, pair, usual));
    expect(status).toBe(200);
    expect(body['auth']).toMatchObject({ metadata: { role: 'app' }, policies: ['default'], orphan: true });
  });

  it.each([
    ['signed by another key', 'RS256', keys.otherRsa],
    ['signed with the public key as an HMAC secret', 'HS256', keys.rsa],
    ['without a signature', 'none', keys.rsa],
    ['whose curve does not match its algorithm', 'ES256', keys.p384],
  ] as const)('rejects a token %s', async (_what, algorithm, pair) => {
    const { api } = await begin(flavor);
    const { status, body } = await logIn(api, signedJwt(algorithm, pair, usual));
    expect(status).toBe(400);
    expect(body).toEqual({ errors: [unknownKey] });
  });

  it('rejects a token with any character changed', async () => {
    const { api } = await begin(flavor);
    const good = signedJwt('EdDSA', keys.ed, usual);
    const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
    // The last character of each part has unused bits.
    const places = [...good]
      .map((_letter, at) => at)
      .filter(at => good[at] !== '.' && (good[at + 1] ?? '.') !== '.');
    await fc.assert(
      fc.property(fc.constantFrom(...places), fc.constantFrom(...alphabet), async (at, letter) => {
        fc.pre(good[at] !== letter);
        const { status } = await logIn(api, good.slice(0, at) + letter + good.slice(at + 1));
        expect(status).toBe(400);
      }),
      { seed, numRuns: 150 },
    );
  });

  it("checks the exp, nbf and iat claims against the fake's clock", async () => {
    const { fake, api } = await begin(flavor);
    const later = { exp: now + 4000, nbf: now + 3000, iat: now + 3000 };
    expect(await loginResult(api, later)).toMatch('invalid not before (nbf) claim: token not yet valid');
    expect(await loginResult(api, { iat: now + 3000 })).toMatch('token issued in the future');
    fake.clock.advance(2941_000);
    expect(await loginResult(api, later)).toBe('logged in');
    fake.clock.advance(1119_000);
    expect(await loginResult(api, later)).toBe('logged in');
    fake.clock.advance(1_000);
    expect(await loginResult(api, later)).toMatch('invalid expiration time (exp) claim: token is expired');
  });

  it('accepts a token without exp until expiration_leeway has passed since its iat', async () => {
    const { api } = await begin(flavor, { expiration_leeway: 100, clock_skew_leeway: -1 });
    const age = (seconds: number): object => ({ exp: undefined, nbf: undefined, iat: now - seconds });
    expect(await loginResult(api, age(100))).toBe('logged in');
    expect(await loginResult(api, age(101))).toMatch('token is expired');
    expect(await loginResult(api, { exp: undefined, nbf: undefined, iat: undefined })).toMatch(
      'no issued at (iat), not before (nbf), or expiration time (exp) claims in token',
    );
  });

  it('rejects a token whose issuer, subject, audience or bound claims do not match', async () => {
    const { api } = await begin(flavor, {
      bound_subject: 'amy',
      bound_claims_type: 'glob',
      bound_claims: { team: ['o*s', 'dev'], '/deep/x': 'y' },
    });
    const fits = { team: 'ops', deep: { x: 'y' } };
    expect(await loginResult(api, fits)).toBe('logged in');
    expect(await loginResult(api, { ...fits, team: ['none', 'dev'] })).toBe('logged in');
    expect(await loginResult(api, { ...fits, iss: 'other' })).toMatch('invalid issuer (iss) claim');
    expect(await loginResult(api, { ...fits, sub: 'bob' })).toMatch('invalid subject (sub) claim');
    expect(await loginResult(api, { ...fits, aud: 'other' })).toMatch('does not match any expected audience');
    expect(await loginResult(api, { ...fits, team: 'sales' })).toMatch('claim "team" does not match');
    expect(await loginResult(api, { team: 'ops' })).toMatch('claim "/deep/x" is missing');
  });

  it('makes the entity a member of exactly the external groups in the groups claim of the JWT', async () => {
    const { api } = await begin(flavor, { groups_claim: 'groups' });
    const accessor = await api.member('data', 'accessor', 'GET sys/auth/jwt');
    for (const name of ['ops', 'dev']) {
      const group = { name, type: 'external', policies: [`from-${name}`] };
      const id = await api.member('data', 'id', 'POST identity/group', group);
      await api.send('POST identity/group-alias', { name, mount_accessor: accessor, canonical_id: id });
    }
    const policies = async (groups: unknown): Promise<unknown> => {
      const { body } = await logIn(api, signedJwt('RS256', keys.rsa, { ...usual, groups }));
      return (body['auth'] as { policies: unknown }).policies;
    };
    expect(await policies(['ops', 'unknown'])).toEqual(['default', 'from-ops']);
    expect(await policies('dev')).toEqual(['default', 'from-dev']);
    expect(await policies([])).toEqual(['default']);
  });

  it("renews a token with the role's current TTL, and fails if the role was deleted", async () => {
    const { api } = await begin(flavor, { token_ttl: '1h' });
    const jwt = signedJwt('RS256', keys.rsa, usual);
    const token = await api.member('auth', 'client_token', 'POST auth/jwt/login', { role: 'app', jwt }, '');
    await api.send('POST auth/jwt/role/app', { role_type: 'jwt', token_ttl: '2h' });
    const renewed = await api.send('POST auth/token/renew-self', {}, token);
    expect((renewed.body['auth'] as { lease_duration: number }).lease_duration).toBe(7200);
    await api.send('DELETE auth/jwt/role/app');
    const rejected = await api.send('POST auth/token/renew-self', {}, token);
    expect(rejected.status).toBe(500);
    expect((rejected.body['errors'] as string[])[0]).toMatch('role app does not exist during renewal');
  });
});
