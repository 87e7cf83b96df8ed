import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MfaRequiredError, openSession, type VaultClient } from '../../../src/index.ts';
import { passwordFile } from '../../../src/node/logins/credential-file.ts';
import type { AuthMethod, LoginContext } from '../../../src/session/methods/auth-method.ts';
import type { Fake } from '../../../src/testing/index.ts';
import { unique } from '../../contract/shared.ts';
import { failure } from '../failure.ts';
import { type LoginType, loginCases } from './login-cases.ts';
import { temporaryFile } from './temporary-file.ts';
import { totp } from './totp.ts';

export interface LoginServer {
  readonly vault: VaultClient;
  readonly root: VaultClient;
  readonly fake?: Fake;
}

/** Enables an auth method at a new path, and writes these bodies below it. */
export async function mountLogin(
  root: VaultClient,
  type: string,
  writes: Readonly<Record<string, Readonly<Record<string, unknown>>>>,
): Promise<string> {
  const mount = unique(type);
  await root.sys.auth.enable(mount, { type });
  for (const [path, body] of Object.entries(writes)) await root.write(`auth/${mount}/${path}`, body);
  return mount;
}

/** Returns the context that a session passes to an auth method, for a single login without a session. */
export function loginContext(vault: VaultClient): LoginContext {
  return { vault, clock: vault.clock, signal: new AbortController().signal, reason: 'open', skipped() {} };
}

/** Enforces MFA on a mount, and checks that the method then logs in only with a second factor. */
export async function expectSecondFactor(
  { vault, root }: LoginServer,
  mount: string,
  method: AuthMethod,
): Promise<void> {
  const { entity_id } = await method.login(loginContext(vault));
  const post = async (path: string, body: object): Promise<Record<string, string>> => {
    const reply = await root.send({ route: `POST /identity/mfa/${path}`, body });
    return (reply.body as { data: Record<string, string> } | undefined)?.data ?? {};
  };
  const { method_id = '' } = await post('method/totp', { issuer: 'test' });
  const { url = '' } = await post('method/totp/admin-generate', { method_id, entity_id });
  const accessor = (await root.sys.auth.list())[`${mount}/`]?.accessor;
  await post(`login-enforcement/${mount}`, {
    mfa_method_ids: [method_id],
    auth_method_accessors: [accessor],
  });
  expect(await failure(openSession(vault, method))).toBeInstanceOf(MfaRequiredError);
  const mfa = () => ({ [method_id]: totp(new URL(url).searchParams.get('secret') ?? '', Date.now()) });
  await using session = await openSession(vault, method, { mfa });
  expect(await session.vault.auth.token.lookupSelf()).toMatchObject({ entity_id });
}

/** Defines the tests that all password and token logins share, for the fake, built-in methods and plugins. */
export function describeLogin(type: LoginType, server: () => LoginServer): void {
  const { method, setUp, name, metadata, rejectionCode } = loginCases[type];

  async function mounted() {
    const { root, fake } = server();
    const { standIn, writes, right, wrong } = await setUp();
    onTestFinished(async () => await standIn?.[Symbol.asyncDispose]());
    const mount = await mountLogin(root, type, writes);
    if (standIn && type !== 'kubernetes')
      fake?.setDirectory(mount, { ada: { password: right, groups: ['ops'] } });
    return { ...server(), mount, right, wrong };
  }

  describe(`a login with ${type}`, () => {
    it('returns a renewable token, and supports MFA', async () => {
      const { vault, mount, right } = await mounted();
      await using session = await openSession(vault, method(mount, right));
      const { token } = session.vault.auth;
      const info = await token.lookupSelf();
      expect(info).toMatchObject({ policies: ['app', 'default'], display_name: `${mount}-${name}` });
      expect(info.meta).toEqual(metadata);
      expect(await token.renewSelf({ increment: '1h' })).toMatchObject({ lease_duration: 3600 });
      await expectSecondFactor(server(), mount, method(mount, right));
    });

    it('fails at once with wrong credentials, does not reveal them, and causes no lockout', async () => {
      const { vault, mount, right, wrong } = await mounted();
      const mistaken = method(mount, () => wrong);
      const error = await failure(openSession(vault, mistaken));
      expect(error.code, error.message).toBe(rejectionCode);
      expect(error.message).not.toMatch(/five rejected|still trying|no auth method/);
      expect(inspect(error, { depth: 9 })).not.toContain(wrong);
      for (let times = 0; times < 6; times++) {
        const again = await failure(mistaken.login(loginContext(vault)));
        expect(again.name === 'CredentialsError').toBe(rejectionCode === 'CREDENTIALS_REJECTED');
      }
      expect(await method(mount, right).login(loginContext(vault))).toMatchObject({ metadata });
    });

    it('rereads its credential file, and logs in automatically once the file is correct again', async () => {
      const { vault, root, mount, right, wrong } = await mounted();
      const file = temporaryFile(`\uFEFF${right}\r\n`);
      await using session = await openSession(vault, method(mount, passwordFile(file, { pollMs: 10 })));
      const { accessor } = await session.vault.auth.token.lookupSelf();
      writeFileSync(file, wrong);
      await root.write('auth/token/revoke-accessor', { accessor });
      await failure(session.vault.auth.token.lookupSelf());
      expect(session.health().ready).toBe(false);
      writeFileSync(file, right);
      await expect.poll(() => session.health().ready, { timeout: 14_000 }).toBe(true);
    });

    it('reports that no auth method is mounted at its path', async () => {
      const error = await failure(openSession(server().vault, method('nowhere', 'anything')));
      expect(error.message).toContain('there is no auth method at this mount');
    });
  });
}
