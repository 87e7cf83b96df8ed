import { describe, expect, it, vi } from 'vitest';
import { CredentialsError } from '../../../src/auth/credentials-error.ts';
import { VaultClient } from '../../../src/client.ts';
import { reveal } from '../../../src/core/secret.ts';
import { classifyLogin } from '../../../src/renewal/classify-failure.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import type { AuthMethod } from '../../../src/session/methods/auth-method.ts';
import { github, jwt } from '../../../src/session/methods/bearer-methods.ts';
import { cert } from '../../../src/session/methods/cert-method.ts';
import type { Credential, CredentialContext } from '../../../src/session/methods/credential-source.ts';
import { firstOf } from '../../../src/session/methods/first-of.ts';
import { okta } from '../../../src/session/methods/okta-method.ts';
import { ldap, radius, userpass } from '../../../src/session/methods/password-methods.ts';
import { ProviderUnavailable } from '../../../src/session/methods/provider-unavailable.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { wrappedSecretId } from '../../../src/session/methods/wrapped-secret-id.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { loginClient } from '../../../src/session/token-requests.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, type Step, scriptedTransport } from '../http/scripted-transport.ts';

const granted = { body: { auth: { client_token: 'token', lease_duration: 0, renewable: false } } };

const rejection = (status: number, error: string) => ({ status, body: { errors: [error] } });

function scripted(...steps: Step[]) {
  const clock = new VirtualClock();
  const transport = scriptedTransport(...steps);
  const vault = loginClient(new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock }));
  const { signal } = new AbortController();
  return {
    vault,
    clock,
    signal,
    reason: 'open',
    refused: false,
    skipped() {},
    sent: transport.sent,
  } as const;
}

describe('the okta login method', () => {
  const user = { username: 'alice', password: 'canary' };

  it('polls for the challenge number until there is one', async () => {
    let tap = (): void => {};
    const tapped = new Promise<void>(resolve => {
      tap = resolve;
    });
    const context = scripted(
      () => tapped.then(() => granted),
      { status: 404, body: { errors: [] } },
      { body: { data: { correct_answer: 42 } } },
    );
    const onChallenge = vi.fn(tap);
    const login = okta({ ...user, onChallenge }).login(context);
    await context.clock.advance(5000);
    expect(onChallenge.mock.calls).toEqual([[42]]);
    expect((await login).client_token).toBe('token');
    const { nonce } = JSON.parse(String(context.sent[0]?.body));
    expect(context.sent[2]?.path).toBe(`/v1/auth/okta/verify/${nonce}`);
  });

  it('sends a new TOTP code with each login', async () => {
    const context = scripted(granted);
    const codes = ['111111', '222222'];
    const method = okta({ ...user, totp: () => codes.shift() ?? '' });
    await method.login(context);
    await method.login(context);
    expect(context.sent.map(({ body }) => JSON.parse(String(body)).totp)).toEqual(['111111', '222222']);
  });

  it('stops polling when the login completes without a challenge', async () => {
    const context = scripted(granted);
    await okta({ ...user, onChallenge() {} }).login(context);
    await context.clock.advance(5000);
    expect(context.sent).toHaveLength(1);
  });
});

it("userpass does not resend a rejected password, even if the password occurs in the server's error message", async () => {
  const context = scripted({ status: 400, body: { errors: ['invalid username or password'] } });
  const method = userpass({ username: 'alice', password: 'username' });
  expect((await failure(method.login(context))).code).toBe('CREDENTIALS_REJECTED');
  await failure(method.login(context));
  expect(context.sent).toHaveLength(1);
});

it('userpass ignores the rejection of a login that was aborted, and sends the same password at the next login', async () => {
  const controller = new AbortController();
  const context = scripted(rejection(400, 'invalid username or password'), granted);
  const send: typeof context.vault.send = call => context.vault.send(call).finally(() => controller.abort());
  const method = userpass({ username: 'alice', password: 'canary' });
  await failure(method.login({ ...context, vault: { ...context.vault, send }, signal: controller.signal }));
  expect((await method.login(context)).client_token).toBe('token');
});

