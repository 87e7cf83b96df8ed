import { expect, it } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { cert, firstOf, jwt } from '../../../src/session/methods/index.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from './scripted-server.ts';

async function open() {
  const server = new ScriptedServer(new VirtualClock());
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  return { server, session: await openSession(server.client({ namespace: 'team' }), method) };
}

it('appRole logs in with the spread result of createSecretId, and still rejects a misspelt option', async () => {
  const vault = new VaultClient(createFakeVault().clientOptions);
  await vault.sys.auth.enable('approle', { type: 'approle' });
  const roles = vault.auth.approle();
  await roles.writeRole('app', { token_policies: ['app'] });
  const [roleId, created] = [await roles.readRoleId('app'), await roles.createSecretId('app')];
  await using session = await openSession(vault, appRole({ ...created, roleId }));
  expect((await session.vault.auth.token.lookupSelf()).policies).toContain('app');
  expect(() => appRole({ ...created, roleId, mout: 'other' } as never)).toThrow('did you mean "mount"?');
});

it('close rejects text as "revoke", and revokes nothing', async () => {
  const { server, session } = await open();
  expect(await failure(session.close({ revoke: 'false' as never }))).toMatchObject({ where: 'revoke' });
  await session.close({ revoke: false });
  expect(server.revoked).toEqual([]);
});

it('a wrong positional argument names the right form', async () => {
  await using session = (await open()).session;
  expect(() => session.onEvent('login' as never)).toThrow('onEvent(event =>');
  expect(() => firstOf([cert()] as never)).toThrow('firstOf(first, second)');
  expect(() => appRole('role-id' as never)).toThrow('{ roleId, secretId');
  expect(await failure(session.close({ Revoke: false } as never))).toMatchObject({ where: 'Revoke' });
  expect(session.signal.aborted).toBe(false);
});

it("a session emits the server's warnings of a login, but not those of a revocation", async () => {
  const warnings = captureWarnings();
  const auth = { client_token: 'token', lease_duration: 60, renewable: true };
  const fetch = async (url: unknown) =>
    Response.json({ auth, warnings: [`about ${String(url).split('/').pop()}`] });
  const session = await openSession(
    new VaultClient({ address: 'http://127.0.0.1:8200', fetch }),
    jwt({ jwt: 'a.b.c' }),
  );
  await session.close();
  expect(warnings).toEqual(['jwt login: the server warns: about login']);
});
