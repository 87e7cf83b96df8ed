import { describe, expect, it } from 'vitest';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';

const minute = 60_000;
const secretId = 'canary-secret-id-1';

function periodic(seconds: number) {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  server.role.period = seconds;
  const downBetween = (fromMinute: number, toMinute: number) => {
    const now = clock.monotonicMs() / minute;
    return now > fromMinute && now < toMinute ? ({ code: 'ECONNREFUSED' } as const) : undefined;
  };
  const events: string[] = [];
  return {
    clock,
    server,
    downBetween,
    events,
    onEvent: ({ type }: { type: string }) => void events.push(type),
  };
}

describe('a renewable token is renewed while logins fail', () => {
  it('when the token file changes to an unknown token', async () => {
    const { clock, server, events, onEvent } = periodic(3600);
    const first = await openSession(server.client(), appRole({ roleId: server.roleId, secretId }));
    await first.close({ revoke: false });
    let token = [...server.tokens.keys()][0] as string;
    let changed = (): void => {};
    const watch = (notify: () => void): (() => void) => {
      changed = notify;
      return () => {};
    };
    const session = await openSession(server.client(), tokenMethod({ read: () => token, watch }), {
      onEvent,
    });
    await clock.advance(10 * minute);
    token = 's.unknown';
    changed();
    await clock.advance(300 * minute);
    expect(events).not.toContain('token-expired');
    expect(server.count('POST auth/token/renew-self')).toBeGreaterThanOrEqual(6);
    expect(session.health()).toMatchObject({ ready: true, state: 'degraded' });
    await session.close();
  });

  it.each([
    ['rejected with 400', { status: 400, errors: ['invalid role or secret ID'] }],
    ['denied with 403', { status: 403, errors: ['permission denied'] }],
    ['failing with 500', { status: 500, errors: ['internal error'] }],
  ])('after a long outage, when logins are %s', async (_, response) => {
    const { clock, server, downBetween, events, onEvent } = periodic(3600);
    const method = appRole({ roleId: server.roleId, secretId: () => secretId });
    const session = await openSession(server.client(), method, { identity: 'x', onEvent });
    // The outage covers the renewal at two thirds of the TTL, and its last retry.
    server.fault = what => (what.includes('approle/login') ? response : downBetween(35, 51.6));
    await clock.advance(200 * minute);
    expect(events).not.toContain('token-expired');
    expect(events.filter(type => type === 'renewed').length).toBeGreaterThanOrEqual(4);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('when a renewal failed once and the secret_id was then replaced by a wrong one', async () => {
    const { clock, server, events, onEvent } = periodic(3600);
    let current = secretId;
    let changed = (): void => {};
    const source = {
      read: () => current,
      watch: (notify: () => void) => {
        changed = notify;
        return () => {};
      },
    };
    const method = appRole({ roleId: server.roleId, secretId: source });
    const session = await openSession(server.client(), method, { identity: 'x', onEvent });
    server.fault = what =>
      what.includes('renew-self') ? { status: 503, errors: ['Vault is sealed'] } : undefined;
    while (!events.includes('renewal-failed')) await clock.advance(minute);
    server.fault = () => undefined;
    current = 'canary-secret-id-wrong';
    changed();
    await clock.advance(300 * minute);
    expect(events).not.toContain('token-expired');
    expect(session.health()).toMatchObject({ ready: true, state: 'degraded' });
    current = secretId;
    changed();
    await clock.advance(minute);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('until the server rejects a renewal, after which the session only retries the login', async () => {
    const { clock, server, downBetween } = periodic(3600);
    const method = appRole({ roleId: server.roleId, secretId: () => secretId });
    const session = await openSession(server.client(), method, { identity: 'x' });
    server.fault = what => {
      if (what.includes('approle/login')) return { status: 500, errors: ['internal error'] };
      const now = clock.monotonicMs() / minute;
      return what.includes('renew-self') && now > 51
        ? { status: 400, errors: ['lease is not renewable'] }
        : downBetween(35, 51);
    };
    await clock.advance(59 * minute);
    const renewals = server.count('POST auth/token/renew-self');
    await clock.advance(5 * minute);
    expect(server.count('POST auth/token/renew-self')).toBe(renewals);
    server.fault = () => undefined;
    await clock.advance(minute);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });
});

it("a request sent by a session's event listener throws SESSION_CLOSED if an earlier listener closed the session", async () => {
  const { clock, server } = periodic(3600);
  const session = await openSession(server.client(), appRole({ roleId: server.roleId, secretId }));
  const read = () =>
    session.vault
      .kv('secret')
      .read('app')
      .then(
        () => 'done',
        (error: { code: string }) => error.code,
      );
  let late: Promise<string> | undefined;
  session.onEvent(({ type }) => {
    if (type === 'token-lost') void session.close();
  });
  session.onEvent(({ type }) => {
    if (type === 'token-lost') late = read();
  });
  server.killTokens();
  const first = read();
  await clock.advance(minute);
  expect([await first, await late]).toEqual(['SESSION_CLOSED', 'SESSION_CLOSED']);
});