describe.each<[string, (credential: Credential) => AuthMethod, string]>([
  ['appRole', secretId => appRole({ roleId: 'app', secretId }), 'invalid role or secret ID'],
  ['userpass', password => userpass({ username: 'alice', password }), 'invalid username or password'],
  ['jwt', token => jwt({ jwt: token }), 'token is expired'],
  ['tokenMethod', tokenMethod, 'permission denied'],
])('%s', (name, create, message) => {
  const rejected = rejection(name === 'tokenMethod' ? 403 : 400, message);
  const accepted = { body: { ...granted.body, data: { ttl: 0 } } };

  it('passes refused: true to its credential source after a rejection, and not after an outage', async () => {
    const context = scripted(rejection(503, 'Vault is sealed'), rejected, accepted);
    const seen: boolean[] = [];
    const method = create({ read: ({ refused }: CredentialContext) => `canary-${seen.push(refused)}` });
    for (let count = 0; count < 4; count++) await method.login(context).catch(() => {});
    expect(seen).toEqual([false, false, true, false]);
  });

  it('sends a rejected credential again on an explicit login()', async () => {
    const context = scripted(rejected, accepted);
    const method = create('canary');
    await failure(method.login(context));
    await expect(method.login({ ...context, reason: 'asked' })).resolves.toHaveProperty('client_token');
  });

  it('tells a watch() listener of a changed credential until it unsubscribes, also through firstOf', () => {
    const listeners = new Set<() => void>();
    const watch = (listener: () => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    };
    const changed = vi.fn();
    const stop = firstOf(cert(), create({ read: () => 'canary', watch })).watch?.(changed);
    for (const listener of listeners) listener();
    stop?.();
    expect([changed.mock.calls.length, listeners.size]).toEqual([1, 0]);
  });
});

describe('the classification of a failed login', () => {
  const user = { username: 'alice', password: 'canary' };
  const token = jwt({ jwt: 'canary' });

  it.each([
    ['userpass', userpass(user), undefined],
    ['ldap', ldap(user), undefined],
    ['jwt', token, true],
    ['firstOf(jwt)', firstOf(token), true],
    ['firstOf(userpass, jwt)', firstOf(userpass(user), token), undefined],
  ])('lets a 403 suggest user lockout only with userpass or ldap (%s)', async (_, method, noLockout) => {
    const context = scripted(({ method }) => rejection(method === 'POST' ? 403 : 405, 'permission denied'));
    const found = classifyLogin(await failure(method.login(context)));
    expect([found.kind, found.noLockout]).toEqual(['denied', noLockout]);
  });

  it.each([
    ['github', 'transient', github({ token: 'canary' }), 'internal error'],
    ['github', 'denied', github({ token: 'canary' }), 'user is not part of required org'],
    ['jwt', 'transient', token, 'internal error'],
  ])('tells outage from denial by the text of a 500 (%s login: %s)', async (_, kind, method, message) => {
    const error = await failure(method.login(scripted(rejection(500, message))));
    expect([classifyLogin(error).kind, error.message]).toEqual([kind, expect.stringContaining(message)]);
  });

  it('treats an empty JWT as a failure that lasts until the credential changes', async () => {
    expect(classifyLogin(await failure(jwt({ jwt: () => '' }).login(scripted()))).kind).toBe('unchanged');
  });
});

it('a login response without a token throws PROTOCOL', async () => {
  await expect(cert().login(scripted({ body: { data: {} } }))).rejects.toMatchObject({ code: 'PROTOCOL' });
});

it('the cert method sends its role to a nested mount', async () => {
  const context = scripted(granted);
  await cert({ mount: 'team/cert', role: 'web' }).login(context);
  expect(context.sent).toMatchObject([{ path: '/v1/auth/team/cert/login', body: '{"name":"web"}' }]);
});

it.each([true, false])('tokenMethod returns renewable: %s from the token lookup', async renewable => {
  const context = scripted({ body: { data: { ttl: 60, renewable } } });
  expect(await tokenMethod('canary').login(context)).toMatchObject({ renewable });
});

it('loginClient lets a custom login method send typed requests', async () => {
  const { vault } = scripted({ body: { initialized: true } });
  expect(await vault.request('GET /sys/init')).toEqual({ initialized: true });
});

