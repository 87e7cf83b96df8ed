import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

function setUp() {
  const fake = createFakeVault({ rootToken: 'root' });
  fake.seed({
    mounts: { old: 'kv', 'team/kv': 'kv-v2' },
    kv: { 'secret/app/db': { key: 'value' } },
  });
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: 'root',
    retry: { attempts: 1 },
  });
  return { fake, vault };
}

describe('faults.respond', () => {
  it.each([
    [400, 'INVALID_REQUEST'],
    [403, 'PERMISSION_DENIED'],
    [404, 'NOT_FOUND'],
    [405, 'UNSUPPORTED_BY_SERVER'],
    [412, 'STALE_INDEX'],
    [413, 'PAYLOAD_TOO_LARGE'],
    [429, 'RATE_LIMITED'],
    [500, 'SERVER_ERROR'],
    [503, 'NO_ACTIVE_NODE'],
  ])('with only the status %i makes the client throw %s', async (status, code) => {
    const { fake, vault } = setUp();
    fake.faults.on({ path: 'secret/data/*' }).respond(status);
    await expect(vault.kv('secret').get('app/db')).rejects.toMatchObject({ code, status });
  });

  it.each([
    [403, 'secret/data/app/db', 'nobody'],
    [404, 'secret/data/none', 'root'],
  ])('sends the same body for %i as the server', async (status, path, token) => {
    const { fake } = setUp();
    fake.seed({ tokens: { nobody: { policies: ['default'] } } });
    const own = await send(fake, `GET ${path}`, undefined, { token });
    fake.faults.on({ path }).respond(status);
    expect(await send(fake, `GET ${path}`)).toMatchObject({ status: own.status, body: own.body });
  });

  it('sends a JSON list of errors with every error status, and no body with a success', async () => {
    const { fake } = setUp();
    for (let status = 400; status < 600; status++) {
      fake.faults.on({}).respond(status).times(1);
      const response = await fake.fetch('/v1/secret/data/app/db');
      expect(response.headers.get('content-type')).toBe('application/json');
      expect(await response.json()).toEqual({ errors: expect.any(Array) });
    }
    fake.faults.on({}).respond(200);
    expect(await (await fake.fetch('/v1/secret/data/app/db')).text()).toBe('');
  });

  it("with 200 is a success, but with the body '' what a standby sends if the leader panics", async () => {
    const { fake, vault } = setUp();
    fake.faults.on({ path: 'old/app' }).respond(200).times(1);
    await expect(vault.write('old/app', { key: 'value' })).resolves.toMatchObject({ data: null });
    fake.faults.on({ path: 'old/app' }).respond(200, '');
    await expect(vault.write('old/app', { key: 'value' })).rejects.toThrow('panic');
  });

  it.each([502, 503, 504])(
    'with %i for six requests in a row makes the client retry until the read succeeds',
    async status => {
      const { fake } = setUp();
      const { url: address, transport } = fake;
      const vault = new VaultClient({ address, transport, token: 'root', clock: fake.clock.forClient });
      fake.faults.on({ path: 'secret/data/*' }).respond(status).times(6);
      const ticking = setInterval(() => fake.clock.advance('200ms'));
      const secret = await vault
        .kv('secret')
        .get('app/db')
        .finally(() => clearInterval(ticking));
      expect(secret.data).toEqual({ key: 'value' });
    },
  );

  it("with an empty string as the body makes the client throw PROTOCOL, as for a gateway's response", async () => {
    const { fake, vault } = setUp();
    fake.faults.on({ path: 'secret/data/*' }).respond(403, '');
    await expect(vault.kv('secret').get('app/db')).rejects.toMatchObject({ code: 'PROTOCOL' });
  });

  it('sends only the Content-Type that the test sets', async () => {
    const { fake } = setUp();
    fake.faults.on({}).respond(502, undefined, { 'content-type': 'text/html' });
    expect((await fake.fetch('/v1/sys/health')).headers.get('content-type')).toBe('text/html');
  });
});

