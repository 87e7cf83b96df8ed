import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { type TransportRequest, TransportTimeout } from '../../../src/http/transport.ts';
import { type HttpEvent, VaultClient } from '../../../src/index.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const [address, other] = ['http://node1:8200', 'http://node2:8200'];
const denied = { status: 403, body: { errors: ['1 error occurred:\n\t* permission denied\n\n'] } };
const bare = { status: 403, body: { errors: ['permission denied'] } };
const refused = networkError('ECONNREFUSED', 'connect');

/** Returns the error of a call, and everything of it that can reach a log. */
async function fail(call: (vault: VaultClient) => Promise<unknown>, ...steps: Step[]) {
  const events: HttpEvent[] = [];
  const transport = scriptedTransport(...steps);
  const onEvent = (event: HttpEvent) => events.push(event);
  const vault = new VaultClient({ address, nodes: [other], transport, clock: manualClock(), onEvent });
  const error = await call(vault).then(
    () => expect.unreachable(),
    thrown => thrown,
  );
  return { error, events, logged: inspect([error, events], { depth: 9, showHidden: true }) };
}

it.each<[string, Step]>([
  ['a missing secret', { status: 404, body: { errors: [] } }],
  ['a denial', denied],
  ['a refused connection', refused],
  ['a page of a gateway', { status: 404, body: '<html>' }],
  ['a redirect to an unknown host', { status: 302, headers: { location: 'http://login.example' } }],
])('the error for %s has the real path in its message, but the route template in events', async (_, step) => {
  const { error, events } = await fail(vault => vault.kv('secret/').get('shop/mail'), step);
  expect(error.message).toMatch(/^GET \/secret\/data\/shop\/mail: /);
  expect(error.stack).toContain(error.message);
  for (const { route } of [events[0]!, ...('route' in error ? [error] : [])])
    expect(route).toBe('GET /{+kv2}/data/{+path}');
  expect(JSON.stringify(events)).not.toContain('mail');
});

it('if concurrent reads fail because there is no leader, each error names the path of its own read', async () => {
  const transport = scriptedTransport({ status: 204 }, { body: { ha_enabled: true, is_self: false } });
  const vault = new VaultClient({ address, nodes: [other], transport, retry: { attempts: 1 } });
  await vault.write('kv/first');
  const messages = ['kv/a', 'kv/b'].map(path =>
    vault.read(path).catch(({ message }) => message.split(':')[0]),
  );
  expect(await Promise.all(messages)).toEqual(['GET /kv/a', 'GET /kv/b']);
});

it.each<[string, (vault: VaultClient) => Promise<unknown>]>([
  ['"read"', vault => vault.read('kv/a')],
  ['"list"', vault => vault.list('kv')],
  ['"list"', vault => vault.read('kv', { list: true })],
  ['"update"', vault => vault.write('kv/a')],
  ['"patch"', vault => vault.patch('kv/a', {})],
  ['"delete"', vault => vault.delete('kv/a')],
  ['"sudo" and "read"', vault => vault.sys.audit.list()],
  ['"sudo" and "delete"', vault => vault.sys.auth.disable('team/approle')],
  ['"sudo" and "list"', vault => vault.list('sys/leases/lookup')],
])('the error for a 403 says that the token needs the capability %s (case %#)', async (capability, call) => {
  expect((await fail(call, denied)).error.message).toContain(`the token needs ${capability} on this path`);
});

it("the error for a denied login advises checking the auth mount and namespace, not a token's capabilities", async () => {
  const { error } = await fail(vault => vault.write('auth/kubernetes/login'), bare);
  expect(error.message).toBe(
    'POST /auth/kubernetes/login: 403 permission denied (check that an auth method is mounted at this path, and the namespace)',
  );
});

describe('a 403 for a client without a token', () => {
  it('says that no token was sent', async () => {
    expect((await fail(vault => vault.read('kv/a'), bare)).error.message).toContain('(no token was sent; ');
  });

  it('names the missing capability if the server saw a valid token, such as one that Vault Agent added', async () => {
    const { error } = await fail(vault => vault.sys.mounts.list(), denied);
    expect(error.message).toContain('(the token needs "read"');
  });

  it('says that the token has probably expired if one was sent in the Authorization header', async () => {
    const vault = new VaultClient({
      address,
      headers: { authorization: 'Bearer x' },
      transport: scriptedTransport(bare),
    });
    await expect(vault.read('kv/a')).rejects.toThrow('(the token is probably expired');
  });
});

it.each([
  ['secret/app/config', 'secret/data/app/config'],
  ['team/app', 'team/data/app'],
  ['secret/data/app', undefined],
  ['secret/config', undefined],
  ['database/creds/app', undefined],
  ['sys/mounts', undefined],
])('a denied raw read of %s suggests the KV v2 path %s', async (path, suggested) => {
  const { error } = await fail(vault => vault.read(path), denied);
  expect(/KV v2.* as in "(.+?)"/.exec(error.message)?.[1]).toBe(suggested);
});

describe.each<[string, Step]>([
  ['a timeout', new TransportTimeout(50, false)],
  ['a broken connection', networkError('ECONNRESET')],
  ['a 502 of a proxy', { status: 502, body: '<html>' }],
  ['a node that stops', { status: 400, body: { errors: ['context canceled'] } }],
])('after %s', (_, step) => {
  it.each<[string, boolean, (vault: VaultClient) => Promise<unknown>]>([
    ['a read', false, vault => vault.read('kv/a')],
    ['a list', false, vault => vault.list('kv')],
    ['a read that creates credentials', true, vault => vault.read('database/creds/app')],
    [
      'a read that is declared not idempotent',
      true,
      vault => vault.read('plugin/a', {}, { repeat: 'unsent' }),
    ],
    ['a write', true, vault => vault.write('kv/a')],
  ])('the error of %s warns that it may have been applied (expected: %s)', async (_what, warns, call) => {
    const { error } = await fail(call, step);
    expect(/appl(?:y|ied)/.test(error.message), error.message).toBe(warns);
    expect(error.unsent).toBe(false);
  });
});

