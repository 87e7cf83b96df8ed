import { expect, it } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { cert, firstOf, jwt } from '../../../src/session/methods/index.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from './scripted-server.ts';

async function open(options?: object) {
  const server = new ScriptedServer(new VirtualClock());
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  return { server, session: await openSession(server.client({ namespace: 'team' }), method, options) };
}

const created = { secret_id: 'b', secret_id_accessor: 'c', secret_id_ttl: 0, secret_id_num_uses: 0 };

it.each<[string, () => unknown, string?]>([
  ['mount_point', () => appRole({ roleId: 'a', mount_point: 'b' } as never), 'did you mean "mount"?'],
  ['role_name', () => jwt({ jwt: 'a', role_name: 'b' } as never), 'did you mean "role"?'],
  ['the name of a cert role', () => cert({ name: 'web' } as never), '"role"'],
  ['a secret_id as the server returned it', () => appRole({ roleId: 'a', ...created })],
])('a login method reports only the options that it loses: %s', (_, create, advice = undefined) => {
  const warnings = captureWarnings();
  create();
  expect(warnings).toEqual(advice ? [expect.stringContaining(advice)] : []);
});

it.each<[object, string?]>([
  [{ backoff: { max: 1000 } }, '"backoff.maxMs"'],
  [{ deniedBackoff: { baseMs: 1000 } }, 'minMs, maxMs'],
  [{ namespace: 'other' }, 'withNamespace'],
  [{ namespace: 'team', token: `hvs.${'a'.repeat(24)}` }],
])('openSession reports only the options that it loses: %j', async (options, advice = undefined) => {
  const warnings = captureWarnings();
  await (await open(options)).session.close();
  expect(warnings).toEqual(advice ? [expect.stringContaining(advice)] : []);
});

it.each([
  ['false', 0],
  ['true', 1],
])('close reads the text "%s" in "revoke" as what it says', async (text, revoked) => {
  const { server, session } = await open();
  await session.close({ revoke: text as never });
  expect(server.revoked).toHaveLength(revoked);
});

it('a wrong positional argument names the right form', async () => {
  await using session = (await open()).session;
  expect(() => session.onEvent('login' as never)).toThrow('onEvent(event =>');
  expect(() => firstOf([cert()] as never)).toThrow('firstOf(first, second)');
  expect(() => appRole('role-id' as never)).toThrow('{ roleId, secretId }');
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
