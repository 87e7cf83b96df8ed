import { expect, onTestFinished, test, vi } from 'vitest';
import { openSession, VaultClient } from '../../../../src/index.ts';
import { type OidcMethodOptions, oidc } from '../../../../src/node/index.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from '../../http/scripted-transport.ts';

const rejection = (reason: string, status = 400) => ({ status, body: { errors: [reason] } });
const [pending, slowDown] = [rejection('authorization_pending'), rejection('slow_down')];
const granted = { body: { auth: { client_token: 'example', lease_duration: 0, renewable: false } } };
const link = 'https://sso.example/device';
const fail = () => Promise.reject(new Error('no terminal'));

interface Case {
  readonly polls?: readonly (ScriptedResponse | Error)[];
  readonly data?: object;
  readonly health?: ScriptedResponse;
  readonly options?: OidcMethodOptions;
  readonly abortsAtMs?: number;
  readonly pollMs?: number;
}

/** Runs a device login. Returns its result, the seconds at which it has polled, and what it has printed. */
async function logIn({ polls = [], data, health = { status: 403 }, options, abortsAtMs, pollMs }: Case) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const [clock, controller] = [new VirtualClock(), new AbortController()];
  const startMs = clock.monotonicMs();
  const seconds: number[] = [];
  const transport = scriptedTransport(async ({ path }) => {
    if (path.includes('sys/health')) return health;
    if (!path.endsWith('/poll'))
      return {
        body: { data: { auth_url: link, state: 'one', poll_interval: '2', user_code: 'AB\x1b-CD', ...data } },
      };
    seconds.push((clock.monotonicMs() - startMs) / 1000);
    if (pollMs) await new Promise<void>(resolve => clock.schedule(pollMs, resolve));
    return polls[seconds.length - 1] ?? pending;
  });
  if (abortsAtMs) clock.schedule(abortsAtMs, () => controller.abort());
  const vault = new VaultClient({ address: 'https://gateway.example/bao', transport, clock });
  const result = openSession(vault, oidc({ callbackMode: 'device', ...options }), {
    signal: controller.signal,
  }).then(
    session => session.close({ revoke: false }).then(() => 'logged in'),
    error => `${error.code} ${error.message}`,
  );
  await clock.advance(200_000);
  return { result: await result, seconds, printed: write.mock.calls.join('') };
}

test.each<[string, Case, number[], string | RegExp]>([
  ['polls at the interval', { polls: [pending, granted] }, [2, 4], 'logged in'],
  ['obeys slow_down', { polls: [slowDown, pending, slowDown, granted] }, [2, 9, 16, 28], 'logged in'],
  ['replaces an interval of 0', { polls: [granted], data: { poll_interval: '0' } }, [5], 'logged in'],
  ['outlasts a broken connection', { polls: [networkError('ECONNRESET'), granted] }, [2, 4], 'logged in'],
  ['ends at timeoutMs', { options: { timeoutMs: 5000 } }, [2, 4, 5], /within 5000 ms.*"timeoutMs"/],
  [
    'counts the last interval',
    { polls: [pending, granted], options: { timeoutMs: 3000 } },
    [2, 3],
    'logged in',
  ],
  [
    'polls if timeoutMs is below the interval',
    { polls: [granted], options: { timeoutMs: 1000 } },
    [1],
    'logged in',
  ],
  [
    'polls again if the last poll came too early',
    { polls: [pending, slowDown, granted], options: { timeoutMs: 3000 } },
    [2, 3, 10],
    'logged in',
  ],
  [
    'polls only once after timeoutMs',
    { polls: [slowDown, slowDown], data: { poll_interval: '60' }, options: { timeoutMs: 3000 } },
    [3, 23],
    'within 3000 ms',
  ],
  [
    'keeps a token that arrives after timeoutMs',
    { polls: [granted], pollMs: 4000, options: { timeoutMs: 3000 } },
    [2],
    'logged in',
  ],
  [
    'names the redirect URI at the deadline',
    { data: { auth_url: `${link}?redirect_uri=back` }, options: { timeoutMs: 1000 } },
    [1],
    'redirect URI back',
  ],
  ['ends with the signal', { abortsAtMs: 3000 }, [2], 'ABORTED'],
  ['ends with a denial', { polls: [rejection('access_denied')] }, [2], /LOGIN_FAILED.*access_denied/],
  [
    "reports the provider's outage",
    { polls: [rejection('issuer is down', 500), rejection('missing state')] },
    expect.any(Array),
    'issuer is down',
  ],
  ['ends if onLink fails', { options: { onLink: fail } }, [], '"onLink" failed'],
  ['ends if onUserCode fails', { options: { onUserCode: fail } }, [], '"onUserCode" failed'],
  ['rejects a link to a file', { data: { auth_url: 'file:///example' } }, [], 'no web link'],
  [
    'names Vault as the cause',
    { data: { state: '' }, health: { body: { version: '2.0.1', enterprise: false } } },
    [],
    'is Vault',
  ],
  [
    'names the role on OpenBao',
    { data: { state: '' }, health: { body: { version: '2.7.2' } } },
    [],
    'must match',
  ],
  [
    'keeps the path prefix in the redirect URI',
    { data: { auth_url: '' }, options: { callbackMode: 'direct' } },
    [],
    'https://gateway.example/bao/v1/auth/oidc/oidc/callback',
  ],
])('an OIDC login without a local browser %s', async (_, login, seconds, result) => {
  expect(await logIn(login)).toMatchObject({ seconds, result: expect.stringMatching(result) });
});

