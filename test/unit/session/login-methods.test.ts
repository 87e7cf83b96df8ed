import { describe, expect, it, onTestFinished } from 'vitest';
import { openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import {
  appRoleFromEnv,
  aws,
  clientCertificateFiles,
  envCredential,
  gcp,
  oidc,
} from '../../../src/node/logins/index.ts';
import { firstOf, jwt, kubernetes, ldap, userpass } from '../../../src/session/methods/index.ts';
import { freePort } from '../../servers/free-port.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { loginContext, mountLogin } from '../../support/logins/describe-login.ts';
import { type StandInResponse, startHttpStandIn } from '../../support/logins/http-stand-in.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

async function serverResponding(response: StandInResponse) {
  const server = await startHttpStandIn(() => response);
  onTestFinished(async () => await server[Symbol.asyncDispose]());
  const clock = new VirtualClock();
  return { ...server, clock, vault: new VaultClient({ address: server.address, clock }) };
}

it.each<[string, () => unknown]>([
  ['options: must be an object, but is undefined; jwt takes', () => jwt(undefined as never)],
  ['jwt: contains white space', () => jwt({ jwt: 'a.b.c\n' })],
  ['jwt: is missing; in a pod, pass serviceAccountToken()', () => kubernetes({ role: 'app' } as never)],
  ['username: must be a non-empty string', () => ldap({ username: '', password: 'x' })],
  ['password: must be a non-empty string', () => ldap({ username: 'ada', password: '' })],
  ['name: must be the name of an environment variable', () => envCredential('a.b.c', {})],
  ['are both set', () => appRoleFromEnv({ VAULT_ROLE_ID: 'a', VAULT_ROLE_ID_FILE: 'b' })],
  ['port: must be a whole number', () => oidc({ port: 70_000 })],
  ['region: must be a name', () => aws({ region: 'Ireland', environment: {} })],
  ['metadataAddress: must be an address', () => gcp({ role: 'app', metadataAddress: '', environment: {} })],
  ['certFile: ', () => clientCertificateFiles({ certFile: temporaryFile('x'), keyFile: temporaryFile('x') })],
])('creating a login method with invalid options throws an error that contains "%s"', (message, create) => {
  expect(create).toThrow(message);
});

it.each([
  ['ldap operation failed: failed to connect', 2],
  ['ldap operation failed: failed to bind as user', 1],
])('ldap resends a password after an outage, not after a denial ("%s": %d sent)', async (message, times) => {
  const { vault, requests } = await serverResponding([400, { errors: [message] }]);
  const method = ldap({ username: 'ada', password: 'user' });
  await failure(method.login(loginContext(vault)));
  await failure(method.login(loginContext(vault)));
  expect(requests).toHaveLength(times);
  await failure(method.login({ ...loginContext(vault), reason: 'asked' }));
  expect(requests).toHaveLength(times + 1);
});

describe('login methods on the fake server', () => {
  const fake = createFakeVault({ flavor: 'vault-1.21' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const root = vault.withToken(fake.keys.root);

  it('firstOf skips methods whose environment variables are not set', async () => {
    const mount = await mountLogin(root, 'userpass', { 'users/ada': { password: 'a b' } });
    const last = userpass({
      mount: `${mount}/`,
      username: 'ada',
      password: envCredential('P', { P: 'a b\n' }),
    });
    await using session = await openSession(
      vault,
      firstOf(appRoleFromEnv({}), jwt({ jwt: envCredential('JWT', {}) }), last),
    );
    expect((await session.vault.auth.token.lookupSelf()).meta).toEqual({ username: 'ada' });
  });

  it('ldap logs in only once fake.setDirectory() defines users, and renewal fails after their groups change', async () => {
    const mount = await mountLogin(root, 'ldap', {
      config: { userdn: 'ou=people' },
      'groups/ops': { policies: 'app' },
    });
    const method = ldap({ mount, username: 'ada@example.com', password: 'hers' });
    expect((await failure(method.login(loginContext(vault)))).message).toContain('setDirectory');
    expect(() => fake.setDirectory('token', {})).toThrow('must be where ldap');
    fake.setDirectory(mount, { 'ada@example.com': { password: 'hers', groups: ['Ops'] } });
    await using session = await openSession(vault, method);
    fake.setDirectory(mount, { 'ada@example.com': { password: 'hers' } });
    expect((await failure(session.vault.auth.token.renewSelf())).message).toContain('policies have changed');
  });
});

describe('oidc', () => {
  const link: StandInResponse = [200, { data: { auth_url: 'https://provider.example/?state=s&nonce=n' } }];

  it('waits 120 s for the user, then times out and frees its port', async () => {
    const { vault, clock } = await serverResponding(link);
    const links: string[] = [];
    const method = oidc({ port: await freePort(), onLink: link => links.push(link) });
    const opening = failure(openSession(vault, firstOf(method)));
    await expect.poll(() => links, { timeout: 10_000 }).toHaveLength(1);
    expect((await failure(method.login(loginContext(vault)))).message).toContain(
      '(EADDRINUSE); end the other login',
    );
    await clock.advance(120_000);
    expect((await opening).message).toContain('nobody completed the login within 120000 ms');

    const stop = new AbortController();
    const second = failure(method.login({ ...loginContext(vault), signal: stop.signal }));
    await expect.poll(() => links, { timeout: 10_000 }).toHaveLength(2);
    stop.abort();
    expect((await second).code).toBe('ABORTED');
  });

  it('is not restarted by firstOf after a failure, until login() is called', async () => {
    const { vault, requests } = await serverResponding(link);
    const method = firstOf(
      tokenMethod(envCredential('TOKEN', {})),
      oidc({ port: 0, onLink: () => Promise.reject(new Error()) }),
    );
    for (const reason of ['open', 'expired', 'asked'] as const) {
      expect((await failure(method.login({ ...loginContext(vault), reason }))).message).toContain(
        '"onLink" failed',
      );
    }
    expect(requests).toHaveLength(2);
  });

  it('rejects an auth_url that is not a web link', async () => {
    const { vault } = await serverResponding([200, { data: { auth_url: 'file:///x?state=s&nonce=n' } }]);
    expect((await failure(oidc({ port: 0 }).login(loginContext(vault)))).message).toContain('no web link');
  });
});

it.each(['vault-1.21', 'openbao-2.7'] as const)(
  'on %s, a login with an invalid userpass username counts as a denial, not as an outage',
  async flavor => {
    const fake = createFakeVault({ flavor });
    const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    await vault.sys.auth.enable('userpass', { type: 'userpass' });
    const login = userpass({ username: 'ada@example.com', password: 'right' });
    await expect(openSession(vault, login)).rejects.toThrow('the server denies logins');
  },
);
