import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import { reveal } from '../../../src/core/secret.ts';
import { sleep } from '../../../src/core/wait.ts';
import { ApprovalPendingError } from '../../../src/http/errors/approval-pending.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import type { AuthMethod, GrantedToken } from '../../../src/session/methods/auth-method.ts';
import { firstOf } from '../../../src/session/methods/index.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import type { Session } from '../../../src/session/session.ts';
import type { SessionEvent } from '../../../src/session/session-event.ts';
import type { SessionOptions } from '../../../src/session/session-options.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, scriptedTransport } from '../http/scripted-transport.ts';
import { ScriptedServer } from './scripted-server.ts';

const hour = 3_600_000;
const day = 24 * hour;

let clock: VirtualClock;
let server: ScriptedServer;
let events: SessionEvent[];
const unhandled: unknown[] = [];
const onUnhandled = (reason: unknown): void => {
  unhandled.push(reason);
};

beforeEach(() => {
  clock = new VirtualClock();
  server = new ScriptedServer(clock);
  events = [];
  unhandled.length = 0;
  process.on('unhandledRejection', onUnhandled);
});

afterEach(async () => {
  await clock.settle();
  process.off('unhandledRejection', onUnhandled);
  expect(unhandled).toEqual([]);
});

function open(options: SessionOptions = {}, method: AuthMethod = role()): Promise<Session<VaultClient>> {
  return openSession(server.client(), method, { onEvent: event => events.push(event), ...options });
}

function role(secretId: Parameters<typeof appRole>[0]['secretId'] = 'canary-secret-id-1'): AuthMethod {
  return appRole({ roleId: server.roleId, secretId });
}

function read(session: Session<VaultClient>, path = 'app'): Promise<unknown> {
  return session.vault.kv('secret').read(path);
}

function types(): string[] {
  return events.map(({ type }) => type);
}

/** Advances the clock by `ms`, and returns 'pending', 'done' or the error of the promise. */
async function outcome(promise: Promise<unknown>, ms = 0): Promise<unknown> {
  let result: unknown = 'pending';
  promise.then(
    () => {
      result = 'done';
    },
    error => {
      result = error;
    },
  );
  await clock.advance(ms);
  return result;
}

