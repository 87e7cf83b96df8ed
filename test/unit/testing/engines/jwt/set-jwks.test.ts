import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../../src/index.ts';
import { configResponse, readConfig } from '../../../../../src/testing/engines/jwt/jwt-config.ts';
import type { FakeFlavor } from '../../../../../src/testing/index.ts';
import { factsOf } from '../../../../../src/testing/wire/flavor.ts';
import { failure } from '../../../../support/failure.ts';
import { createFakeCluster, createFakeVault } from '../../../../support/fakes.ts';
import { jwtIssuer } from '../../../../support/logins/jwt-issuer.ts';
import { publicJwk } from '../../../../support/public-jwk.ts';

const url = 'https://id.example/keys';
const [issuer, next] = [jwtIssuer('ES256', 'one'), jwtIssuer('ES256', 'two')];
const loggedIn = { auth: expect.anything() };
const unverified = 'failed to verify id token signature';

async function setUp(root: VaultClient, config: Record<string, unknown> = { jwks_url: url }) {
  await root.sys.auth.enable('jwt', { type: 'jwt' });
  await root.write('auth/jwt/config', config);
  await root.write('auth/jwt/role/ci', { role_type: 'jwt', user_claim: 'sub', bound_subject: 'job' });
  return (by = issuer) => root.write('auth/jwt/login', { role: 'ci', jwt: by.sign({ sub: 'job' }) });
}

function begin(flavor: FakeFlavor = 'openbao-2.7') {
  const fake = createFakeVault({ flavor });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  return { fake, root };
}

describe('setJwks', () => {
  it.each([
    { jwks_url: url },
    { oidc_discovery_url: url },
    { jwks_pairs: [{ jwks_url: 'https://other.example' }, { jwks_url: url }] },
  ])('is suggested by a JWT login error if the fake has no keys for %j', async config => {
    const { fake, root } = begin('vault-2.0');
    const logIn = await setUp(root, config);
    fake.setJwks('https://other.example', next.jwks);
    expect(await failure(logIn())).toMatchObject({
      code: 'UNSUPPORTED_BY_FAKE',
      message: expect.stringContaining(`fake.setJwks("${url}", { keys })`),
    });
    fake.setJwks(url, issuer.jwks);
    expect(await logIn()).toMatchObject(loggedIn);
  });

  it('is suggested in the login error, with the password and query of the JWKS URL redacted', async () => {
    const logIn = await setUp(begin().root, { jwks_url: 'https://ada:hunter2@id.example/keys?key=hunter2' });
    expect((await failure(logIn())).message).toContain('setJwks("https://...@id.example/keys?..."');
  });

  it('supplies keys to a JWT mount that is enabled later in a namespace, but not to another fake', async () => {
    const { fake, root } = begin();
    fake.setJwks(url, issuer.jwks);
    await root.write('sys/namespaces/team', {});
    expect(await (await setUp(root.withNamespace('team')))()).toMatchObject(loggedIn);
    expect((await failure((await setUp(begin().root))())).code).toBe('UNSUPPORTED_BY_FAKE');
  });

  it('is undone by reset, together with the keys that a mount has cached', async () => {
    const { fake, root } = begin();
    const logIn = await setUp(root);
    const withoutKeys = fake.mark();
    fake.setJwks(url, issuer.jwks);
    const withKeys = fake.mark();
    fake.setJwks(url, next.jwks);
    await logIn(next);
    fake.reset(withKeys);
    expect((await failure(logIn(next))).message).toContain(unverified);
    expect(await logIn()).toMatchObject(loggedIn);
    fake.reset(withoutKeys);
    expect((await failure(logIn())).code).toBe('UNSUPPORTED_BY_FAKE');
    fake.setJwks(url, issuer.jwks);
    fake.reset();
    expect((await failure((await setUp(root))())).code).toBe('UNSUPPORTED_BY_FAKE');
  });

  it('with new keys makes logins with the old key fail after the server is sealed and unsealed', async () => {
    const { fake, root } = begin();
    const logIn = await setUp(root);
    fake.setJwks(url, issuer.jwks);
    await logIn();
    fake.setJwks(url, next.jwks);
    await root.sys.seal();
    for (const key of fake.keys.unseal) await root.sys.unseal({ key });
    expect((await failure(logIn())).message).toContain(unverified);
  });

  it('serves every node of a cluster, also if it is called before initialization', async () => {
    const cluster = createFakeCluster({ nodes: 3 });
    cluster.setJwks(url, issuer.jwks);
    const { rootToken: token } = cluster.initAndUnseal();
    const address = cluster.nodes[0]?.url ?? '';
    const logIn = await setUp(new VaultClient({ address, transport: cluster.transport, token }));
    expect(await logIn()).toMatchObject(loggedIn);
    cluster.setJwks(url, next.jwks);
    cluster.elect(cluster.nodes.find(node => node !== cluster.leader())?.id ?? '');
    expect(await logIn(next)).toMatchObject(loggedIn);
    expect((await failure(logIn())).message).toContain(unverified);
  });

  const jwk = issuer.jwks.keys[0];
  const exchangeKey = publicJwk(generateKeyPairSync('x25519').publicKey);
  it.each([
    ['a mount path in place of the JWKS URL', 'jwt', issuer.jwks, 'setJwks url'],
    ['JSON text in place of the key set', url, JSON.stringify(issuer.jwks), 'must be a JWK Set'],
    ['an array in place of the key set', url, [jwk], 'must be a JWK Set'],
    ['a missing key set', url, undefined, 'must be a JWK Set'],
    ['a null key', url, { keys: [jwk, null] }, 'keys[1]'],
    ['a key in PEM format', url, { keys: [issuer.publicPem] }, 'keys[0]'],
    [
      'a private key',
      url,
      { keys: [createPrivateKey(issuer.privatePem).export({ format: 'jwk' })] },
      'public',
    ],
    ['an X25519 key', url, { keys: [exchangeKey] }, 'keys[0]'],
    ['an incomplete key', url, { keys: [{ kty: 'RSA' }] }, 'keys[0]'],
    ['a numeric kid', url, { keys: [{ ...jwk, kid: 1 }] }, 'keys[0].kid'],
  ])('rejects %s', (_name, where, jwks, message) => {
    expect(() => begin().fake.setJwks(where, jwks as never)).toThrow(
      expect.objectContaining({ code: 'INVALID_INPUT', message: expect.stringContaining(message) }),
    );
  });
});

it('a JWT configuration stored by release 0.4.0 of the fake is valid, with defaults for newer settings', () => {
  const stored = {
    bound_issuer: 'ci',
    default_role: '',
    jwt_supported_algs: [],
    jwt_validation_pubkeys: ['key'],
  };
  const config = readConfig({ get: () => stored } as never);
  expect(config && configResponse(config, factsOf('openbao-2.7'))).toEqual({
    data: expect.objectContaining({ ...stored, jwks_url: '', oidc_discovery_url: '', status: 'valid' }),
  });
});
