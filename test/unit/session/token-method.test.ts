import { expect, it } from 'vitest';
import { openSession, type SessionEvent, tokenMethod, VaultClient } from '../../../src/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { ScriptedServer } from './scripted-server.ts';

it.each([
  ['stops being ready if the token has an expire_time', '2026-01-01T00:00:00.4Z', false],
  ['stays ready if the token never expires', null, true],
])('a session whose token lookup reports ttl: 0 %s', async (_, expire_time, ready) => {
  const clock = new VirtualClock();
  const transport = scriptedTransport(
    { body: { data: { ttl: 0, expire_time, renewable: false } } },
    { status: 403, body: { errors: ['permission denied', 'invalid token'] } },
  );
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock });
  await using session = await openSession(vault, tokenMethod('token'));
  await clock.advance(5000);
  expect(session.health().ready).toBe(ready);
});

const denial = { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] };

/** Opens a session with a token of one hour, whose policy denies the matching requests. */
async function openDenied(denied: RegExp) {
  const server = new ScriptedServer(new VirtualClock());
  const vault = server.client();
  const { client_token } = await vault.auth
    .approle()
    .login({ role_id: server.roleId, secret_id: 'canary-secret-id-1' });
  server.fault = what => (denied.test(what) ? denial : undefined);
  const events: SessionEvent[] = [];
  const session = await openSession(vault, tokenMethod(client_token), {
    onEvent: event => events.push(event),
  });
  return { server, clock: server.clock, session, events };
}

it('a token whose lookup is denied is used with a warning, and loses no other use', async () => {
  const { server, session, events } = await openDenied(/lookup-self/);
  expect(server.count('POST auth/token/renew-self')).toBe(0);
  expect(session.health().state).toBe('fresh');
  expect(events).toMatchObject([{ warning: expect.stringContaining('expiry of this token is unknown') }]);
});

it('a denied renewal is retried, and saves the token once its policy is corrected', async () => {
  const { server, clock, session } = await openDenied(/renew-self/);
  await clock.advance(3_200_000);
  expect(session.health().state).toBe('degraded');
  expect(server.count('POST auth/token/renew-self')).toBe(2);
  server.fault = () => undefined;
  await clock.advance(7_200_000);
  expect(session.health().state).toBe('fresh');
});