describe('firstOf', () => {
  const failing = (error: Error) => ({ name: 'failing', login: vi.fn(() => Promise.reject(error)) });

  it('does not retry an interactive method that the user declined, until login() is called', async () => {
    const person = { ...failing(new CredentialsError('declined', { remedy: 'none' })), loginMs: 1000 };
    const method = firstOf(person, failing(new ProviderUnavailable('TIMEOUT', 'no response')));
    expect(await failure(method.login(scripted()))).toMatchObject({ code: 'TIMEOUT', retryable: true });
    await failure(method.login(scripted()));
    expect(person.login).toHaveBeenCalledOnce();
    await failure(method.login({ ...scripted(), reason: 'asked' }));
    expect(person.login).toHaveBeenCalledTimes(2);
  });

  it('retries a non-interactive method on the next login after it has failed', async () => {
    const silent = failing(new CredentialsError('no credentials', { remedy: 'none' }));
    const method = firstOf(silent);
    await failure(method.login(scripted()));
    await failure(method.login(scripted()));
    expect(silent.login).toHaveBeenCalledTimes(2);
  });

  it.each(['none', 'ask-again'] as const)(
    'reports a credentials error as permanent only if it is permanent for every method (remedy: "%s")',
    async remedy => {
      const method = firstOf(
        failing(new CredentialsError('first', { remedy })),
        failing(new CredentialsError('second', { remedy: 'none' })),
      );
      await expect(method.login(scripted())).rejects.toMatchObject({ remedy });
    },
  );

  it('tries no further method after an abort', async () => {
    const next = failing(new Error('second'));
    const login = firstOf(failing(new Error('first')), next).login({
      ...scripted(),
      signal: AbortSignal.abort(),
    });
    await expect(login).rejects.toThrow('first');
    expect(next.login).not.toHaveBeenCalled();
  });
});