it('a request path that contains the text of a server error does not change the error code', async () => {
  const limited = {
    status: 429,
    body: { errors: ['request path "kv/Vault is sealed": rate limit quota exceeded'] },
  };
  expect((await fail(vault => vault.read('kv/Vault is sealed'), limited)).error.code).toBe('RATE_LIMITED');
});

describe('the redaction of paths in errors and events', () => {
  const echo: Step = ({ path }) => ({
    status: 404,
    body: {
      errors: [
        `no handler for route "${decodeURIComponent(path.slice('/v1/'.length).split('?')[0]!)}". route entry not found.`,
      ],
    },
  });
  const paths = [
    'auth/token/lookup/CANARY',
    'auth/token/revoke-orphan/CANARY',
    'auth/token/lookup-accessor/CANARY',
    'team/auth/token/renew/CANARY',
    'sys/leases/renew/database/creds/app/CANARY',
    'sys/leases/revoke-prefix/database/creds/app/CANARYCANARYCANARYCANARY',
    'sys/revoke/database/creds/app/CANARY',
    'sys/wrapping/unwrap/CANARY',
    'auth/approle/role/app/secret-id/CANARY',
    'auth/okta/verify/CANARY',
    'secret/data/hvs.CANARY',
    'secret/data/by-token/s.CANARYCANARYCANARYCANARY/owner',
    'secret/data/eyJhbGciOiJub25lIn0.CANARY.CANARY',
  ];

  it.each([
    ...paths.flatMap((path): [string, (vault: VaultClient) => Promise<unknown>][] => [
      [`in ${path}`, vault => vault.write(path)],
      [`in the route ${path}`, vault => vault.send({ route: `POST /${path}` })],
    ]),
    [
      'in a path parameter named api_token',
      vault => vault.send({ route: 'GET /own/{api_token}', params: { api_token: 'CANARY' } }),
    ],
    ['in a query inside the path', vault => vault.read('auth/oidc/oidc/callback?code=CANARY')],
    ['at the end of a long path', vault => vault.read(`${'auth/verify/'.repeat(5000)}CANARY`)],
    ['in a query', vault => vault.read('auth/oidc/oidc/callback', { code: 'CANARY' })],
    [
      'in a path parameter of an api() call',
      vault => api(vault, 'sys').write('leases/renew/{+url_lease_id}', { url_lease_id: 'a/CANARY' }),
    ],
  ] as [string, (vault: VaultClient) => Promise<unknown>][])('hides a secret %s', async (name, call) => {
    for (const step of [echo, refused]) expect((await fail(call, step)).logged, name).not.toContain('CANARY');
  });

  it.each([
    'auth/token/lookup-self',
    'auth/approle/role/app/secret-id/lookup',
    'auth/approle/role/app/secret-id-accessor/destroy',
    'secret/data/services.example.com-production-key',
    'transit/verify/orders',
    'sys/leases/revoke-prefix/database/creds/app',
  ])('leaves the path %s in the error message, as it has no credential', async path => {
    expect((await fail(vault => vault.write(path), denied)).error.message).toContain(`POST /${path}: `);
  });
});

describe('error.unsent', () => {
  const limited = { status: 429, body: { errors: ['rate limit'] } };
  const redirect = ({ origin, path }: TransportRequest) =>
    origin === address ? { status: 307, headers: { location: other + path } } : refused;
  const once = (vault: VaultClient) => vault.write('kv/a', {}, { repeat: 'never' });

  it.each<[string, Step[]]>([
    ['a redirect to a dead leader', [redirect]],
    [
      'a redirect to a leader with a rate limit',
      [request => (request.origin === address ? redirect(request) : limited)],
    ],
    [
      'a standby that has lost its leader',
      [{ status: 503, body: { errors: ['no active Vault instance found'] } }],
    ],
  ])('is false after %s, because a standby may already have forwarded the write', async (_, steps) => {
    const { error } = await fail(once, ...steps);
    expect(error).toMatchObject({ unsent: false, retryable: true, route: 'POST /{+path}' });
    expect(error).toBeInstanceOf(Error);
    expect(error.stack).toContain('the request may have been applied');
  });

  it('is true after a redirect to a dead leader if standbys were told not to forward the write', async () => {
    const active: Step = ({ origin }) => ({
      body: { ha_enabled: true, is_self: origin === address, performance_standby: false },
    });
    const step: Step = request => (request.method === 'GET' ? active(request) : redirect(request));
    const { error } = await fail(once, step);
    expect(error).toMatchObject({ code: 'NO_ACTIVE_NODE', unsent: true });
  });

  it('is false if an attempt may have been applied, even if the login before the retry was never sent', async () => {
    const { error: ofLogin } = await fail(once, refused);
    let logins = 0;
    const authority = { current: () => (logins++ === 0 ? 'token' : Promise.reject(ofLogin)) };
    const write = (vault: VaultClient) => vault.send({ route: 'POST /kv/a', repeat: 'safe', authority });
    expect((await fail(write, networkError('ECONNRESET'))).error.unsent).toBe(false);
    expect(ofLogin.unsent).toBe(true);
  });
});