describe('a session', () => {
  it('logs in once and reads with the token', async () => {
    const session = await open();
    expect(await read(session)).toMatchObject({ data: { password: 'first' } });
    expect(session.health()).toMatchObject({ state: 'fresh', ready: true });
    expect(session.expiresAt).toEqual(new Date(clock.nowMs() + hour));
    expect(session.identity).toBe('entity-1');
    expect(types()).toEqual(['login']);
    await session.close();
  });

  it('serves hourly reads for half a year without a failure, across token renewals and new logins', {
    tags: 'heavy',
  }, async () => {
    const session = await open();
    for (let hours = 0; hours < 180 * 24; hours++) {
      await clock.advance(hour);
      await read(session);
    }
    const logins = server.count('POST auth/approle/login');
    // The maximum TTL is four hours, and one login precedes each expiry.
    expect(logins).toBeGreaterThanOrEqual(180 * 6);
    expect(logins).toBeLessThanOrEqual((180 * 24) / 3);
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    expect(server.alive().length).toBe(1);
    expect(server.revoked.length).toBe(logins - 1);
    await session.close();
  });

  it('renews a periodic token for a year and logs in once', { tags: 'heavy' }, async () => {
    server.role.period = 86_400;
    const session = await open();
    for (let days = 0; days < 365; days++) {
      await clock.advance(day);
      await read(session);
    }
    expect(server.count('POST auth/approle/login')).toBe(1);
    expect(server.count('POST auth/token/renew-self')).toBeGreaterThan(365);
    await session.close();
  });

  it('has at most one timer while no request is running, and none after close()', async () => {
    const session = await open();
    await read(session);
    expect(clock.timers).toBe(1);
    await clock.advance(10 * hour);
    expect(clock.timers).toBe(1);
    await session.close();
    expect(clock.timers).toBe(0);
  });

  it('sends its increment option with each token renewal', async () => {
    const session = await open({ increment: '30m' });
    await clock.advance(0.75 * hour);
    const renewed = events.find(event => event.type === 'renewed');
    expect(Number(renewed?.expiresAt) - Number(renewed?.at)).toBe(hour / 2);
    await session.close();
  });

  it('replaces batch tokens before they expire, and never renews, looks up or revokes them', async () => {
    Object.assign(server.role, { type: 'batch', renewable: false });
    const session = await open();
    for (let hours = 0; hours < 100; hours++) {
      await clock.advance(hour / 2);
      await read(session);
    }
    await session.close();
    const routes = new Set(server.log.map(({ what }) => what));
    expect(routes).toEqual(new Set(['POST auth/approle/login', 'GET secret/data/app']));
  });

  it('logs in again without lookup-self when its batch token is revoked, but not when a policy denies a path', async () => {
    Object.assign(server.role, { type: 'batch', renewable: false });
    const session = await open();
    await expect(read(session, 'denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    server.killTokens();
    await read(session);
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(server.count('GET auth/token/lookup-self')).toBe(0);
    await session.close();
  });

  it('keeps its batch token after a 403 that is about a denied path or about another token', async () => {
    Object.assign(server.role, { type: 'batch', renewable: false });
    const session = await open();
    // The denial starts with `1 error occurred`. The value that was sent is a word of it, so it is redacted.
    const writing = session.vault.kv('secret').write('denied', { level: 'error' });
    await expect(writing).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    server.fault = what =>
      what.endsWith('token/lookup') ? { status: 403, errors: ['bad token'] } : undefined;
    const lookup = session.vault.auth.token.lookup('s.of-a-visitor');
    await expect(lookup).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it('logs in again before a limited-use token runs out of uses, so that no request gets a 403', async () => {
    server.role.uses = 10;
    const session = await open();
    for (let reads = 0; reads < 100; reads++) await read(session);
    const calls = await Promise.all(Array.from({ length: 100 }, () => read(session)));
    expect(calls.length).toBe(100);
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    expect(server.count('POST auth/token/renew-self')).toBe(0);
    expect(server.count('POST auth/approle/login')).toBeLessThanOrEqual(30);
    await session.close();
  });

  it('reads repeatedly without a 403 when its role issues single-use tokens', async () => {
    server.role.uses = 1;
    const session = await open();
    for (let reads = 0; reads < 5; reads++) await read(session);
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    await session.close();
  });

  it('does not renew a token that never expires, and warns about it', async () => {
    Object.assign(server.role, { ttl: 0, maxTtl: 0, renewable: false });
    const session = await open();
    await clock.advance(1000 * day);
    await read(session);
    expect(session.expiresAt).toBeUndefined();
    expect(events).toMatchObject([{ type: 'login', warning: 'this token never expires' }]);
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it('adds a warning to its login event only if the token has the root policy', async () => {
    const policies = [['root'], ['app']];
    const login = async () => ({
      client_token: `s.${policies.length}`,
      lease_duration: 60,
      renewable: true,
      policies: policies.shift() ?? [],
    });
    const session = await open({}, { name: 'custom', login });
    await session.login();
    expect(events).toMatchObject([
      { type: 'login', renewable: true, warning: expect.stringContaining('root token') },
      { type: 'login', warning: undefined },
    ]);
    await session.close();
  });

  it('reports ready: true while a renewal is in flight, and "degraded" once the renewal times out', async () => {
    const session = await open({ operationMs: 2000 });
    server.fault = () => 'hang';
    await clock.advance((2 / 3) * hour + 1);
    expect(session.health()).toMatchObject({ state: 'renewing', ready: true });
    await clock.advance(2000);
    expect(session.health()).toMatchObject({
      state: 'degraded',
      reason: {
        code: 'TIMEOUT',
        message:
          'session: the renewal did not finish within 2000 ms: http://127.0.0.1:8200 has not responded',
      },
    });
    server.fault = () => undefined;
    await session.close();
  });

  it("computes expiresAt from the token's TTL, so that a server clock that is hours off has no effect", async () => {
    const fake = createFakeVault({ now: () => clock.nowMs() - 7 * hour, seed: 7 });
    const vault = server.client({ transport: fake.transport });
    const { client_token } = await vault.withToken(fake.keys.root).auth.token.create({ ttl: '1h' });
    const session = await openSession(vault, tokenMethod(client_token));
    // The lookup reports the expiry both as a TTL and as a date, which is in the past for the client.
    const { expire_time } = await session.vault.auth.token.lookupSelf();
    expect(Date.parse(String(expire_time))).toBe(clock.nowMs() - 6 * hour);
    expect(session.expiresAt).toEqual(new Date(clock.nowMs() + hour));
    await session.close();
  });
});

describe('a 403 to a request of a session', () => {
  it('for a revoked token causes one lookup-self and one login for 1000 requests, and none fails', async () => {
    const session = await open();
    server.killTokens();
    const reads = await Promise.allSettled(Array.from({ length: 1000 }, () => read(session)));
    expect(reads.filter(({ status }) => status === 'rejected')).toEqual([]);
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    expect(types()).toEqual(['login', 'token-lost', 'login']);
    await session.close();
  });

  it('does not occur when the token has expired, because 1000 concurrent requests wait for one new login', async () => {
    server.role.renewable = false;
    const session = await open();
    server.fault = what => (what.includes('login') ? { code: 'ECONNREFUSED' } : undefined);
    await clock.advance(2 * hour);
    expect(session.health()).toMatchObject({ state: 'expired', ready: false });
    server.fault = () => undefined;
    const logins = server.log.filter(({ what, status }) => what.includes('login') && status === 200).length;
    const reads = Promise.allSettled(Array.from({ length: 1000 }, () => read(session)));
    await clock.advance(2000);
    expect((await reads).filter(({ status }) => status === 'rejected')).toEqual([]);
    const after = server.log.filter(({ what, status }) => what.includes('login') && status === 200).length;
    expect(after - logins).toBe(1);
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    await session.close();
  });

  it('for a denied path is thrown at once, without a login', async () => {
    const session = await open();
    await expect(read(session, 'denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('that arrives after the token was replaced is retried without another login', async () => {
    let deliver = (): void => {};
    const late = new Promise<void>(resolve => {
      deliver = resolve;
    });
    let reads = 0;
    const transport: Transport = async request => {
      const response = await server.transport(request);
      if (request.path.includes('/data/') && ++reads === 1) await late;
      return response;
    };
    const session = await openSession(server.client({ transport }), role());
    server.killTokens();
    const first = read(session);
    await read(session);
    deliver();
    await first;
    expect(server.count('POST auth/approle/login')).toBe(2);
    await session.close();
  });

  it('causes no new login when a policy also denies lookup-self', async () => {
    const session = await open();
    const denial = '1 error occurred:\n\t* permission denied\n\n';
    server.fault = what => (what.includes('lookup-self') ? { status: 403, errors: [denial] } : undefined);
    await expect(read(session, 'denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it('is thrown as PERMISSION_DENIED if the lookup-self that checks the token gets no response', async () => {
    const session = await open();
    server.fault = what => (what.includes('lookup-self') ? 'hang' : undefined);
    const failed = outcome(read(session, 'denied'), 11_000);
    expect(await failed).toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it.each(['service', 'batch'] as const)('for a denied path is not retried with a %s token', async type => {
    server.role.type = type;
    const session = await open();
    await expect(read(session, 'denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('GET secret/data/denied')).toBe(1);
    await session.close();
  });

  it('waits for the token lookup of an earlier 403, and starts no second lookup when the first times out', async () => {
    const session = await open();
    server.fault = what => (what.includes('lookup-self') ? 'hang' : undefined);
    void outcome(read(session, 'denied'));
    await clock.settle();
    expect(await outcome(read(session, 'denied'), 10_000)).toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    await session.close();
  });

  it("stops waiting for the token lookup when the request's signal aborts", async () => {
    const session = await open();
    server.fault = what => (what.includes('lookup-self') ? 'hang' : undefined);
    const controller = new AbortController();
    clock.schedule(100, () => controller.abort());
    const reading = session.vault.send({ route: 'GET /secret/data/denied', signal: controller.signal });
    expect(await outcome(reading, 100)).toMatchObject({ code: 'ABORTED' });
    await session.close();
  });

  it('for a denied path is not blamed on token_bound_cidrs just because a revoked token was replaced first', async () => {
    const session = await open();
    server.killTokens();
    const error = await outcome(read(session, 'denied'));
    expect(error).toMatchObject({ code: 'PERMISSION_DENIED', message: expect.not.stringContaining('cidrs') });
    await session.close();
  });

  it('is retried when the token is replaced before the lookup-self that checks it responds', async () => {
    const session = await open();
    server.fault = what => (what.endsWith('lookup-self') ? 'hang' : undefined);
    const reading = read(session, 'denied').catch((error: unknown) => error);
    await clock.settle();
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    await session.login();
    expect(await Promise.race([reading, clock.advance(20_000)])).toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('GET secret/data/denied')).toBe(2);
    await session.close();
  });

  it('that arrives during an earlier token lookup starts a new lookup', async () => {
    const session = await open();
    let release: () => void = () => {};
    const transport = server.transport;
    const slow = server.client({
      transport: async request => {
        const response = await transport(request);
        if (request.path.includes('lookup-self')) await new Promise<void>(resolve => (release = resolve));
        return response;
      },
    });
    await session.close();
    const other = await openSession(slow, role());
    const denied = read(other, 'denied').catch((error: unknown) => error);
    await clock.settle(); // Its lookup found the token valid, and the response is in transit.
    server.killTokens();
    const second = read(other);
    await clock.settle();
    release();
    await clock.settle();
    release();
    expect(await second).toMatchObject({ data: { password: 'first' } });
    release();
    expect(await outcome(denied)).not.toBe('pending');
    await other.close();
  });

  it('for a revoked token is retried, even if an earlier lookup that timed out later reports the token as valid', async () => {
    const delaysMs = [15_000, 5000];
    const transport: Transport = async request => {
      const response = await server.transport(request);
      if (request.path.endsWith('lookup-self')) await sleep(clock, delaysMs.shift() ?? 0);
      return response;
    };
    const session = await openSession(server.client({ transport }), role());
    await outcome(read(session, 'denied'), 12_000);
    server.killTokens();
    expect(await outcome(read(session), 5000)).toBe('done');
    await session.close();
  });

  it.each(['service', 'batch'] as const)(
    'with several new %s tokens in a row causes an error that suggests checking token_bound_cidrs',
    async type => {
      server.role.type = type;
      const session = await open({ waitMs: 100 });
      server.fault = what =>
        what.includes('login') ? undefined : { status: 403, errors: ['permission denied'] };
      const errors: unknown[] = [];
      for (let count = 0; count < 3; count++) {
        read(session).catch((error: unknown) => errors.push(error));
        await clock.advance(110);
      }
      const message = expect.stringMatching(/rejected \d tokens in a row; usually the token_bound_cidrs/);
      expect(errors[1]).toMatchObject({
        code: 'SESSION_EXPIRED',
        message,
        cause: { code: 'PERMISSION_DENIED' },
      });
      expect(session.health()).toMatchObject({ ready: false, reason: { message } });
      server.fault = () => undefined;
      await clock.advance(60_000);
      expect(session.health().state).toBe('fresh');
      await session.close();
    },
  );

  it('that recurs with new tokens does not hide a later "Vault is sealed" error in health()', async () => {
    const session = await open();
    server.fault = what =>
      what.includes('login') ? undefined : { status: 403, errors: ['permission denied'] };
    for (let count = 0; count < 2; count++) await outcome(read(session));
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    await clock.advance(1000);
    expect(session.health()).toMatchObject({
      reason: { message: expect.stringContaining('Vault is sealed') },
    });
    await session.close();
  });

  it('causes logins with backoff when every new token is rejected', async () => {
    const session = await open();
    const transportFault = (what: string) =>
      what.includes('secret') || what.includes('lookup')
        ? ({ status: 403, errors: ['permission denied'] } as const)
        : undefined;
    server.fault = transportFault;
    for (let seconds = 0; seconds < 600; seconds++) {
      read(session).catch(() => {});
      await clock.advance(1000);
    }
    // Full jitter of a half here: 0, 0.1, 0.25 ... 15 s apart.
    expect(server.count('POST auth/approle/login')).toBeLessThan(60);
    expect(session.health().ready).toBe(false);
    await session.close();
  });
});

describe('a session during an outage', () => {
  it.each([
    ['sealed', { status: 503, errors: ['Vault is sealed'] }],
    [
      'without a leader',
      { status: 500, errors: ['local node not active but active cluster node not found'] },
    ],
    ['unreachable', { code: 'ECONNREFUSED' }],
    ['failing', { status: 500, errors: ['internal error'] }],
    ['silent', 'hang'],
  ] as const)(
    'keeps its token and is degraded while the server is %s, and then recovers',
    async (_how, fault) => {
      const session = await open();
      server.fault = what => (what.includes('auth/') ? fault : undefined);
      await clock.advance(0.8 * hour);
      expect(session.health()).toMatchObject({ state: 'degraded', ready: true });
      await read(session);
      expect(server.count('POST auth/approle/login')).toBe(1);
      server.fault = () => undefined;
      await clock.advance(60_000);
      expect(session.health().state).toBe('fresh');
      expect(types().filter(type => type === 'renewal-failed').length).toBeGreaterThan(3);
      await session.close();
    },
  );

  it('is not ready once a renewal has shown that its token is revoked', async () => {
    const session = await open();
    server.killTokens();
    server.fault = what => (what.includes('login') ? { code: 'ECONNREFUSED' } : undefined);
    await clock.advance((2 / 3) * hour + 1);
    expect(session.health()).toMatchObject({ state: 'revoked', ready: false });
    await session.close();
  });

  it('reports a failed renewal or login at once, without using the retry option of the VaultClient', async () => {
    const vault = server.client({ retry: { attempts: 3 } });
    const session = await openSession(vault, role(), { onEvent: event => events.push(event) });
    server.fault = () => ({ status: 429, errors: ['rate limit quota exceeded'] });
    await clock.advance((2 / 3) * hour + 1);
    expect(types()).toEqual(['login', 'renewal-failed']);
    expect(await outcome(session.login())).toMatchObject({ cause: { status: 429 } });
    await session.close({ revoke: false });
  });

  it('keeps a request waiting until the login is retried, when the first attempt gets a malformed response', async () => {
    const session = await open();
    server.killTokens();
    const faults = [{ status: 200, errors: [] }];
    server.fault = what => (what.endsWith('login') ? faults.pop() : undefined);
    expect(await outcome(read(session), 2000)).toBe('done');
    expect(events).toContainEqual(expect.objectContaining({ type: 'login-failed', code: 'PROTOCOL' }));
    await session.close();
  });

  it('waits for Retry-After before it retries a rate-limited renewal', async () => {
    const session = await open();
    const headers = { 'retry-after': '120' };
    server.fault = what =>
      what.includes('renew') ? { status: 429, errors: ['rate limit quota exceeded'], headers } : undefined;
    await clock.advance(0.68 * hour);
    expect(server.count('POST auth/token/renew-self')).toBe(1);
    await clock.advance(130_000);
    expect(server.count('POST auth/token/renew-self')).toBe(2);
    await session.close();
  });

  it('serves a request within two seconds after the server recovers', { tags: 'heavy' }, async () => {
    const session = await openSession(server.client({ random: Math.random }), role());
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    await clock.advance(6 * hour);
    server.fault = () => undefined;
    const reading = read(session);
    expect(await outcome(reading, 2000)).toBe('done');
    await session.close();
  });

  it('makes a request wait up to waitMs for a token, then throws SESSION_EXPIRED with the cause', {
    tags: 'heavy',
  }, async () => {
    const session = await open({ waitMs: 5000 });
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    await clock.advance(6 * hour);
    const error = await outcome(read(session), 5000);
    expect(error).toMatchObject({ code: 'SESSION_EXPIRED', retryable: true });
    expect((error as Error).message).toBe(
      'session (approle): no token yet, still trying: POST /auth/approle/login: 503 Vault is sealed (unseal this node, or use another)',
    );
    await session.close();
  });

  it('lets the caller abort a request that waits for a token', { tags: 'heavy' }, async () => {
    const session = await open();
    server.fault = () => ({ code: 'ECONNREFUSED' });
    await clock.advance(6 * hour);
    const controller = new AbortController();
    const reading = session.vault.kv('secret').read('app', { signal: controller.signal });
    reading.catch(() => {});
    await clock.settle();
    controller.abort();
    expect(await outcome(reading)).toMatchObject({ code: 'ABORTED' });
    await session.close();
  });

  it('aborts and retries a login that hangs', async () => {
    const session = await open();
    server.killTokens();
    server.fault = what => (what.includes('login') ? 'hang' : undefined);
    const reading = read(session);
    reading.catch(() => {});
    await clock.advance(9000);
    server.fault = () => undefined;
    expect(await outcome(reading, 3000)).toBe('done');
    expect(events).toContainEqual(expect.objectContaining({ type: 'login-failed', code: 'TIMEOUT' }));
    await session.close();
  });

  it('derives its renewal jitter from its identity option, so that different processes renew at different times', async () => {
    const moments = new Set<number>();
    for (let pod = 0; pod < 20; pod++) {
      const session = await open({ identity: `pod-${pod}` });
      moments.add(Math.round((session.health() as { nextAt: Date }).nextAt.getTime() / 1000));
      await session.close();
    }
    expect(moments.size).toBeGreaterThan(17);
  });

  it('logs in once after the recovery, with jitter that spreads the logins of a hundred processes', {
    tags: 'heavy',
  }, async () => {
    server.role.ttl = 60;
    server.role.maxTtl = 60;
    let state = 7;
    const random = (): number => {
      state = (state * 48_271) % (2 ** 31 - 1); // Lehmer's
      return state / (2 ** 31 - 1);
    };
    const sessions = await Promise.all(
      Array.from({ length: 100 }, (_, number) =>
        openSession(server.client({ random }), role(), { identity: `host-${number}` }),
      ),
    );
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    await clock.advance(300_000);
    server.fault = () => undefined;
    const backMs = clock.monotonicMs();
    await clock.advance(30_000);
    const logins = server.log.filter(
      ({ what, atMs }) => what === 'POST auth/approle/login' && atMs >= backMs,
    );
    expect(logins.length).toBe(100);
    const perSecond = new Map<number, number>();
    for (const { atMs } of logins) {
      const second = Math.floor((atMs - backMs) / 1000);
      perSecond.set(second, (perSecond.get(second) ?? 0) + 1);
    }
    expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(20);
    // During the outage, each process backed off.
    const attempts = server.log.filter(
      ({ what, atMs }) => what === 'POST auth/approle/login' && atMs < backMs,
    );
    expect(attempts.length).toBeLessThan(100 * 30);
    await Promise.all(sessions.map(session => session.close()));
  });
});

describe('a session after a clock jump', () => {
  it('detects that the token expired while the machine slept, and logs in before the next request', async () => {
    const session = await open();
    clock.sleepMachine(8 * hour);
    server.killTokens();
    await read(session);
    expect(types()).toEqual(['login', 'clock-jumped', 'token-expired', 'login']);
    expect(server.log.filter(({ status }) => status === 403)).toEqual([]);
    await session.close();
  });

  it("looks up the token's remaining TTL after the machine slept for less than that TTL", async () => {
    const session = await open();
    clock.sleepMachine(600_000);
    await read(session);
    await clock.settle();
    expect(server.count('GET auth/token/lookup-self')).toBe(1);
    // The server's clock did not sleep, so the lookup corrects the estimate.
    expect(session.expiresAt?.getTime()).toBe(clock.nowMs() + hour);
    await session.close();
  });

  it('does not return an expired token from currentToken() after a process freeze', async () => {
    let frozenMs = 0;
    const thawed = {
      monotonicMs: () => clock.monotonicMs() + frozenMs,
      nowMs: () => clock.nowMs() + frozenMs,
      schedule: clock.schedule.bind(clock),
    };
    const session = await openSession(server.client({ clock: thawed }), role());
    frozenMs = 2 * hour;
    expect((await session.currentToken()).reveal()).toBe('s.canary-token-2');
    await session.close();
  });

  it.each([{}, { ttl: null }, { ttl: -1 }])('keeps expiresAt if lookup-self returns %j', async data => {
    const lookup = scriptedTransport({ body: { data } });
    const transport: Transport = request =>
      (request.path.endsWith('lookup-self') ? lookup : server.transport)(request);
    const session = await openSession(server.client({ transport }), role());
    clock.sleepMachine(600_000);
    await read(session);
    await clock.settle();
    expect([lookup.sent.length, session.expiresAt?.getTime()]).toEqual([1, clock.nowMs() + hour - 600_000]);
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it('ignores the TTL from a token lookup if the machine slept again during that lookup', async () => {
    const session = await open();
    server.fault = () => {
      server.fault = () => undefined;
      clock.sleepMachine(600_000);
      queueMicrotask(() => session.health());
      return undefined;
    };
    clock.sleepMachine(600_000);
    session.health();
    await clock.settle();
    expect(session.expiresAt?.getTime()).toBe(clock.nowMs() + hour - 1_200_000);
    await session.close();
  });

  it('keeps its token if the clock goes backwards', async () => {
    const session = await open();
    clock.sleepMachine(-5 * hour);
    await read(session);
    await clock.advance(hour / 2);
    expect(types()).toEqual(['login']);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });
});

describe('a failed login', () => {
  it('with a wrong secret_id makes openSession throw CREDENTIALS_REJECTED at once, without a retry', async () => {
    const opening = open({}, role('canary-wrong'));
    await expect(opening).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    expect(server.count('POST auth/approle/login')).toBe(1);
    expect(clock.timers).toBe(0);
  });

  it('is never retried with a rejected secret_id, and the credential source is polled for a new one', async () => {
    let polls = 0;
    let secretId = 'canary-secret-id-1';
    const method = role(({ refused }) => {
      if (refused) polls++;
      return secretId;
    });
    const session = await open({}, method);
    server.secretIds.clear();
    server.killTokens();
    expect(await outcome(read(session))).toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    await clock.advance(hour);
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(polls).toBeGreaterThan(50);
    expect(await outcome(read(session))).toMatchObject({ code: 'CREDENTIALS_REJECTED' });
    expect(session.health()).toMatchObject({
      state: 'revoked',
      reason: { code: 'CREDENTIALS_REJECTED', message: expect.stringContaining('still returns the same') },
    });
    secretId = 'canary-secret-id-2';
    server.secretIds.add(secretId);
    await clock.advance(30_000);
    await read(session);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('is not retried if the secret_id is a constant string, until login() is called', async () => {
    const session = await open();
    server.secretIds.clear();
    server.killTokens();
    const error = await outcome(read(session));
    expect(error).toMatchObject({ code: 'CREDENTIALS_REJECTED', retryable: false });
    await clock.advance(30 * day);
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(clock.timers).toBe(0);
    server.secretIds.add('canary-secret-id-1');
    await session.login();
    await read(session);
    await session.close();
  });

  it('does not mention user lockout in its error if the server says that the credential has expired', async () => {
    server.fault = () => ({ status: 400, errors: ['error validating token: token is expired'] });
    const error = await outcome(open());
    expect(error).toMatchObject({
      code: 'LOGIN_FAILED',
      message: expect.stringMatching(/expired$/),
    });
  });

  it('that may be a user lockout says so in its error, and is retried until the lockout ends', async () => {
    const session = await open();
    server.killTokens();
    let locked = true;
    server.fault = what =>
      locked && what === 'POST auth/approle/login'
        ? { status: 403, errors: ['permission denied'] }
        : undefined;
    const error = (await outcome(read(session))) as Error;
    expect(error).toMatchObject({ code: 'LOGIN_FAILED', retryable: true });
    expect(error.message).toContain('five rejected logins lock the role for 15 minutes');
    await clock.advance(15 * 60_000);
    expect(server.count('POST auth/approle/login')).toBeLessThan(9);
    locked = false;
    await clock.advance(300_000);
    await read(session);
    await session.close();
  });

  describe('that needs control group approval', () => {
    let requests: number;

    beforeEach(() => {
      requests = 0;
    });

    function holdBack(route = 'POST auth/approle/login'): void {
      server.fault = what => (what === route ? { held: ++requests } : undefined);
    }

    it('is not retried, even months after the token expired, and every request throws its ApprovalPendingError', async () => {
      server.role.renewable = false;
      const session = await open();
      holdBack();
      await clock.advance(60 * day);
      expect(requests).toBe(1);
      const failed = events.filter(({ type }) => type === 'login-failed');
      expect(failed).toMatchObject([
        {
          code: 'APPROVAL_PENDING',
          refused: true,
          nextAt: undefined,
          approval: { accessor: 'approval-1', ttlSeconds: 600 },
        },
      ]);
      expect(inspect(events, { depth: 9 })).not.toContain('canary-wrapping');
      expect(session.health()).toMatchObject({ state: 'expired', reason: { code: 'APPROVAL_PENDING' } });
      for (let reads = 0; reads < 3; reads++) {
        const error = await outcome(read(session));
        expect(error).toBeInstanceOf(ApprovalPendingError);
        const { accessor, token } = error as ApprovalPendingError;
        expect([accessor, reveal(token)]).toEqual(['approval-1', 's.canary-wrapping-token-1']);
      }
      expect(requests).toBe(1);
      await expect(session.login()).rejects.toMatchObject({ accessor: 'approval-2' });
      server.fault = () => undefined;
      await session.login();
      await read(session);
      await session.close();
    });

    it('makes openSession throw APPROVAL_PENDING', async () => {
      holdBack();
      await expect(open()).rejects.toMatchObject({ code: 'APPROVAL_PENDING', accessor: 'approval-1' });
      expect([requests, clock.timers]).toEqual([1, 0]);
    });

    it('stays the reported error while the old token is renewed, fails to renew, or is revoked', async () => {
      const session = await open();
      holdBack();
      await expect(session.login()).rejects.toBeInstanceOf(ApprovalPendingError);
      server.fault = what =>
        what.endsWith('renew-self') ? { status: 503, errors: ['Vault is sealed'] } : undefined;
      await clock.advance(0.8 * hour);
      expect(types()).toContain('renewal-failed');
      expect(session.health()).toMatchObject({ state: 'degraded', reason: { code: 'APPROVAL_PENDING' } });
      server.fault = () => undefined;
      await clock.advance(hour);
      await read(session);
      expect(types()).toContain('renewed');
      expect(session.health()).toMatchObject({
        state: 'degraded',
        reason: { code: 'APPROVAL_PENDING', message: expect.stringContaining('until it is approved') },
      });
      server.killTokens();
      expect(await outcome(read(session))).toMatchObject({ accessor: 'approval-1' });
      expect(server.count('POST auth/approle/login')).toBe(2);
      await session.close();
    });

    it('is requested again when the credentials change', async () => {
      let changed = (): void => {};
      const source = {
        read: () => 'canary-secret-id-1',
        watch: (change: () => void) => {
          changed = change;
          return () => {};
        },
      };
      server.role.renewable = false;
      const session = await open({}, role(source));
      holdBack();
      await clock.advance(2 * hour);
      changed();
      await clock.advance(2 * hour);
      expect(requests).toBe(2);
      await session.close();
    });

    it('is not skipped by firstOf, which would request a new approval each time', async () => {
      holdBack();
      const next: AuthMethod = { name: 'next', login: () => Promise.reject(new Error('must not be called')) };
      const opening = open({}, firstOf(role(), next));
      await expect(opening).rejects.toMatchObject({ accessor: 'approval-1' });
      expect([requests, types()]).toEqual([1, ['login-failed', 'closed']]);
    });

    it('(here a token renewal, not a login) makes the session stop renewing and log in for each new token', async () => {
      const session = await open();
      holdBack('POST auth/token/renew-self');
      await clock.advance(10 * hour);
      await read(session);
      expect(requests).toBe(1);
      expect(server.count('POST auth/approle/login')).toBeGreaterThan(10);
      await session.close();
    });
  });

  it('lets requests use the old token as long as it is valid', async () => {
    server.role.renewable = false;
    const session = await open();
    server.secretIds.clear();
    await clock.advance(0.8 * hour);
    await read(session);
    expect(session.health()).toMatchObject({ state: 'degraded', ready: true });
    expect(events).toContainEqual(
      expect.objectContaining({ type: 'login-failed', refused: true, reason: 'expiring' }),
    );
    await session.close();
  });

  it('is retried by openSession while the server is sealed', async () => {
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    const opening = open();
    opening.catch(() => {});
    await clock.advance(20_000);
    server.fault = () => undefined;
    await clock.advance(2000);
    await (await opening).close();
  });

  it.each([
    ['throws at once for an untrusted certificate', 'DEPTH_ZERO_SELF_SIGNED_CERT', { code: 'NETWORK' }],
    ['keeps retrying after a refused connection', 'ECONNREFUSED', 'pending'],
  ])('in openSession %s', async (_, code, expected) => {
    const transport = scriptedTransport(networkError(code, 'connect'));
    const opening = openSession(server.client({ transport }), role(), { openWithinMs: 500 });
    expect({ result: await outcome(opening, 100) }).toMatchObject({ result: expected });
    await clock.advance(500);
  });

  it('makes openSession throw at once if a gateway redirects to its own login page', async () => {
    server.fault = () => ({ status: 302, errors: [], headers: { location: 'http://login.example/' } });
    expect(await outcome(open())).toMatchObject({ code: 'REDIRECT_REFUSED' });
  });

  it.each([403, 503])(
    'makes an openSession that gives up after a %i promise no further attempt',
    async status => {
      server.fault = () => ({ status, errors: [status === 403 ? 'permission denied' : 'Vault is sealed'] });
      const { message } = (await outcome(open({ openWithinMs: 500 }), 500)) as Error;
      expect(message).toMatch(new RegExp(`^(?!.*(?:still trying|next attempt)).*${status}`));
    },
  );

  it('makes openSession throw LOGIN_FAILED with the cause if the server is still sealed after openWithinMs', async () => {
    server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
    const opening = open({ openWithinMs: 4000 });
    const error = await outcome(opening, 5000);
    expect(error).toMatchObject({ code: 'LOGIN_FAILED', cause: { code: 'SEALED' } });
    expect(clock.timers).toBe(0);
  });

  it('makes openSession throw ABORTED if the login hangs and the signal aborts', async () => {
    server.fault = () => 'hang';
    const controller = new AbortController();
    const opening = open({ signal: controller.signal });
    opening.catch(() => {});
    await clock.settle();
    controller.abort();
    expect(await outcome(opening, 3500)).toMatchObject({ code: 'ABORTED' });
    expect(clock.timers).toBe(0);
  });
});

describe('the token that a login method returns', () => {
  const methodReturning = (response: unknown): AuthMethod => ({
    name: 'odd',
    login: async () => response as GrantedToken,
  });

  it.each([
    ['undefined', undefined, 'returned no token'],
    ['an empty object', {}, 'returned no token'],
    ['an empty token', { client_token: '', lease_duration: 60, renewable: true }, 'returned no token'],
    [
      'a token with a trailing newline',
      { client_token: 's.x\n', lease_duration: 60, renewable: true },
      'header',
    ],
    ['a token with a leading space', { client_token: ' s.x', lease_duration: 60 }, 'header'],
    ['a lifetime of NaN', { client_token: 's.x', lease_duration: Number.NaN }, 'lease_duration'],
    ['a negative lifetime', { client_token: 's.x', lease_duration: -1, renewable: true }, 'lease_duration'],
    [
      'a non-numeric lifetime',
      { client_token: 's.x', lease_duration: 'soon', renewable: true },
      'lease_duration',
    ],
  ])('is rejected with PROTOCOL if it is %s', async (_what, response, message) => {
    const error = await outcome(open({}, methodReturning(response)));
    expect(error).toMatchObject({ code: 'PROTOCOL' });
    expect((error as Error).message).toContain(message);
  });

  it('may have a TTL beyond the maximum timer delay, and is still renewed in time', async () => {
    const lease = 2 ** 31; // seconds: 68 years
    server.role.ttl = lease;
    server.role.maxTtl = 0;
    const session = await open();
    await clock.advance(40 * 365 * day);
    expect(server.count('POST auth/token/renew-self')).toBe(0);
    await clock.advance(10 * 365 * day);
    expect(server.count('POST auth/token/renew-self')).toBe(1);
    await session.close();
  });

  it('stays in use until it expires if renewal responses are malformed, and is then replaced', async () => {
    const session = await open();
    server.fault = what => (what.startsWith('POST auth/') ? { status: 200, errors: [] } : undefined);
    await clock.advance(0.9 * hour);
    expect(events.filter(({ type }) => type === 'renewal-failed')).not.toEqual([]);
    for (const event of events) if (event.type === 'renewal-failed') expect(event.code).toBe('PROTOCOL');
    expect(session.health()).toMatchObject({ state: 'degraded', ready: true });
    await read(session);
    await clock.advance(0.2 * hour);
    expect(session.health()).toMatchObject({ state: 'expired', reason: { code: 'PROTOCOL' } });
    server.fault = () => undefined;
    await clock.advance(60_000);
    await read(session);
    await session.close();
  });

  it('may be renewed to a TTL beyond the maximum timer delay', async () => {
    server.role.maxTtl = 0;
    const session = await open();
    server.role.ttl = 2 ** 40; // seconds: 34 865 years
    await clock.advance(hour);
    expect(events.filter(({ type }) => type === 'renewed').length).toBe(1);
    await clock.advance(100 * 365 * day);
    await read(session);
    expect(server.count('POST auth/token/renew-self')).toBe(1);
    expect(server.count('POST auth/approle/login')).toBe(1);
    await session.close();
  });

  it('may have a bigint as its lease_duration', async () => {
    const session = await open({}, methodReturning({ client_token: 's.x', lease_duration: 60n }));
    expect(session.expiresAt).toEqual(new Date(clock.nowMs() + 60_000));
    await session.close();
  });

  it('is revoked if it arrives after openSession has timed out', async () => {
    let deliver: (token: GrantedToken) => void = () => {};
    const method: AuthMethod = { name: 'late', login: () => new Promise(resolve => (deliver = resolve)) };
    const opening = open({ openWithinMs: 2000 }, method);
    opening.catch(() => {});
    await clock.advance(2500);
    const granted = await server
      .client()
      .auth.approle()
      .login({ role_id: server.roleId, secret_id: 'canary-secret-id-1' });
    deliver(granted);
    await clock.settle();
    expect(server.revoked).toEqual([granted.accessor]);
  });

  it.each([
    ['throws', () => Promise.reject(new Error('canary-secret-id-1 is in here'))],
    [
      'throws synchronously',
      () => {
        throw new Error('canary-secret-id-1 is in here');
      },
    ],
    ['hangs', () => new Promise<never>(() => {})],
  ])(
    'is obtained by a retry if the secretId callback %s, and no error or event leaks the secret_id',
    async (_how, secretId) => {
      let broken = true;
      const session = await open(
        {},
        role(() => (broken && events.length > 0 ? secretId() : 'canary-secret-id-1')),
      );
      server.killTokens();
      const error = await outcome(read(session), 16_000);
      expect(error).toMatchObject({ code: 'SESSION_EXPIRED' });
      expect((error as Error).message).not.toContain('canary');
      expect(inspect(events, { depth: 9 })).not.toContain('canary');
      broken = false;
      await clock.advance(15_000);
      await read(session);
      await session.close();
    },
  );
});

describe('session.login()', () => {
  it('replaces a token that is still valid', async () => {
    const session = await open();
    await session.login();
    await clock.settle();
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(server.revoked).toEqual(['accessor-1']);
    await session.close();
  });

  it('keeps the current token if the login request of a custom method gets a 403', async () => {
    const good = role();
    const login: AuthMethod['login'] = async context => {
      if (context.reason === 'asked') await context.vault.send({ route: 'POST /auth/custom/login' });
      return await good.login(context);
    };
    const session = await open({}, { name: 'custom', login });
    await expect(session.login()).rejects.toMatchObject({ code: 'LOGIN_FAILED' });
    expect([session.health().ready, types()]).toEqual([true, ['login', 'login-failed']]);
    await session.close();
  });

  it('rejects, and keeps the token, if the login method throws synchronously', async () => {
    let broken = false;
    const good = role();
    const method: AuthMethod = {
      name: 'abrupt',
      login(context) {
        if (broken) throw new Error('at once');
        return good.login(context);
      },
    };
    const session = await open({}, method);
    broken = true;
    expect(await outcome(session.login())).toMatchObject({ code: 'SESSION_EXPIRED', retryable: true });
    await read(session);
    await session.close();
  });

  it.each([
    ['denied', { status: 403, errors: ['permission denied'] }],
    ['sent to a sealed server', { status: 503, errors: ['Vault is sealed'] }],
  ])('does not say "no token yet" or promise a retry in its error when it is %s', async (_how, fault) => {
    Object.assign(server.role, { ttl: 0, maxTtl: 0 });
    const session = await open();
    server.fault = what => (what.endsWith('login') ? fault : undefined);
    const { message } = (await outcome(session.login())) as Error;
    expect(message).toContain(fault.errors[0]);
    expect(message).not.toMatch(/no token yet|still trying|next attempt|undefined/);
    await session.close();
  });
});

describe('closing a session', () => {
  it('revokes the token, and is idempotent', async () => {
    const session = await open();
    await Promise.all([session.close(), session.close(), session[Symbol.asyncDispose]()]);
    expect(server.revoked).toEqual(['accessor-1']);
    expect(types()).toEqual(['login', 'token-revoked', 'closed']);
    expect(session.health()).toMatchObject({ state: 'closed', ready: false });
    expect(session.signal.aborted).toBe(true);
  });

  it('rejects later requests with SESSION_CLOSED', async () => {
    const session = await open();
    await session.close();
    await expect(read(session)).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
    await expect(session.login()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
  });

  it('does not revoke the token with revoke: false', async () => {
    const session = await open();
    await session.close({ revoke: false });
    expect(server.revoked).toEqual([]);
    expect(server.alive().length).toBe(1);
  });

  it('waits for running requests before it revokes the token', async () => {
    const session = await open();
    let release: () => void = () => {};
    const transport = server.transport;
    const slow = await openSession(
      server.client({
        transport: async request => {
          if (request.path.includes('secret')) await new Promise<void>(resolve => (release = resolve));
          return await transport(request);
        },
      }),
      role(),
    );
    const reading = read(slow);
    await clock.settle();
    const closing = slow.close();
    await clock.settle();
    expect(server.revoked).toEqual([]);
    release();
    expect(await reading).toMatchObject({ data: { password: 'first' } });
    await closing;
    expect(server.revoked).toEqual(['accessor-2']);
    await session.close();
  });

  it('resolves within timeoutMs even if requests and the server hang', async () => {
    const session = await open();
    server.fault = () => 'hang';
    const reading = read(session);
    reading.catch(() => {});
    await clock.settle();
    const closing = session.close({ timeoutMs: 3000 });
    expect(await outcome(closing, 3000)).toBe('done');
  });

  it('gives running requests two thirds of timeoutMs before it revokes the token', async () => {
    const session = await open();
    server.fault = what => (what.includes('secret') ? 'hang' : undefined);
    void outcome(read(session));
    await clock.settle();
    const closing = session.close({ timeoutMs: 3000 });
    expect([await outcome(closing, 1999), server.revoked]).toEqual(['pending', []]);
    expect([await outcome(closing, 1), server.revoked]).toEqual(['done', ['accessor-1']]);
  });

  it('a second time waits for the first close(), and does not revoke the token if the first had revoke: false', async () => {
    const session = await open();
    server.fault = what => (what.includes('secret') ? 'hang' : undefined);
    void outcome(read(session));
    await clock.settle();
    void session.close({ revoke: false });
    expect(await outcome(session.close({ timeoutMs: 300 }), 1000)).toBe('pending');
    await clock.advance(5000);
    expect(server.revoked).toEqual([]);
  });

  it('aborts a running login and rejects the requests that wait for it', async () => {
    const session = await open();
    server.killTokens();
    server.fault = what => (what.includes('login') ? 'hang' : undefined);
    const reading = read(session);
    reading.catch(() => {});
    await clock.settle();
    const closing = session.close();
    expect(await outcome(reading)).toMatchObject({ code: 'SESSION_CLOSED' });
    expect(await outcome(closing, 3500)).toBe('done');
    expect(clock.timers).toBe(0);
  });

  it.each(['openSession()', 'login()'])(
    'by its abort signal during %s revokes the token that the pending login returns',
    async when => {
      let responseMs = 0;
      const slow = server.client({
        transport: async request => {
          const response = await server.transport(request);
          if (request.path.endsWith('login')) await sleep(clock, responseMs, { signal: request.signal });
          return response;
        },
      });
      const controller = new AbortController();
      const { signal } = controller;
      if (when === 'openSession()') responseMs = 1000;
      const opening = openSession(slow, role(), { signal });
      if (when === 'login()') {
        await clock.advance(1);
        responseMs = 1000;
        void outcome((await opening).login());
      }
      void outcome(opening);
      await clock.advance(500);
      controller.abort();
      await clock.advance(600);
      expect(server.alive()).toEqual([]);
      expect(server.revoked).toHaveLength(when === 'login()' ? 2 : 1);
      expect(clock.timers).toBe(0);
    },
  );

  it('happens when the signal of openSession aborts', async () => {
    const controller = new AbortController();
    const session = await open({ signal: controller.signal });
    controller.abort();
    await clock.settle();
    expect(session.health().state).toBe('closed');
    expect(server.revoked).toEqual(['accessor-1']);
  });

  it('completes when a listener of the token-lost event calls close()', async () => {
    const session = await open();
    session.onEvent(event => {
      if (event.type === 'token-lost') void session.close();
    });
    server.killTokens();
    expect(await outcome(read(session))).toMatchObject({
      code: expect.stringMatching(/SESSION_CLOSED|PERMISSION/),
    });
    await clock.settle();
    expect(session.health().state).toBe('closed');
    expect(clock.timers).toBe(0);
  });

  it('revokes the token only once if an abort listener of session.signal calls close() again', async () => {
    const session = await open();
    session.signal.addEventListener('abort', () => void session.close());
    expect(await outcome(session.close())).toBe('done');
    expect(types()).toEqual(['login', 'token-revoked', 'closed']);
  });

  it('aborts a revocation that hangs, and emits revoke-failed', async () => {
    const session = await open();
    server.fault = what => (what.includes('revoke') ? 'hang' : undefined);
    expect(await outcome(session.close({ timeoutMs: 3000 }), 1000)).toBe('done');
    expect(events.at(-2)).toMatchObject({ type: 'revoke-failed', code: 'TIMEOUT', accessor: 'accessor-1' });
    expect(types().at(-1)).toBe('closed');
    expect(clock.timers).toBe(0);
  });

  it.each(['login', 'revoke-self'])('aborts a %s request that still hangs after timeoutMs', async route => {
    const transport = vi.fn(server.transport);
    const session = await openSession(server.client({ transport }), role());
    server.fault = what => (what.endsWith(route) ? 'hang' : undefined);
    void outcome(session.login());
    await clock.settle();
    await outcome(session.close({ timeoutMs: 3000 }), 3000);
    const [request] = transport.mock.calls.findLast(([{ path }]) => path.endsWith(route)) ?? [];
    expect(request?.signal?.aborted).toBe(true);
  });

  it('emits token-revoked, not revoke-failed, if the token was already revoked', async () => {
    const session = await open();
    server.killTokens();
    await session.close();
    expect(types()).toEqual(['login', 'token-revoked', 'closed']);
  });

  it("revokes the token even if unsubscribing from the login method's watch() throws", async () => {
    const broken: AuthMethod = {
      ...role(),
      watch: () => () => {
        throw new Error('a bug in the method');
      },
    };
    const session = await open({}, broken);
    await session.close();
    expect(server.revoked).toEqual(['accessor-1']);
  });

  it('emits revoke-failed when the token cannot be revoked', async () => {
    const session = await open();
    server.fault = what =>
      what.includes('revoke') ? { status: 503, errors: ['Vault is sealed'] } : undefined;
    await session.close();
    expect(types()).toEqual(['login', 'revoke-failed', 'closed']);
  });
});

describe('closing a session with a lease', () => {
  async function openWithLease(options: SessionOptions = {}): Promise<Session<VaultClient>> {
    let issued = 0;
    const creds = scriptedTransport(() => ({
      body: { lease_id: `database/creds/app/${++issued}`, lease_duration: 600, renewable: true, data: {} },
    }));
    const transport: Transport = request =>
      (request.path.includes('/creds/') ? creds : server.transport)(request);
    const session = await openSession(server.client({ transport }), role(), options);
    await new LeaseSet(session, { revokeAfterMs: 60_000 }).issue('database/creds/app');
    return session;
  }

  it('revokes each lease individually if revokeReplaced: false has left an old token valid', async () => {
    const session = await openWithLease({ revokeReplaced: false });
    await session.login();
    await clock.settle();
    await session.close();
    expect(server.count('POST sys/leases/revoke')).toBe(2);
  });

  it('succeeds even if the token was revoked despite session.hold() and the new login has failed', async () => {
    const session = await openWithLease();
    session.hold();
    server.killTokens();
    server.secretIds.clear();
    await outcome(read(session));
    expect(await outcome(session.close())).toBe('done');
  });
});

describe('a token that is replaced', () => {
  it('is revoked only after its in-flight requests have settled', async () => {
    server.role.renewable = false;
    let release: () => void = () => {};
    const transport = server.transport;
    const session = await openSession(
      server.client({
        transport: async request => {
          if (request.path.includes('slow')) await new Promise<void>(resolve => (release = resolve));
          return await transport(request);
        },
      }),
      role(),
    );
    server.secrets.set('slow', { version: 1, data: {} });
    const reading = read(session, 'slow');
    await clock.advance(0.8 * hour);
    expect(server.count('POST auth/approle/login')).toBe(2);
    expect(server.revoked).toEqual([]);
    release();
    await reading;
    await clock.settle();
    expect(server.revoked).toEqual(['accessor-1']);
    await session.close();
  });

  it('is not revoked until session.hold() is released', async () => {
    server.role.renewable = false;
    const session = await open();
    const release = session.hold();
    await clock.advance(0.8 * hour);
    expect(server.revoked).toEqual([]);
    release();
    release();
    await clock.settle();
    expect(server.revoked).toEqual(['accessor-1']);
    await session.close();
  });

  it('stays valid for a second session.hold() when the first hold is released twice', async () => {
    const session = await open();
    const release = session.hold();
    session.hold();
    await session.login();
    release();
    release();
    await clock.settle();
    expect(server.revoked).toEqual([]);
    await session.close();
  });

  it('is not revoked with revokeReplaced: false', async () => {
    server.role.renewable = false;
    const session = await open({ revokeReplaced: false });
    await clock.advance(0.8 * hour);
    expect(server.count('POST auth/approle/login')).toBe(2);
    await session.close();
    expect(server.revoked).toEqual(['accessor-2']);
  });
});

describe('session events', () => {
  it('can be read with for await until the session closes', async () => {
    const session = await open();
    const seen: string[] = [];
    const loop = (async () => {
      for await (const event of session.events) seen.push(event.type);
    })();
    await clock.advance(hour);
    await session.close();
    await loop;
    expect(seen).toEqual(['renewed', 'token-revoked', 'closed']);
  });

  it.each([
    [
      'throws',
      () => {
        throw new Error('a bug in the listener');
      },
    ],
    ['rejects', async () => await Promise.reject(new Error('a bug in the listener'))],
  ])('do not break the session when a listener %s', async (_how, onEvent) => {
    const session = await open({ onEvent });
    await clock.advance(hour);
    await read(session);
    await session.close();
  });

  it("contain no secret, and neither do the session's errors, its health() or the inspected session", async () => {
    const session = await open();
    server.killTokens();
    server.secretIds.clear();
    const error = await outcome(read(session));
    const shown = [events, error, session.health(), session, session.vault]
      .map(thing => inspect(thing, { depth: 12, showHidden: true, getters: true }) + JSON.stringify(thing))
      .join('\n');
    expect(shown).not.toContain('canary-');
    expect(isVaultError(error)).toBe(true);
    await session.close();
  });
});

describe('session.close()', () => {
  it('rejects a timeoutMs of NaN, and leaves the session open', async () => {
    const session = await open();
    await expect(session.close({ timeoutMs: Number.NaN })).rejects.toThrow('timeoutMs: must be a number');
    expect(server.alive()).toHaveLength(1);
    await session.close();
  });

  it('prevents a login when the credentials change afterwards', async () => {
    let change = (): void => {};
    const watch = (changed: () => void) => {
      change = changed;
      return () => {};
    };
    await (await open({}, { ...role(), watch })).close();
    change();
    await clock.settle();
    expect(events.at(-1)?.type).toBe('closed');
    expect(server.count('POST auth/approle/login')).toBe(1);
  });

  it('lets an in-flight request throw PERMISSION_DENIED for its 403, without a token lookup', async () => {
    const session = await open();
    let closing: Promise<void> | undefined;
    server.fault = () => {
      closing ??= Promise.resolve().then(() => session.close());
      return undefined;
    };
    await expect(session.vault.send({ route: 'GET /secret/data/denied' })).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
    });
    await closing;
    expect(server.count('GET auth/token/lookup-self')).toBe(0);
  });

  it('suppresses the event of a renewal whose response arrives afterwards', async () => {
    const session = await open();
    server.fault = what => {
      if (what === 'POST auth/token/renew-self') void session.close();
      return undefined;
    };
    await clock.advance(hour);
    expect(server.count('POST auth/token/renew-self')).toBe(1);
    expect(events.map(({ type }) => type)).not.toContain('renewed');
  });

  it('cancels a renewal that was due at the same moment', async () => {
    const session = await open();
    clock.onMove = () => {
      clock.onMove = () => {};
      queueMicrotask(() => void session.close());
    };
    await clock.advance(hour);
    expect(server.count('POST auth/token/renew-self')).toBe(0);
    expect(server.alive()).toEqual([]);
  });

  it('revokes the token of a login() that was called just before', async () => {
    const session = await open();
    const login = session.login();
    await Promise.allSettled([login, session.close()]);
    expect(server.alive()).toEqual([]);
    expect(server.revoked).toHaveLength(2);
  });
});

it('openSession retries the first login when a login method throws a custom error', async () => {
  const method = role();
  let attempts = 0;
  const login: AuthMethod['login'] = context =>
    attempts++ === 0 ? Promise.reject(new RangeError('not yet')) : method.login(context);
  const opening = open({}, { ...method, login });
  await clock.advance(10_000);
  await (await opening).close();
  expect(attempts).toBe(2);
});

it('currentToken() throws ABORTED for an aborted signal, even if there is a token', async () => {
  await using session = await openSession(server.client(), role());
  await expect(session.currentToken({ signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'ABORTED',
  });
});

it('openSession rejects a login method whose loginMs is NaN, and sends nothing', async () => {
  await expect(open({}, { ...role(), loginMs: Number.NaN })).rejects.toThrow('method.loginMs: ');
  expect(server.log).toEqual([]);
});
