import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import { VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/index.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { loopback } from '../node/loopback.ts';
import { manualClock } from './manual-clock.ts';
import { type ScriptedResponse, type Step, scriptedTransport } from './scripted-transport.ts';

const [address, other] = ['http://gateway:8200', 'http://other:8200'];
const html = { 'content-type': 'text/html' };
const caddy = { headers: { server: 'Caddy' } };
const traefik = { status: 404, body: '404 page not found\n', headers: { 'content-type': 'text/plain' } };
const withoutRoute: [string, ScriptedResponse][] = [
  ["Caddy's empty 200", caddy],
  ["Traefik's 404", traefik],
  ["Envoy's empty 404", { status: 404, headers: { server: 'envoy' } }],
  ['a 404 with JSON', { status: 404, body: { message: 'no Route matched' } }],
  ["another service's JSON", { body: { status: 'ok' }, headers: { server: 'nginx' } }],
  ['a default page', { body: '<title>Welcome</title>', headers: html }],
];

/** A fake behind a gateway, which sends `own` for the requests that it does not route. */
async function behind(own: ScriptedResponse, options: Partial<VaultClientOptions> = {}) {
  const fake = createFakeVault({ seed: 7 });
  const direct = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await direct.kv('secret').write('app', { colour: 'blue' });
  const gateway = { routes: (_: TransportRequest) => true, rewrites: false };
  const sent: TransportRequest[] = [];
  const transport: Transport = async request => {
    sent.push(request);
    if (!gateway.routes(request)) return await scriptedTransport(own)(request);
    const response = await fake.transport({ ...request, origin: fake.url });
    if (!gateway.rewrites) return response;
    const status = response.status === 204 ? 200 : response.status;
    return await scriptedTransport({ ...caddy, status, body: await response.text() })(request);
  };
  const clock = manualClock();
  const vault = new VaultClient({ address, token: fake.keys.root, transport, clock, ...options });
  return { vault, direct, gateway, sent, clock, get: () => vault.kv('secret').get('app') };
}

describe.each(withoutRoute)('with %s for a missing route,', (_, own) => {
  const atOnce = { code: 'PROTOCOL', retryable: false, attempts: 1 };

  test.each([[[]], [[other]]])('every call to a wrong address fails at once (nodes: %j)', async nodes => {
    const { vault, gateway, get } = await behind(own, { nodes });
    gateway.routes = () => false;
    for (const call of [
      get,
      () => vault.read('cubbyhole/a'),
      () => vault.list('cubbyhole'),
      () => vault.delete('cubbyhole/a'),
      () => vault.kv('secret').write('app', {}),
      () => vault.auth.token.revoke('other'),
      () => vault.sys.seal(),
      () => vault.server(),
    ])
      await expect(call()).rejects.toMatchObject(atOnce);
  });

  test.each([/\/secret\//, /\/secret\/|seal-status/])(
    'a path outside of %s fails at once, is examined once, and shifts no seeded id',
    async allowed => {
      const { vault, direct, gateway, sent, get } = await behind(own);
      gateway.routes = ({ path }) => allowed.test(path);
      await get();
      await expect(vault.write('cubbyhole/a')).rejects.toMatchObject(atOnce);
      expect(sent.splice(0).filter(({ headers }) => 'X-Vault-Token' in headers)).toHaveLength(2);
      await expect(vault.write('cubbyhole/a')).rejects.toMatchObject(atOnce);
      expect(sent).toHaveLength(1);

      const twin = await behind(own);
      await twin.get();
      expect((await direct.auth.token.create()).accessor).toBe(
        (await twin.direct.auth.token.create()).accessor,
      );
    },
  );

  test('a path that has worked fails at once if the gateway still serves another', async () => {
    const { vault, gateway, get } = await behind(own);
    await vault.auth.token.lookupSelf();
    await get();
    gateway.routes = ({ path }) => path.includes('/auth/');
    await expect(get()).rejects.toMatchObject(atOnce);
  });

  test.each(['secret/data/app', 'secret/metadata/app'])('a read of %s outlasts a lost route', async path => {
    const { vault, gateway, clock, get } = await behind(own);
    await get();
    gateway.routes = () => clock.monotonicMs() > 20_000;
    expect((await vault.read(path)).request_id).toMatch(/-/);
  });

  test('a route that returns between a response and its check does not make that response a result', async () => {
    const { vault, gateway, sent, get } = await behind(own);
    await get();
    const reads = () => sent.filter(({ headers }) => 'X-Vault-Token' in headers);
    gateway.routes = request => reads().length >= 3 && request !== reads()[2];
    expect((await vault.read('secret/data/app')).data).toMatchObject({ data: { colour: 'blue' } });
  });

  test('a write that is not idempotent is not retried, because the page may stand for a 502', async () => {
    const { vault, gateway, get } = await behind(own);
    await get();
    gateway.routes = () => false;
    await expect(vault.auth.token.create()).rejects.toMatchObject({
      ...atOnce,
      retryable: true,
      unsent: false,
    });
  });

  test('a lost route is not taken for a blocked version lookup', async () => {
    const { vault, direct, gateway, clock, get } = await behind(own);
    await direct.sys.mounts.enable('old', { type: 'kv' });
    await direct.write('old/a', { b: 1 });
    await get();
    gateway.routes = () => clock.monotonicMs() > 3000;
    expect(await vault.secrets('old').list()).toEqual(['a']);
  });

  test.each(['a read', 'the first read', 'the first write'])('%s goes to another node', async which => {
    const { vault, gateway, clock, get } = await behind(own, { nodes: [other] });
    if (which === 'a read') await get();
    gateway.routes = ({ origin }) => origin === other;
    await (which === 'the first write' ? vault.auth.token.create() : get());
    expect(clock.delays).toEqual([]);
  });
});

test.each([/./, /cubbyhole/])(
  "a gateway that routes %s, drops Vault's headers and turns 204 into 200 works",
  async allowed => {
    const { vault, direct, gateway } = await behind(caddy);
    Object.assign(gateway, { rewrites: true, routes: ({ path }: TransportRequest) => allowed.test(path) });
    await vault.write('cubbyhole/a', { b: 1 });
    expect((await direct.read('cubbyhole/a')).data).toEqual({ b: 1 });
  },
);

test('a single 404 does not fail the later successes of a gateway that rewrites them', async () => {
  const { vault, gateway, sent, get } = await behind(traefik);
  await get();
  gateway.routes = () => sent.length !== 2;
  await expect(vault.write('cubbyhole/a')).rejects.toMatchObject({ code: 'PROTOCOL' });
  gateway.rewrites = true;
  await expect(vault.write('cubbyhole/a', { b: 1 })).resolves.toBeDefined();
});

test("Caddy's empty 200 is no success if it also denies sys/", async () => {
  const transport = scriptedTransport(({ path }) => ({
    ...caddy,
    status: path.includes('/sys/') ? 403 : 200,
  }));
  await expect(new VaultClient({ address, transport }).auth.token.revoke('other')).rejects.toThrow(
    'in place of Vault',
  );
});

test('a blocked path fails at once if the gateway routes by namespace', async () => {
  const { vault, gateway } = await behind(traefik, { namespace: 'team' });
  gateway.routes = ({ path, headers }) => path.includes('/secret/') && 'X-Vault-Namespace' in headers;
  await expect(vault.read('secret/data/app')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await expect(vault.read('cubbyhole/a')).rejects.toMatchObject({ code: 'PROTOCOL', attempts: 1 });
});

test.each(['root_token', 'nonce', 'access_token', 'wrap_info'])(
  'no check delays a one-time response with %s',
  async field => {
    const transport = scriptedTransport({ ...caddy, body: { [field]: 'a' } });
    await new VaultClient({ address, transport }).send({ route: 'POST /once' });
    expect(transport.sent).toHaveLength(1);
  },
);

test('a quote hides the values of VAULT_HEADERS', async () => {
  const { origin } = await loopback(
    ({ headers }, response) => void response.writeHead(401).end(`bad key ${headers['gate']}`),
  );
  const vault = new VaultClient(fromEnv({ VAULT_ADDR: origin, VAULT_HEADERS: '{"Gate":"CANARY"}' }));
  await expect(vault.read('kv/a')).rejects.toThrow('"bad key …"');
});

test("Caddy's empty 200 is no empty stream", async () => {
  const { vault, gateway } = await behind({ headers: { server: 'Caddy', 'content-length': '0' } });
  gateway.routes = () => false;
  await expect(vault.send({ route: 'GET /pki/crl', expect: 'stream' })).rejects.toThrow('in place of Vault');
});

describe('a stub', () => {
  const open = (...steps: Step[]) => {
    const transport = scriptedTransport(...steps);
    return { vault: new VaultClient({ address, transport, clock: manualClock() }), sent: transport.sent };
  };

  test.each([{}, { body: {} }, { body: { ok: true } }])('may reply %j to everything', async reply => {
    const { vault, sent } = open(reply);
    await vault.auth.token.revokeSelf();
    expect(sent).toHaveLength(1);
  });

  test.each([{ status: 404 }, new Error('unexpected request')])(
    'may send a Server header if other paths get %o',
    async otherwise => {
      const { vault } = open(({ path }) => (path.includes('revoke') ? caddy : otherwise));
      await expect(vault.auth.token.revoke('other')).resolves.toBeUndefined();
    },
  );

  test.each([{}, { 'cache-control': 'no-store' }])(
    'with the headers %j that runs out of responses is no outage',
    async headers => {
      const { vault, sent } = open({ body: { data: {} }, headers }, { status: 404 });
      await vault.read('kv/a');
      await expect(vault.read('kv/a')).rejects.toMatchObject({ code: 'PROTOCOL' });
      expect(sent).toHaveLength(2);
    },
  );
});

describe('the error for', () => {
  const errorFor = async (own: ScriptedResponse) => {
    const { vault, gateway, get } = await behind(own, { headers: { 'X-Gate': 'CANARY1' } });
    await get();
    gateway.routes = () => false;
    return await failure(vault.write('kv/a', { pass: 'CANARY2 & "CANARY3"', pin: 'x7!k' }));
  };
  const to = (status: number, location: string) => ({ status, headers: { location } });

  test.each([
    [
      'NO_ACTIVE_NODE',
      'envoy says "no healthy upstream"',
      { status: 503, body: 'no healthy upstream', headers: { server: 'envoy' } },
    ],
    ['SERVER_ERROR', 'the response is from Caddy', { ...caddy, status: 502 }],
    ['SERVER_ERROR', '"Web server is down"', { status: 521, body: '<title>Web server is down</title>More' }],
    [
      'RATE_LIMITED',
      '"API rate limit exceeded"',
      { status: 429, body: { message: 'API rate limit exceeded' } },
    ],
    ['PROTOCOL', '"RBAC: access denied"', { status: 403, body: 'RBAC: access denied' }],
    ['PROTOCOL', '"404 page not found"', traefik],
    [
      'REDIRECT_REFUSED',
      'at https://sso; if a gateway needs credentials',
      to(302, 'https://sso/login?state=CANARY'),
    ],
    ['REDIRECT_REFUSED', 'if a gateway needs credentials', to(307, 'https://sso/oauth2/v1/authorize')],
    ['REDIRECT_REFUSED', 'use the address https://gateway', to(308, 'https://gateway/v1/kv/a')],
    ['REDIRECT_REFUSED', 'redirects to https', to(307, 'https://gateway/v1/kv/a')],
  ])("a gateway's response is %s, and says: %s", async (code, text, own) => {
    const error = await errorFor(own);
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
    expect(error.message).not.toMatch(/election|"nodes"|CANARY/);
  });

  test("a standby's redirect to https on the same host still names an election", async () => {
    const headers = { location: 'https://gateway:8300/v1/kv/a', 'cache-control': 'no-store' };
    expect((await errorFor({ status: 307, headers })).message).toContain('election');
  });

  test.each([
    'bad header CANARY1',
    'blocked: CANARY2%20%26%20%22CANARY3%22',
    '<p>CANARY2 &amp; &quot;CANAR',
    'pin=x7!k',
    `echo ${btoa('CANARY2 & "CANARY3"')}`,
    '{"data":{"password":"CANARY4',
    { upstream: { password: 'CANARY4' } },
    'token hvs.CANARY5',
    'key of a wrapper: CANARY6e-9d4a-4e7b-a6c5',
    'long \u001b[2J'.repeat(5000),
  ])('a page is short, and shows no secret (%#)', async body => {
    const error = await errorFor({ status: 502, body });
    expect(inspect(error, { showHidden: true })).not.toMatch(/CANAR|Q0FO|x7!/);
    expect(error.message).toMatch(/^\P{C}{1,330}$/u);
  });
});

test('the 530 of a removed node is its health status, not an outage of a CDN', async () => {
  const { vault, gateway } = await behind({ status: 530, body: { initialized: true } });
  gateway.routes = () => false;
  expect((await vault.sys.health()).state).toBe('removed');
  await expect(vault.read('sys/health')).rejects.toMatchObject({ attempts: 4 });
});
