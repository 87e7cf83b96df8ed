// @module-tag heavy

import { describe, expect, it, onTestFinished } from 'vitest';
import { type AuthMethod, openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { firstOf, kubernetes, ldap, okta, radius, userpass } from '../../../src/session/methods/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type ScriptedResponse, scriptedTransport } from '../http/scripted-transport.ts';

const minute = 60_000;
const ada = { username: 'ada', password: 'canary' };
const pod = () => kubernetes({ role: 'app', jwt: 'canary' });

// The messages are those of Vault 2.0.1, and of OpenBao 2.6.2 and 2.7.2.
const error = (status: number, text: string) => ({ status, body: { errors: [text] } });
const listed = (status: number, text: string) => error(status, `1 error occurred:\n\t* ${text}\n\n`);
const both = (text: string) => ({ renewal: error(400, text), login: error(400, text) });
const noReview = {
  renewal: listed(
    403,
    'failed to renew entry: failed to validate token and secret still exist: permission denied',
  ),
  login: error(403, 'permission denied'),
};
const noDirectory = both('error connecting to host: LDAP Result Code 200 "Network Error"');
const noBind = {
  renewal: listed(400, 'failed to renew entry: invalid credentials'),
  login: error(400, 'ldap operation failed: failed to bind as user'),
};

/** Opens a session whose first renewal is due after two thirds of the TTL. `failed` has times in minutes. */
async function opened(method: AuthMethod, ttl = 900) {
  const clock = new VirtualClock();
  const server: { errors: { renewal?: ScriptedResponse; login?: ScriptedResponse } } = { errors: {} };
  const failed = { renewal: [] as number[], login: [] as number[] };
  const transport = scriptedTransport(({ method, path }) => {
    const kind = path.endsWith('renew-self') ? 'renewal' : 'login';
    const response = method === 'POST' && /renew-self|login/.test(path) && server.errors[kind];
    if (response) failed[kind].push(Math.floor(clock.monotonicMs() / minute));
    const lease = { lease_id: `lease-${clock.monotonicMs()}`, lease_duration: ttl, renewable: true };
    const auth = { client_token: `token-${clock.monotonicMs()}`, ...lease };
    return response || { body: { auth, ...lease, data: { ttl, renewable: true } } };
  });
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock, random: () => 0.5 });
  const session = await openSession(vault, method);
  onTestFinished(() => session.close());
  const events: string[] = [];
  session.onEvent(({ type }) => events.push(type));
  return { clock, server, failed, session, events };
}

describe('a session whose identity provider is down', () => {
  it.each([
    ['kubernetes', pod(), noReview],
    ['ldap', ldap(ada), noDirectory],
    ['radius', radius(ada), both('read udp: connection refused')],
    ['okta', okta(ada), both('Okta auth failed: HTTP Status Code: 503')],
    ["an agent's token", tokenMethod('canary'), noDirectory],
    ['ldap, as a wrong password', ldap(ada), noBind],
    ['radius, as a wrong password', radius(ada), both('access denied by the authentication server')],
    ["an agent's token, as a wrong password", tokenMethod('canary'), noBind],
  ])('retries with backoff, and keeps a token that has 3 s left (%s)', async (_, method, errors) => {
    const { clock, server, failed, events } = await opened(method);
    server.errors = errors;
    await clock.advance(15 * minute - 3000);
    server.errors = {};
    await clock.advance(minute);
    expect(events.filter(type => !type.endsWith('-failed'))).toEqual(['renewed']);
    expect(failed.renewal.length).toBeLessThan(40);
  });

  it('keeps a short token through several outages, although logins are still delayed', async () => {
    const { clock, server, events } = await opened(pod(), 30);
    for (let outage = 0; outage < 6; outage++) {
      server.errors = noReview;
      await clock.advance(23_000);
      server.errors = { login: noReview.login };
      await clock.advanceUntil(() => events.at(-1) === 'renewed', 7000);
    }
    expect(events).not.toContain('token-expired');
  });
});

it.each([
  ['a policy denies it', 10, listed(403, 'permission denied')],
  ['the password is wrong', 2, noBind.renewal],
  ['the token is not renewable', 1, error(400, 'lease is not renewable')],
  ['a person denied its push', 1, error(400, 'multi-factor authentication denied')],
])('if %s, a renewal between denied logins gets %i attempts', async (_, count, renewal) => {
  const { clock, server, failed } = await opened(ldap(ada));
  server.errors = { renewal, login: error(403, 'permission denied') };
  await clock.advance(15 * minute);
  expect(failed.renewal).toHaveLength(count);
});