describe('wrappedSecretId', () => {
  const options = { wrappingToken: 'wrapping', role: 'app' };
  const lookup = { body: { data: { creation_path: 'auth/approle/role/app/secret-id' } } };
  const empty = { body: { data: {} } };

  it.each([
    ['creation_path', [empty]],
    ['secret_id', [lookup, empty]],
  ])('throws WRAP_TAMPERED if a wrapping token yields no %s, and never resends it', async (_, steps) => {
    const context = scripted(...steps);
    const source = wrappedSecretId(options);
    await expect(source.read(context)).rejects.toMatchObject({ code: 'WRAP_TAMPERED' });
    await expect(source.read(context)).rejects.toMatchObject({ code: 'WRAPPING_TOKEN_INVALID' });
    expect(context.sent).toHaveLength(steps.length);
  });

  it.each([
    ['another role', 'auth/approle/role/admin/secret-id'],
    ['another mount', 'auth/foreign/role/app/secret-id'],
    ['another endpoint of the role', 'auth/approle/role/app/role-id'],
  ])('does not unwrap a wrapping token of %s', async (_, creation_path) => {
    const context = scripted({ body: { data: { creation_path } } });
    await expect(wrappedSecretId(options).read(context)).rejects.toMatchObject({ code: 'WRAP_TAMPERED' });
    expect(context.sent).toHaveLength(1);
  });

  it('leaves the wrapping token unused if the login is aborted just after sys/wrapping/lookup', async () => {
    const controller = new AbortController();
    const context = scripted(lookup);
    const send: typeof context.vault.send = call =>
      context.vault.send(call).finally(() => controller.abort());
    const aborting = { ...context, vault: { ...context.vault, send }, signal: controller.signal };
    await expect(wrappedSecretId(options).read(aborting)).rejects.toMatchObject({ code: 'ABORTED' });
    await context.clock.settle();
    expect(context.sent).toHaveLength(1);
  });

  it('stops waiting for an unwrap that hangs when the login is aborted', async () => {
    const controller = new AbortController();
    const context = { ...scripted(lookup, () => new Promise<never>(() => {})), signal: controller.signal };
    const source = wrappedSecretId(options);
    const first = failure(Promise.resolve(source.read(context)));
    await context.clock.settle();
    const second = failure(Promise.resolve(source.read(context)));
    controller.abort();
    expect([(await first).code, (await second).code]).toEqual(['ABORTED', 'ABORTED']);
  });

  it('retries an unwrap that never reached the server', async () => {
    let isDown = true;
    const context = scripted(({ path }) => {
      if (path.endsWith('lookup')) return lookup;
      return isDown ? networkError('ECONNREFUSED', 'connect') : { body: { data: { secret_id: 'canary' } } };
    });
    const source = wrappedSecretId(options);
    const first = failure(Promise.resolve(source.read(context)));
    await context.clock.advance(60_000);
    expect((await first).code).toBe('NETWORK');
    isDown = false;
    const opened = await source.read(context);
    expect(await source.read(context)).toBe(opened);
    expect(reveal(opened)).toBe('canary');
  });

  it('retries the lookup and the unwrap after an unwrap failed during an election', async () => {
    const election = { status: 503, body: { errors: ['no active Vault instance found'] } };
    const context = scripted(lookup, election, lookup, { body: { data: { secret_id: 'canary' } } });
    const source = wrappedSecretId(options);
    await expect(source.read(context)).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE', unsent: false });
    expect(reveal(await source.read(context))).toBe('canary');
  });

  it('forwards accepted() and watch() to the source of the wrapping token', () => {
    const stop = vi.fn();
    const wrappingToken = {
      read: () => 'wrapping',
      accepted: vi.fn(),
      watch: vi.fn((_: () => void) => stop),
    };
    const source = wrappedSecretId({ ...options, wrappingToken });
    const changed = vi.fn();
    const unwatch = source.watch?.(changed);
    wrappingToken.watch.mock.calls[0]?.[0]();
    source.accepted?.();
    unwatch?.();
    for (const called of [changed, wrappingToken.accepted, stop]) expect(called).toHaveBeenCalledOnce();
  });

  it('warns of theft when the wrapping token was already used', async () => {
    const errors = ['wrapping token is not valid or does not exist'];
    const context = scripted({ status: 400, body: { errors } });
    await expect(wrappedSecretId(options).read(context)).rejects.toMatchObject({
      code: 'WRAPPING_TOKEN_INVALID',
      remedy: 'none',
      message: expect.stringContaining('somebody else may have the secret_id'),
    });
  });

  it('returns the same secret_id after a rejected login, until there is a new wrapping token', async () => {
    const context = scripted(lookup, { body: { data: { secret_id: 'canary' } } });
    const source = wrappedSecretId(options);
    const first = await source.read(context);
    expect(await source.read({ ...context, refused: true })).toBe(first);
    expect(context.sent).toHaveLength(2);
  });

  it('throws the error of the wrappingToken callback instead of returning a secret_id that was already rejected', async () => {
    const context = scripted(lookup, { body: { data: { secret_id: 'canary' } } });
    const tokens = ['wrapping'];
    const wrappingToken = () => tokens.pop() ?? Promise.reject(new Error('no delivery'));
    const source = wrappedSecretId({ ...options, wrappingToken });
    await source.read(context);
    await expect(source.read({ ...context, refused: true })).rejects.toThrow('no delivery');
  });
});

it('appRole cancels the delayed retry of a rejected secret_id from a function when the login is aborted', async () => {
  const controller = new AbortController();
  const context = { ...scripted(rejection(400, 'invalid role or secret ID')), signal: controller.signal };
  const login = failure(appRole({ roleId: 'role', secretId: () => 'canary' }).login(context));
  await context.clock.settle();
  controller.abort();
  expect(context.clock.timers).toBe(0);
  expect((await login).code).toBe('ABORTED');
});

it('login methods and openSession throw an error that names the invalid argument', async () => {
  expect(() => userpass('alice' as never)).toThrow('userpass takes { username, password');
  expect(() => userpass({ username: '', password: 'canary' })).toThrow(
    'username: must be a non-empty string',
  );
  expect(() => wrappedSecretId({ wrappingToken: 'wrapping', role: '' })).toThrow('role: must be');
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport: scriptedTransport() });
  await expect(openSession(vault, {} as never)).rejects.toThrow('must be a login method');
});

it.each([
  ['github', github({ token: 'canary' }), '/v1/auth/github/login', { token: 'canary' }],
  [
    'radius',
    radius({ username: 'alice', password: 'canary' }),
    '/v1/auth/radius/login/alice',
    { password: 'canary' },
  ],
])('%s logs in at its default mount', async (_, method, path, body) => {
  const context = scripted(granted);
  expect((await method.login(context)).client_token).toBe('token');
  expect(context.sent.map(sent => [sent.path, JSON.parse(String(sent.body))])).toEqual([[path, body]]);
});