describe('a pattern of faults or requests that omits "data/"', () => {
  it.each([
    ['secret/app/db', 'GET secret/data/app/db', true],
    ['secret/app/db', 'POST secret/destroy/app/db', true],
    ['/v1/secret/app/db', 'GET secret/metadata/app/db', true],
    ['secret/app/*', 'GET secret/subkeys/app/db', true],
    ['secret/app/', 'LIST secret/metadata/app', true],
    ['secret/app/db?version=1', 'GET secret/data/app/db?version=1', true],
    ['v1/secret/app/db', 'GET secret/data/app/db', true],
    ['secret/s*', 'GET secret/data/stripe', true],
    ['secret/s*', 'GET secret/data/mail', false],
    ['secret/data*', 'GET secret/metadata/database', false],
    ['secret/config', 'GET secret/data/config', true],
    ['team/kv/app', 'GET team/kv/data/app', true],
    ['secret/app/db', 'GET secret/app/db', true],
    ['secret/app/db', 'GET secret/data/app/other', false],
    ['secret/app/db', 'GET secret/other/app/db', false],
    ['secret/app/db', 'GET team/kv/data/app/db', false],
    ['secret/+/db', 'GET secret/data/app/db', false],
    ['secret/data/app', 'GET secret/metadata/data/app', false],
    ['old/app', 'GET old/data/app', false],
  ])('such as %s matches %s (expected: %s)', async (path, request, matches) => {
    const { fake } = setUp();
    const fault = fake.faults.on({ path }).respond(500);
    await send(fake, request);
    expect(fault.struck).toBe(Number(matches));
    expect(fake.requests.match({ path })).toHaveLength(Number(matches));
  });

  it('selects the requests of needs() and the exceptions of assertNeverSent()', async () => {
    const { fake } = setUp();
    await send(fake, 'POST secret/data/app/db', { data: { key: 'hunter2' } });
    expect(fake.requests.needs({ path: 'secret/app/db' })).toEqual([
      { path: 'secret/data/app/db', capabilities: ['update'] },
    ]);
    fake.requests.assertNeverSent('hunter2', { path: 'secret/app/db' });
    expect(() => fake.requests.assertNeverSent('hunter2', { path: 'secret/app' })).toThrow('was sent');
  });

  it('finds a request to a mount that has since been removed', async () => {
    const { fake } = setUp();
    await send(fake, 'GET team/kv/data/app');
    fake.reset();
    expect(fake.requests.match({ path: 'team/kv/app' })).toHaveLength(1);
  });

  it.each(['shop/own/app', '/shop/own/app', 'v1/shop/own/app', '/v1/shop/own/app'])(
    'names the same secret as %s does in seed()',
    async path => {
      const { fake, vault } = setUp();
      await vault.write('sys/namespaces/shop', {});
      fake.seed({ mounts: { own: 'kv-v2' }, kv: { 'own/app': { of: 'root' } } });
      await vault.write('shop/sys/mounts/own', { type: 'kv-v2' });
      fake.seed({ kv: { [path]: { of: 'shop' } } });
      const shop = vault.withNamespace('shop').kv('own');
      expect((await shop.get('app')).data).toEqual({ of: 'shop' });

      fake.faults.on({ path }).respond(403);
      await expect(shop.get('app')).rejects.toMatchObject({ status: 403 });
      expect((await vault.kv('own').get('app')).data).toEqual({ of: 'root' });
      expect(fake.requests.match({ path }).map(({ status }) => status)).toEqual([200, 403]);
    },
  );

  it('triggers in a namespace, whether the request names it in the header or in the path', async () => {
    const { fake, vault } = setUp();
    await vault.write('sys/namespaces/shop', {});
    await vault.withNamespace('shop').write('sys/mounts/own', { type: 'kv-v2' });
    fake.faults.on({ path: 'own/app' }).respond(403);
    fake.faults.on({ path: 'shop/own/app' }).respond(429);
    await expect(vault.withNamespace('shop').read('own/data/app')).rejects.toMatchObject({ status: 403 });
    await expect(vault.read('shop/own/data/app')).rejects.toMatchObject({ status: 429 });
  });

  it('triggers on a sealed server too', async () => {
    const { fake, vault } = setUp();
    await vault.sys.seal();
    fake.faults.on({ path: 'secret/app/db' }).respond(500);
    expect((await send(fake, 'GET secret/data/app/db')).status).toBe(500);
  });
});