it('a renewal that the auth method rejects causes one login', async () => {
  const { clock, server, events } = await opened(pod());
  server.errors = { renewal: noReview.renewal };
  await clock.advance(15 * minute);
  expect(events).toEqual(['renewal-failed', 'login', 'token-revoked']);
});

describe('a rejected password', () => {
  it.each([
    ['ldap', ldap(ada), noBind],
    ['a function', ldap({ ...ada, password: () => 'canary' }), noBind],
    ['firstOf', firstOf(ldap(ada)), noBind],
    ['radius', radius(ada), both('access denied by the authentication server')],
  ])('that has worked is resent with backoff, and leases recover (%s)', async (_, method, errors) => {
    const { clock, server, failed, session } = await opened(method);
    const lease = await new LeaseSet(session).issue('database/creds/app');
    server.errors = errors;
    await clock.advance(45 * minute);
    expect([failed.renewal.length, failed.login.slice(1)]).toEqual([2, [26]]);
    await expect(session.currentToken()).rejects.toThrow(/directory is down; it is sent again in 14 min$/);
    expect(lease.usable).toBe(false);
    server.errors = {};
    await clock.advance(15 * minute);
    expect([session.health().state, lease.usable]).toEqual(['fresh', true]);
  });

  const gapsOf = (times: number[]) => times.slice(1).map((time, index) => time - times[index]!);

  it('is resent at most 64 minutes apart, and after 16 again in the next outage', async () => {
    const { clock, server, failed, session } = await opened(ldap(ada), 930);
    server.errors = noBind;
    await clock.advance(200 * minute);
    expect(gapsOf(failed.login.splice(0))).toEqual([16, 32, 64, 64]);
    server.errors = {};
    await session.login();
    server.errors = noBind;
    await clock.advance(30 * minute);
    expect(gapsOf(failed.login)).toEqual([16]);
  });

  it('is not resent while renewals can probe the directory', async () => {
    const { clock, server, failed } = await opened(ldap(ada), 3 * 3600 + 30);
    server.errors = noBind;
    await clock.advance(190 * minute);
    expect(failed).toEqual({ renewal: [120, 136, 168, 180], login: [120, 180] });
  });

  it('starts its backoff anew once a renewal has succeeded', async () => {
    const { clock, server, failed, events } = await opened(ldap(ada), 930);
    server.errors = noBind;
    await clock.advance(11 * minute);
    server.errors = {};
    await clock.advanceUntil(() => events.includes('renewed'), 5 * minute, 10_000);
    server.errors = noBind;
    await clock.advance(30 * minute);
    expect(failed.login).toEqual([10, 25, 41]);
  });

  it.each([ldap(ada), firstOf(ldap(ada))])(
    'has the time of its next login in nextAt ($name)',
    async method => {
      const { clock, server, failed, session } = await opened(method, 930);
      const startMs = clock.nowMs();
      const announced = new Set<number>();
      session.onEvent(event => {
        if (event.type === 'login-failed')
          announced.add(Math.floor((Number(event.nextAt) - startMs) / minute));
      });
      server.errors = noBind;
      await clock.advance(60 * minute);
      expect([failed.login, [...announced]]).toEqual([
        [10, 26, 58],
        [26, 58, 122],
      ]);
      expect(Object(session.health()).nextAt - startMs).toBeGreaterThan(122 * minute);
    },
  );

  const passwords = ['canary'];
  it.each([
    ['it has never worked', ldap({ ...ada, password: () => passwords.pop() ?? 'mistyped' }), noBind],
    ['userpass rejects it', userpass(ada), both('invalid username or password')],
    ['Okta rejects it', okta(ada), both('OKTA Error Code: E0000004')],
  ])('is sent once if %s, and once more for login()', async (_, method, errors) => {
    const { clock, server, failed, session } = await opened(method);
    server.errors = errors;
    await clock.advance(45 * minute);
    expect(failed.login).toHaveLength(1);
    expect(session.health()).toMatchObject({ state: 'expired', nextAt: undefined });
    await failure(session.login());
    await clock.advance(minute);
    expect(failed.login).toHaveLength(2);
  });
});