test('a device login prints the code without control characters, and the link', async () => {
  expect((await logIn({ polls: [granted] })).printed).toMatch(new RegExp(`AB-CD.*${link}`, 's'));
});

test.each([{ callbackMode: 'server' }, { onUserCode: true }, { redirectUri: 1, callbackMode: 'direct' }])(
  'oidc rejects %j',
  options => {
    expect(() => oidc(options as never)).toThrow(Object.keys(options)[0]);
  },
);

test('a device login sends no token, even if a wrapping method passes it a client that has one', async () => {
  const clock = new VirtualClock();
  const transport = scriptedTransport({ body: { data: { auth_url: link, state: 'one' } } }, granted);
  const vault = new VaultClient({ address: 'https://gateway.example', token: 'previous', transport, clock });
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const method = oidc({ callbackMode: 'device' });
  const opening = openSession(vault, { ...method, login: context => method.login({ ...context, vault }) });
  await clock.advance(5000);
  await (await opening).close({ revoke: false });
  expect(transport.sent.map(({ path, headers }) => [path, headers['X-Vault-Token']])).toEqual([
    ['/v1/auth/oidc/oidc/auth_url', undefined],
    ['/v1/auth/oidc/oidc/poll', undefined],
  ]);
});

test.each([
  ['org/team/', ['/v1/org/team/auth/oidc', '/v1/auth/oidc']],
  ['team', ['/v1/auth/oidc']],
  ['set-by-gateway', ['/v1/auth/oidc', '/v1/set-by-gateway/auth/oidc']],
  ['team', [':/v1/team/auth/oidc']],
  ['root', ['/v1/auth/oidc', '/v1/root/auth/oidc']],
  ['', ['/v1/auth/oidc', ':443/v1/auth/oidc']],
  ['', [':443/v1/auth/oidc']],
  ['', [':/v1/auth/oidc/']],
])('a direct login to the namespace "%s" uses the first of the allowed URIs %j', async (namespace, ends) => {
  const [address, clock, onLink] = ['https://bao.example', new VirtualClock(), vi.fn()];
  const allowed = ends.map(end => `${address}${end}/oidc/callback`);
  const transport = scriptedTransport(async ({ path, body }) => {
    if (!path.endsWith('/auth_url')) return path.endsWith('/poll') ? granted : { status: 403 };
    if (path.includes('set-by-gateway')) return rejection('permission denied', 403);
    const index = allowed.indexOf(JSON.parse(String(body)).redirect_uri);
    return { body: { data: { auth_url: index < 0 ? '' : `${link}/${index}`, state: 'one' } } };
  });
  const vault = new VaultClient({ address, transport, clock }).withNamespace(namespace);
  const opening = openSession(vault, oidc({ callbackMode: 'direct', onLink }));
  await clock.advance(10_000);
  await (await opening).close({ revoke: false });
  expect(onLink.mock.calls).toEqual([[`${link}/0`]]);
});
