import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { PlainRenewalEvent, RenewalEffect } from '../../../src/renewal/event.ts';
import { backoffMs, renewalFraction } from '../../../src/renewal/plan.ts';
import {
  type Grant,
  initialRenewal,
  mayLookUp,
  type RenewalState,
  usable,
} from '../../../src/renewal/state.ts';
import { granted, Run } from './run.ts';

type Event = PlainRenewalEvent;

const hour = 3_600_000;
const sealed = { kind: 'transient', code: 'SEALED' } as const;
const notRenewable = { kind: 'refused', code: 'INVALID_REQUEST' } as const;
const denial = { type: 'refused', serial: 1 } as const;
const jump = { type: 'jumped', byMs: 600_000 } as const;

function kinds(effects: readonly RenewalEffect[]): string[] {
  return effects.map(({ type }) => type);
}

describe('the renewal state machine', () => {
  it('renews a renewable token after two thirds of its lifetime', () => {
    const run = new Run();
    run.open({});
    expect(run.state.wakeMs).toBeCloseTo(hour * renewalFraction(0.5));
    expect(run.state.wakeMs / hour).toBeCloseTo(2 / 3);
    expect(kinds(run.at(run.state.wakeMs, { type: 'tick' }))).toEqual(['renew']);
    expect(run.state.condition).toBe('renewing');
  });

  it('spreads renewals between 60 and 73 percent of the lifetime', () => {
    expect(renewalFraction(0)).toBe(0.6);
    expect(renewalFraction(1)).toBeCloseTo(0.7333, 3);
  });

  it('counts the lifetime from when the login was sent, not from its response', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    run.at(4000, { type: 'loginDone', work: 1, grant: granted(0, { ttlMs: 10_000 }) });
    expect(run.state.token?.expiresMs).toBe(10_000);
  });

  it('counts the lifetime from when the renewal was sent, not from its response', () => {
    const run = new Run();
    run.open({ ttlMs: 60_000 });
    run.at(41_000, { type: 'tick' });
    run.at(45_000, { type: 'renewDone', work: 2, grant: granted(41_000, { ttlMs: 60_000 }) });
    expect(run.state.token?.expiresMs).toBe(101_000);
  });

  it('logs in before the token expires if a renewal warned of the maximum TTL, and uses the old token during the login', () => {
    const run = new Run();
    run.open({});
    const renewAt = run.state.wakeMs;
    run.at(renewAt, { type: 'tick' });
    run.at(renewAt, {
      type: 'renewDone',
      work: 2,
      grant: granted(renewAt, { ttlMs: 1_200_000, warnsOfMaximum: true }),
    });
    expect(run.state.token).toMatchObject({ ttlState: 'capped', expiresMs: renewAt + 1_200_000 });
    const loginAt = run.state.wakeMs;
    expect(loginAt).toBeLessThan(renewAt + 1_200_000);
    expect(kinds(run.at(loginAt, { type: 'tick' }))).toEqual(['login']);
    expect(usable(run.state.token, loginAt)).toBe(true);
    expect(run.at(loginAt + 5, { type: 'loginDone', work: 3, grant: granted(loginAt) })).toEqual([
      { type: 'adopt', serial: 2, reason: 'expiring' },
      { type: 'retire', serial: 1, alive: true },
    ]);
  });

  it('confirms a TTL of two seconds only after a full second, because servers count in seconds', () => {
    const run = new Run();
    run.open({ ttlMs: 9000 });
    run.at(6001, { type: 'tick' });
    run.at(6001, { type: 'renewDone', work: 2, grant: granted(6001, { ttlMs: 2000 }) });
    expect(run.state.wakeMs).toBe(7101);
  });

  it('treats a renewal of 0 seconds as expiry, not as a token that never expires', () => {
    const run = new Run();
    run.open({});
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    const effects = run.at(at, { type: 'renewDone', work: 2, grant: granted(at, { ttlMs: 0 }) });
    expect(kinds(effects)).toEqual(['login']);
  });

  it('renews a periodic token forever and never logs in again', () => {
    const run = new Run();
    run.open({ ttlMs: 60_000 });
    for (let renewals = 0; renewals < 10_000; renewals++) {
      const at = run.state.wakeMs;
      expect(kinds(run.at(at, { type: 'tick' }))).toEqual(['renew']);
      run.at(at, { type: 'renewDone', work: run.state.lastWork, grant: granted(at, { ttlMs: 60_000 }) });
    }
    expect(run.state.lastSerial).toBe(1);
  });

  it('never renews or looks up a batch token', () => {
    const run = new Run();
    run.open({ renewable: false, batch: true });
    expect(kinds(run.at(run.state.wakeMs, { type: 'tick' }))).toEqual(['login']);
  });

  it('neither renews nor replaces a token that never expires', () => {
    const run = new Run();
    run.open({ ttlMs: 0, renewable: false });
    expect(run.state.wakeMs).toBe(Number.POSITIVE_INFINITY);
    expect(run.state.condition).toBe('fresh');
  });

  it('logs in when a token with five uses has two left, and never spends the last use', () => {
    const run = new Run();
    run.open({ uses: 5 });
    for (let uses = 4; uses > 2; uses--) {
      expect(run.at(1, { type: 'spent', serial: 1, uses })).toEqual([]);
    }
    expect(run.at(1, { type: 'spent', serial: 1, uses: 2 })).toMatchObject([
      { type: 'login', reason: 'uses' },
    ]);
    expect(usable(run.state.token, 1)).toBe(true);
    run.at(1, { type: 'spent', serial: 1, uses: 1 });
    expect(usable(run.state.token, 1)).toBe(false);
  });

  it.each(['PERMISSION_DENIED', 'INVALID_REQUEST', 'NOT_FOUND'] as const)(
    'logs in at once when a renewal is rejected with %s, and keeps the old token meanwhile',
    code => {
      const run = new Run();
      run.open({});
      const at = run.state.wakeMs;
      run.at(at, { type: 'tick' });
      const failure = { kind: 'refused', code } as const;
      expect(run.at(at, { type: 'renewFailed', work: 2, failure })).toMatchObject([
        { type: 'login', reason: 'renewal-refused' },
      ]);
      expect(run.state.token?.serial).toBe(1);
    },
  );

  it('retries a renewal with exponential backoff in an outage, then alternates logins and renewals', () => {
    const run = new Run();
    run.open({});
    const failure = { kind: 'transient', code: 'SEALED' } as const;
    const actions: string[] = [];
    let at = run.state.wakeMs;
    const waits: number[] = [];
    while (at < hour) {
      const [effect] = run.at(at, { type: 'tick' });
      actions.push(effect?.type ?? '');
      const type = effect?.type === 'login' ? 'loginFailed' : 'renewFailed';
      run.at(at, { type, work: run.state.lastWork, failure });
      expect(run.state.condition).toBe('degraded');
      waits.push(run.state.wakeMs - at);
      at = run.state.wakeMs;
    }
    expect(waits.slice(0, 4)).toEqual([125, 250, 500, 1000]);
    expect(Math.max(...waits)).toBe(15_000);
    expect(actions[0]).toBe('renew');
    // In the token's last seconds, the renewals are closer together than the logins.
    expect(waits.at(-1)).toBeLessThanOrEqual(500);
    const alternating = actions.slice(actions.indexOf('login'), actions.lastIndexOf('login'));
    expect(alternating.length).toBeGreaterThan(20);
    expect(alternating).toEqual(alternating.map((_, index) => (index % 2 === 0 ? 'login' : 'renew')));
    run.at(hour, { type: 'tick' });
    expect(run.state.condition).toBe('expired');
  });

  it.each([6, 60, 120])('logs in before a token with a TTL of %i s expires if renewals fail', seconds => {
    const run = new Run();
    run.open({ ttlMs: seconds * 1000 });
    const failure = { kind: 'transient', code: 'SERVER_ERROR' } as const;
    let at = run.state.wakeMs;
    let [effect] = run.at(at, { type: 'tick' });
    while (effect?.type === 'renew') {
      run.at(at, { type: 'renewFailed', work: run.state.lastWork, failure }, { jitter: 0.99 });
      at = run.state.wakeMs;
      [effect] = run.at(at, { type: 'tick' });
    }
    expect(effect).toMatchObject({ type: 'login', reason: 'renewal-failing' });
    expect(at / 1000 / seconds).toBeCloseTo(0.85);
  });

  it.each([60, 120, 3600])(
    'retries the renewal of a token with a TTL of %i s until 85 percent of the TTL has passed',
    seconds => {
      const run = new Run();
      run.open({ ttlMs: seconds * 1000 });
      const failure = { kind: 'transient', code: 'NO_ACTIVE_NODE' } as const;
      let lastRenewalMs = 0;
      for (
        let at = run.state.wakeMs;
        run.at(at, { type: 'tick' })[0]?.type === 'renew';
        at = run.state.wakeMs
      ) {
        run.at(at, { type: 'renewFailed', work: run.state.lastWork, failure }, { jitter: 0.99 });
        lastRenewalMs = at;
      }
      expect(seconds * 850 - lastRenewalMs).toBeLessThanOrEqual(500);
    },
  );

  it('waits at least as long as Retry-After says', () => {
    const run = new Run();
    run.open({});
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    const failure = { kind: 'transient', code: 'RATE_LIMITED', retryAfterMs: 7000 } as const;
    run.at(at, { type: 'renewFailed', work: 2, failure });
    expect(run.state.wakeMs).toBe(at + 7000);
  });

  it('waits 15 minutes at most, whatever Retry-After says', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    const failure = { kind: 'transient', code: 'RATE_LIMITED', retryAfterMs: 86_400_000 } as const;
    run.at(0, { type: 'loginFailed', work: 1, failure });
    expect(run.state.wakeMs).toBe(900_000);
  });

  it('logs in at once on login(), even during the backoff after a lockout', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    run.at(0, { type: 'loginFailed', work: 1, failure: { kind: 'denied', code: 'PERMISSION_DENIED' } });
    expect(run.at(1, { type: 'wanted' })).toEqual([{ type: 'refuseCallers' }]);
    expect(run.at(2, { type: 'ask' })).toEqual([{ type: 'login', work: 2, reason: 'asked' }]);
  });

  it('logs in early, when a limited-use token has a fifth of its uses left', () => {
    const run = new Run();
    run.open({ uses: 50 });
    expect(run.at(1, { type: 'spent', serial: 1, uses: 11 })).toEqual([]);
    expect(run.at(2, { type: 'spent', serial: 1, uses: 10 })).toEqual([
      { type: 'login', work: 2, reason: 'uses' },
    ]);
  });

  it('looks up and renews an externally issued token when the clock jumps past its expiry', () => {
    const run = new Run();
    run.open({ replaceable: false });
    expect(run.at(1, { type: 'jumped', byMs: 2 * hour })).toEqual([
      { type: 'probe', serial: 1 },
      { type: 'renew', serial: 1, work: 2 },
    ]);
  });

  it('retries a failed login within 2 s while requests wait for a token, but not before Retry-After', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    const failure = { kind: 'transient', code: 'SEALED' } as const;
    let at = 0;
    for (let attempt = 0; attempt < 20; attempt++) {
      run.at(
        at,
        { type: 'loginFailed', work: run.state.lastWork, failure },
        { waiting: true, jitter: 0.999 },
      );
      expect(run.state.wakeMs - at).toBeLessThan(2000);
      at = run.state.wakeMs;
      run.at(at, { type: 'tick' });
    }
    const limited = { ...failure, retryAfterMs: 60_000 };
    run.at(at, { type: 'loginFailed', work: run.state.lastWork, failure: limited }, { waiting: true });
    run.at(at, { type: 'wanted' }, { waiting: true });
    expect(run.state.wakeMs).toBe(at + 60_000);
  });

  it('does not retry a failed login sooner for 1000 waiting requests than for one', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    for (let failures = 0; failures < 12; failures++) {
      const failure = { kind: 'transient', code: 'SEALED' } as const;
      const at = run.state.wakeMs === Number.POSITIVE_INFINITY ? 0 : run.state.wakeMs;
      run.at(at, { type: 'tick' });
      run.at(at, { type: 'loginFailed', work: run.state.lastWork, failure });
    }
    const failedAt = run.state.wakeMs - 15_000;
    for (let callers = 0; callers < 1000; callers++) {
      run.at(failedAt, { type: 'wanted' }, { waiting: true, jitter: callers / 1000 });
    }
    expect(run.state.wakeMs).toBe(failedAt + 1000);
  });

  it('fails requests at once after the credentials are rejected, without another login', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    const failure = { kind: 'rejected', code: 'CREDENTIALS_REJECTED' } as const;
    expect(kinds(run.at(0, { type: 'loginFailed', work: 1, failure }))).toEqual(['refuseCallers']);
    expect(run.state.loginsRejected).toBe(true);
    expect(kinds(run.at(1, { type: 'wanted' }, { waiting: true }))).toEqual(['refuseCallers']);
  });

  it('schedules no login after the rejection of credentials that cannot change, until login() is called', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    run.at(0, { type: 'loginFailed', work: 1, failure: { kind: 'hopeless', code: 'CREDENTIALS_REJECTED' } });
    expect(run.state.wakeMs).toBe(Number.POSITIVE_INFINITY);
    expect(kinds(run.at(5, { type: 'ask' }))).toEqual(['login']);
  });

  it.each([
    ['expires', 'tick'],
    ['is found revoked', 'lost'],
  ] as const)('schedules no login after a permanent login failure, even when the token %s', (_what, type) => {
    const run = new Run();
    run.open({ renewable: false });
    run.at(run.state.wakeMs, { type: 'tick' });
    const failure = { kind: 'hopeless', code: 'APPROVAL_PENDING' } as const;
    run.at(hour * 0.7, { type: 'loginFailed', work: 2, failure });
    expect(run.state.condition).toBe('degraded');
    expect(kinds(run.at(hour, type === 'tick' ? { type } : { type, serial: 1 }))).not.toContain('login');
    expect(run.state).toMatchObject({
      token: undefined,
      work: undefined,
      lastFailure: failure,
    } satisfies Partial<RenewalState>);
    expect(run.state.wakeMs).toBe(Number.POSITIVE_INFINITY);
    expect(kinds(run.at(2 * hour, { type: 'wanted' }, { waiting: true }))).toEqual(['refuseCallers']);
    expect(kinds(run.at(3 * hour, { type: 'changed' }))).toEqual(['login']);
  });

  it('keeps renewing the token after a permanent login failure, and reports that failure until login() is called', () => {
    const run = new Run();
    run.open({});
    run.at(1000, { type: 'ask' });
    const failure = { kind: 'hopeless', code: 'APPROVAL_PENDING' } as const;
    run.at(1000, { type: 'loginFailed', work: 2, failure });
    const renewal = run.state.wakeMs;
    expect(renewal).toBe(hour * renewalFraction(0.5));
    expect(kinds(run.at(renewal, { type: 'tick' }))).toEqual(['renew']);
    run.at(renewal, { type: 'renewFailed', work: 3, failure: sealed });
    expect(run.state.lastFailure).toBe(failure);
    // Past the time at which a login would be tried instead.
    expect(kinds(run.at(hour * 0.95, { type: 'tick' }))).toEqual(['renew']);
    run.at(hour * 0.95, {
      type: 'renewDone',
      work: 4,
      grant: granted(hour * 0.95, { ttlMs: hour / 2, renewable: false }),
    });
    expect(run.state).toMatchObject({
      condition: 'degraded',
      lastFailure: failure,
      loginsRejected: true,
    } satisfies Partial<RenewalState>);
    // The token is no longer renewable, so a login would normally be next.
    expect(run.state.wakeMs).toBe(hour * 1.45);
    expect(kinds(run.at(hour * 1.45, { type: 'tick' }))).toEqual(['retire', 'expired']);
    expect(kinds(run.at(hour * 2, { type: 'ask' }))).toEqual(['login']);
    run.at(hour * 2, { type: 'loginDone', work: 5, grant: granted(hour * 2) });
    expect(run.state).toMatchObject({
      condition: 'fresh',
      loginsRejected: false,
      lastFailure: undefined,
    } satisfies Partial<RenewalState>);
  });

  it.each(['transient', 'rejected', 'denied', 'hopeless'] as const)(
    'keeps renewing a valid token after a call of login() fails (failure class: %s)',
    kind => {
      const run = new Run();
      run.open({});
      run.at(1000, { type: 'ask' });
      run.at(1000, { type: 'loginFailed', work: 2, failure: { kind, code: 'LOGIN_FAILED' } });
      expect(run.state.wakeMs).toBe(hour * renewalFraction(0.5));
      expect(kinds(run.at(run.state.wakeMs, { type: 'tick' }))).toEqual(['renew']);
    },
  );

  it('replaces every later token by a login instead of renewing it, once a renewal has needed control group approval', () => {
    const run = new Run();
    run.open({});
    run.at(run.state.wakeMs, { type: 'tick' });
    const failure = { kind: 'refused', code: 'APPROVAL_PENDING' } as const;
    expect(kinds(run.at(hour * 0.7, { type: 'renewFailed', work: 2, failure }))).toEqual(['login']);
    for (let work = 3; work < 10; work++) {
      const atMs = work * hour;
      run.at(atMs, { type: 'loginDone', work, grant: granted(atMs) });
      expect(kinds(run.at(run.state.wakeMs, { type: 'tick' }))).toEqual(['login']);
    }
  });

  it('aborts a renewal when login() is called', () => {
    const run = new Run();
    run.open({});
    expect(kinds(run.at(hour * 0.7, { type: 'tick' }))).toEqual(['renew']);
    const renewal = run.state.lastWork;
    expect(kinds(run.at(hour * 0.7 + 5, { type: 'ask' }))).toEqual(['abort', 'login']);
    expect(run.at(hour * 0.7 + 9, { type: 'renewDone', work: renewal, grant: granted(hour * 0.7) })).toEqual(
      [],
    );
    expect(run.state.work?.kind).toBe('login');
  });

  it('backs off for up to 30 s after the first denied login, and for up to five minutes after later ones', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    let at = 0;
    const waits: number[] = [];
    for (let attempt = 0; attempt < 8; attempt++) {
      const failure = { kind: 'denied', code: 'PERMISSION_DENIED' } as const;
      run.at(at, { type: 'loginFailed', work: run.state.lastWork, failure }, { waiting: true });
      run.at(at, { type: 'wanted' }, { waiting: true });
      waits.push(run.state.wakeMs - at);
      at = run.state.wakeMs;
      run.at(at, { type: 'tick' });
    }
    expect(waits[0]).toBe(22_500);
    expect(waits.at(-1)).toBe(225_000);
  });

  it('logs in at once when a token is revoked, and backs off if each new token is also revoked right after its login', () => {
    const run = new Run();
    run.open({});
    let at = 60_000;
    expect(kinds(run.at(at, { type: 'lost', serial: 1 }))).toEqual(['retire', 'lost', 'login']);
    const waits: number[] = [];
    for (let serial = 2; serial < 14; serial++) {
      run.at(at, { type: 'loginDone', work: run.state.lastWork, grant: granted(at) });
      run.at(at, { type: 'lost', serial }, { waiting: true });
      expect(run.state.condition).toBe('revoked');
      if (run.state.work !== undefined) waits.push(0);
      else {
        waits.push(run.state.wakeMs - at);
        at = run.state.wakeMs;
        run.at(at, { type: 'tick' });
      }
    }
    expect(waits.slice(0, 4)).toEqual([0, 125, 250, 500]);
    expect(waits.at(-1)).toBe(15_000);
  });

  it.each([
    ['a token that lasted until its scheduled replacement', { renewable: false }],
    ['a token that was renewed', {}],
    ['a token that expired', { renewable: false }],
  ])('logs in without backoff at a second revocation if, between the two, it held %s', (what, grant) => {
    const run = new Run();
    const ttlMs = 20_000;
    run.open({ ttlMs, ...grant });
    run.at(1000, { type: 'lost', serial: 1 });
    run.at(1000, { type: 'loginDone', work: run.state.lastWork, grant: granted(1000, { ttlMs, ...grant }) });
    const atMs = run.state.wakeMs;
    run.at(atMs, { type: 'tick' });
    const work = run.state.lastWork;
    const { kind } = run.state.work ?? {};
    if (what === 'a token that expired') {
      run.at(atMs, { type: 'loginFailed', work, failure: { kind: 'transient', code: 'SEALED' } });
      run.at(40_000, { type: 'tick' });
      const next = { type: 'loginDone', work: run.state.lastWork, grant: granted(40_000) } as const;
      run.at(40_000, next);
    } else {
      const type = kind === 'renew' ? 'renewDone' : 'loginDone';
      run.at(atMs, { type, work, grant: granted(atMs, { ttlMs, ...grant }) });
    }
    const { lastSerial } = run.state;
    expect(kinds(run.at(41_000, { type: 'lost', serial: lastSerial }))).toContain('login');
  });

  it('sends one token lookup, however many requests with that token get a 403', () => {
    const run = new Run();
    run.open({});
    expect(kinds(run.at(1, { type: 'refused', serial: 1 }))).toEqual(['probe']);
    expect(run.at(1, { type: 'refused', serial: 1 })).toEqual([]);
    expect(run.at(2, { type: 'probeDone', serial: 1, alive: true, grant: undefined })).toEqual([
      { type: 'verdict', serial: 1, alive: true },
    ]);
    expect(run.state.condition).toBe('fresh');
  });

  it('ignores the result of a token lookup if the token was replaced meanwhile', () => {
    const run = new Run();
    run.open({});
    run.at(1, { type: 'refused', serial: 1 });
    run.at(2, { type: 'ask' });
    expect(run.at(3, { type: 'loginDone', work: 2, grant: granted(2) })).toEqual([
      { type: 'verdict', serial: 1, alive: false },
      { type: 'adopt', serial: 2, reason: 'asked' },
      { type: 'retire', serial: 1, alive: true },
    ]);
    expect(run.at(4, { type: 'probeDone', serial: 1, alive: true, grant: undefined })).toEqual([]);
  });

  it("subtracts a clock jump from the token's TTL, and then corrects the TTL by a token lookup", () => {
    const run = new Run();
    run.open({});
    expect(kinds(run.at(1000, { type: 'jumped', byMs: 600_000 }))).toEqual(['probe']);
    expect(run.state.token?.expiresMs).toBe(hour - 600_000);
    run.at(1010, { type: 'probeDone', serial: 1, alive: true, grant: { sentMs: 1000, ttlMs: hour - 1000 } });
    expect(run.state.token?.expiresMs).toBe(hour);
  });

  it('logs in when the machine slept past the expiry of the token', () => {
    const run = new Run();
    run.open({});
    expect(kinds(run.at(1000, { type: 'jumped', byMs: 8 * hour }))).toEqual(['withdraw', 'expired', 'login']);
  });

  it('aborts a login that hangs, and schedules a retry', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    expect(run.state.wakeMs).toBe(10_000);
    expect(kinds(run.at(10_000, { type: 'tick' }))).toEqual(['abort', 'timedOut']);
    expect(run.state.wakeMs).toBe(10_125);
    expect(run.at(10_050, { type: 'loginDone', work: 1, grant: granted(0) })).toEqual([{ type: 'discard' }]);
  });

  it('revokes a token whose login completes after the session has closed', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    expect(run.at(1, { type: 'close' })).toEqual([]);
    expect(run.at(2, { type: 'loginDone', work: 1, grant: granted(0) })).toEqual([{ type: 'discard' }]);
    expect(run.at(3, { type: 'close' })).toEqual([]);
  });

  it('keeps an externally issued token until it expires, and only then logs in to fetch a new one', () => {
    const run = new Run();
    run.open({ replaceable: false, renewable: false });
    expect(run.state.wakeMs).toBe(hour);
    expect(kinds(run.at(hour, { type: 'tick' }))).toEqual(['retire', 'expired', 'login']);
  });

  it('does not assume that the maximum TTL is reached when a renewal grants less than the requested increment', () => {
    const run = new Run({ incrementMs: 10 * hour });
    run.open({});
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    run.at(at, { type: 'renewDone', work: 2, grant: granted(at, { ttlMs: hour }) });
    expect(run.state.token?.ttlState).toBe('full');
  });

  it('lets a request use a token that has only one use', () => {
    const run = new Run();
    expect(kinds(run.open({ uses: 1 }))).toEqual(['adopt']);
    expect(usable(run.state.token, 0)).toBe(true);
  });

  it('does not revoke a limited-use token that has no uses left', () => {
    const run = new Run();
    run.open({ uses: 1 });
    run.at(1, { type: 'spent', serial: 1, uses: 0 });
    expect(run.at(2, { type: 'close' })).toEqual([{ type: 'retire', serial: 1, alive: false }]);
  });

  it('keeps backing off after a failed login when a request consumes another use of a limited-use token', () => {
    const run = new Run();
    run.open({ uses: 50 });
    run.at(1, { type: 'spent', serial: 1, uses: 10 });
    run.at(2, { type: 'loginFailed', work: 2, failure: sealed });
    expect(run.at(3, { type: 'spent', serial: 1, uses: 9 })).toEqual([]);
  });

  it.each<[Event['type'], Event, Partial<Grant>]>([
    ['lost', { type: 'lost', serial: 1 }, {}],
    ['refused', { type: 'refused', serial: 1 }, {}],
    ['spent', { type: 'spent', serial: 1, uses: 0 }, { uses: 50 }],
  ])('ignores a revocation, 403 or use of an already replaced token (event "%s")', (_, event, grant) => {
    const run = new Run();
    run.open(grant);
    run.at(1, { type: 'ask' });
    run.at(1, { type: 'loginDone', work: 2, grant: granted(1, grant) });
    const before = run.state;
    expect([run.at(2, event), run.state]).toEqual([[], before]);
  });

  it.each<[Event['type'], Event]>([
    ['renewDone', { type: 'renewDone', work: 2, grant: granted(0, { ttlMs: 0 }) }],
    ['renewFailed', { type: 'renewFailed', work: 2, failure: notRenewable }],
  ])('ignores a late "%s" event from a renewal that has timed out', (_, event) => {
    const run = new Run();
    run.open({});
    for (let ticks = 0; ticks < 3; ticks++) run.at(run.state.wakeMs, { type: 'tick' });
    const before = run.state;
    expect(before.work).toMatchObject({ kind: 'renew', id: 3 });
    expect([run.at(before.wakeMs - 1, event), run.state]).toEqual([[], before]);
  });

  it('looks up an externally issued token whose renewal is rejected, and keeps it until it expires', () => {
    const run = new Run();
    run.open({ replaceable: false });
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    expect(kinds(run.at(at, { type: 'renewFailed', work: 2, failure: notRenewable }))).toEqual(['probe']);
    run.at(at, { type: 'probeDone', serial: 1, alive: true, grant: undefined });
    expect(run.state.wakeMs).toBe(hour);
  });

  it('retries a failed login with a new externally issued token as soon as the old token cannot be renewed', () => {
    const run = new Run();
    run.open({ replaceable: false });
    run.at(0.7 * hour, { type: 'changed' });
    run.at(0.7 * hour, { type: 'loginFailed', work: 2, failure: sealed });
    const at = run.state.wakeMs;
    expect(kinds(run.at(at, { type: 'tick' }))).toEqual(['renew']);
    expect(kinds(run.at(at, { type: 'renewFailed', work: 3, failure: notRenewable }))).toEqual([
      'probe',
      'login',
    ]);
  });

  it('still renews the new token after the renewal of the previous token was rejected', () => {
    const run = new Run();
    run.open({});
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    run.at(at, { type: 'renewFailed', work: 2, failure: notRenewable });
    run.at(at, { type: 'loginDone', work: 3, grant: granted(at) });
    expect(kinds(run.at(run.state.wakeMs, { type: 'tick' }))).toEqual(['renew']);
  });

  it.each([
    ['waits for the backoff if the auth method can lock users out', {}, []],
    ['logs in at once if the auth method has no lockout', { noLockout: true }, ['login']],
  ])('with new credentials after a denied login, %s', (_, lockout, effects) => {
    const run = new Run();
    run.at(0, { type: 'open' });
    run.at(0, {
      type: 'loginFailed',
      work: 1,
      failure: { kind: 'denied', code: 'LOGIN_FAILED', ...lockout },
    });
    expect(kinds(run.at(1, { type: 'changed' }))).toEqual(effects);
  });

  it('subtracts a system suspend during a login from the lifetime of the new token', () => {
    const run = new Run();
    run.at(0, { type: 'open' });
    run.at(1, { type: 'jumped', byMs: 200_000 });
    run.at(2, { type: 'jumped', byMs: 400_000 });
    run.at(3, { type: 'loginDone', work: 1, grant: granted(0) });
    expect(run.state.token?.expiresMs).toBe(hour - 600_000);
  });

  it('logs in instead of renewing when a suspend has used up nearly all of the lifetime', () => {
    const run = new Run();
    run.open({});
    expect(kinds(run.at(1, { type: 'jumped', byMs: 0.9 * hour }))).toEqual(['probe', 'login']);
  });

  it.each([
    ['has limited uses', { uses: 50 }],
    ['never expires', { ttlMs: 0 }],
  ])('does not look up a token that %s after a clock jump', (_, grant) => {
    const run = new Run();
    run.open(grant);
    expect(run.at(1, { type: 'jumped', byMs: 600_000 })).toEqual([]);
  });

  it('sums two system suspends in the unconfirmedSuspendMs field of an externally issued token', () => {
    const run = new Run();
    run.open({ replaceable: false });
    for (const atMs of [1, 2]) run.at(atMs, { type: 'jumped', byMs: 600_000 });
    expect(run.state.token?.unconfirmedSuspendMs).toBe(1_200_000);
  });

  it.each<[string, readonly Event[], number | undefined, number]>([
    ['ignores a shorter TTL from the token lookup after a 403', [denial], hour / 2, hour],
    ['ignores a shorter TTL from the token lookup after two 403s', [denial, denial], hour / 2, hour],
    ['uses the TTL from a token lookup after a 403 and a clock jump', [denial, jump], hour / 2, hour / 2],
    ['keeps the expiry if the lookup after a clock jump has no TTL', [jump], undefined, hour - 600_000],
  ])('%s', (_, events, ttlMs, expiresMs) => {
    const run = new Run();
    run.open({});
    for (const event of events) run.at(0, event);
    const grant = ttlMs === undefined ? undefined : { sentMs: 0, ttlMs };
    run.at(1, { type: 'probeDone', serial: 1, alive: true, grant });
    expect(run.state.token?.expiresMs).toBe(expiresMs);
  });

  it('reschedules the renewal when the lookup after a clock jump finds a shorter TTL', () => {
    const run = new Run();
    run.open({});
    run.at(0, jump);
    run.at(1, { type: 'probeDone', serial: 1, alive: true, grant: { sentMs: 0, ttlMs: 60_000 } });
    expect(run.state.wakeMs).toBeCloseTo(40_000);
  });

  it('reports a token as invalid if the token expires during the lookup that follows a 403', () => {
    const run = new Run();
    run.open({ ttlMs: 5000, renewable: false, replaceable: false });
    run.at(1, denial);
    expect(run.at(5000, { type: 'tick' })).toContainEqual({ type: 'verdict', serial: 1, alive: false });
  });

  it('renews the token after a suspend even while it backs off from a denied login, and still reports the denial', () => {
    const run = new Run({ deniedMinMs: hour, deniedMaxMs: hour });
    run.open({ replaceable: false });
    run.at(0, { type: 'changed' });
    const failure = { kind: 'denied', code: 'LOGIN_FAILED' } as const;
    run.at(0, { type: 'loginFailed', work: 2, failure }, { jitter: 0.99 });
    expect(kinds(run.at(1, { type: 'jumped', byMs: 0.7 * hour }))).toEqual(['probe', 'renew']);
    run.at(2, { type: 'renewFailed', work: 3, failure: sealed });
    expect(run.state.lastFailure).toBe(failure);
  });

  it('delays a login with new credentials until the Retry-After of a failed renewal has passed, even if a later renewal succeeded', () => {
    const run = new Run();
    run.open({ replaceable: false });
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    run.at(at, { type: 'renewFailed', work: 2, failure: { ...sealed, retryAfterMs: 120_000 } });
    run.at(at, jump);
    run.at(at, { type: 'renewDone', work: 3, grant: granted(at) });
    expect(run.at(at, { type: 'changed' })).toEqual([]);
    expect(kinds(run.at(at + 120_000, { type: 'tick' }))).toContain('login');
  });

  it('applies separate timeouts to a login (loginMs) and to a renewal (operationMs)', () => {
    const run = new Run({ loginMs: 120_000 });
    run.at(0, { type: 'open' });
    expect(run.state.wakeMs).toBe(120_000);
    run.at(0, { type: 'loginDone', work: 1, grant: granted(0) });
    const at = run.state.wakeMs;
    run.at(at, { type: 'tick' });
    expect(run.state.wakeMs).toBe(at + 10_000);
  });

  it('doubles the upper bound of its jittered backoff with each failure, up to the maximum', () => {
    expect([1, 2, 3, 4, 5].map(failures => backoffMs(failures, 100, 1000, 0.999))).toEqual([
      99.9, 199.8, 399.6, 799.2, 999,
    ]);
    expect(backoffMs(5000, 100, 1000, 0.5)).toBe(500);
    expect(backoffMs(1, 100, 1000, 0)).toBe(25);
  });
});

const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 3000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_261_125);

/** The next event: time passes, work succeeds, fails or hangs, a token is revoked, or a request arrives. */
const randomEvent = fc.record({
  afterMs: fc.oneof(
    { weight: 4, arbitrary: fc.constant(-1) }, // Until the state machine's next timer.
    fc.integer({ min: 0, max: 5000 }),
    fc.integer({ min: 0, max: 20 * 60_000 }),
  ),
  jitter: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }),
  waiting: fc.boolean(),
  what: fc.oneof(
    { weight: 4, arbitrary: fc.constant('tick' as const) },
    { weight: 6, arbitrary: fc.constant('workDone' as const) },
    { weight: 3, arbitrary: fc.constant('workFailed' as const) },
    fc.constantFrom(
      'wanted',
      'refused',
      'lost',
      'probeDone',
      'changed',
      'ask',
      'spent',
      'jumped',
      'oldWorkDone',
      'close',
    ),
  ),
  failure: fc.record({
    kind: fc.constantFrom('transient', 'refused', 'rejected', 'unchanged', 'denied', 'hopeless'),
    code: fc.constantFrom('SEALED', 'NETWORK', 'PERMISSION_DENIED', 'RATE_LIMITED'),
    retryAfterMs: fc.option(fc.integer({ min: 0, max: 120_000 }), { nil: undefined, freq: 5 }),
  }),
  alive: fc.constantFrom(true, false, undefined),
  ttlMs: fc.constantFrom(0, 1000, 2000, 20_000, 60_000, 3_600_000, 2_764_800_000, 1e15),
  renewable: fc.boolean(),
  uses: fc.option(fc.integer({ min: 1, max: 20 }), { nil: undefined, freq: 4 }),
  batch: fc.boolean(),
  replaceable: fc.boolean(),
  byMs: fc.integer({ min: 2000, max: 3_600_000 }),
});

type RandomEvent = typeof randomEvent extends fc.Arbitrary<infer Value> ? Value : never;

function eventOf(drawn: RandomEvent, state: RenewalState, nowMs: number): Event | undefined {
  const { what, failure, ttlMs, renewable, uses, batch, replaceable } = drawn;
  const { work, token, probe } = state;
  const grant = { sentMs: nowMs, ttlMs, renewable: renewable && !batch, uses, batch, replaceable };
  switch (what) {
    case 'workDone':
      return work && { type: work.kind === 'login' ? 'loginDone' : 'renewDone', work: work.id, grant };
    case 'workFailed':
      return (
        work && {
          type: work.kind === 'login' ? 'loginFailed' : 'renewFailed',
          work: work.id,
          failure:
            work.kind === 'login' && failure.kind === 'refused' ? { ...failure, kind: 'transient' } : failure,
        }
      );
    case 'oldWorkDone':
      return { type: 'loginDone', work: state.lastWork - 1, grant };
    case 'refused':
    case 'lost':
      return token && { type: what, serial: token.serial };
    case 'spent':
      return token?.uses === undefined
        ? undefined
        : { type: what, serial: token.serial, uses: token.uses - 1 };
    case 'probeDone':
      return (
        probe && { type: what, serial: probe.serial, alive: drawn.alive, grant: { sentMs: nowMs, ttlMs } }
      );
    case 'jumped':
      return { type: what, byMs: drawn.byMs };
    default:
      return { type: what };
  }
}

/** `expect` is slower than the state machine, and each run checks hundreds of invariants. */
function must(holds: boolean, invariant: string): void {
  if (!holds) throw new Error(`broken: ${invariant}`);
}

describe(`the invariants of the renewal state machine, in ${trials} runs`, { tags: 'heavy' }, () => {
  it('hold for random events: no concurrent logins, no renewal after expiry, no timer after close', {
    timeout: 600_000,
  }, async () => {
    console.log(`renewal invariants: ${trials} runs, seed ${seed}`);
    await fc.assert(
      fc.property(
        fc.array(randomEvent, { minLength: 1, maxLength: 60 }),
        fc.double({ min: 0, max: 0.999, noNaN: true }),
        (history, phase) => {
          const run = new Run({ phase });
          let nowMs = 0;
          let running: 'login' | 'renew' | undefined;
          let closed = false;
          let hopeless = false;
          const checkEffects = (
            effects: readonly RenewalEffect[],
            before: RenewalState,
            event: string,
          ): void => {
            for (const effect of effects) {
              if (closed && event !== 'close') must(effect.type === 'discard', 'no effect after close');
              if (effect.type === 'abort') running = undefined;
              if (effect.type === 'login') {
                must(!hopeless, 'no automatic login after a permanent failure');
                must(running === undefined, 'never two logins in flight');
                must(nowMs >= run.state.notBeforeMs, 'no login before Retry-After has passed');
                running = 'login';
              }
              if (effect.type === 'renew') {
                must(running === undefined, 'never a renewal beside a login');
                must(nowMs < (run.state.token?.expiresMs ?? 0), 'never a renewal after expiry');
                must(
                  run.state.token?.renewable === true && mayLookUp(run.state.token),
                  'no renewal of batch or limited tokens',
                );
                running = 'renew';
              }
              if (effect.type === 'probe')
                must(run.state.token?.batch !== true, 'no lookup of a batch token');
              if (effect.type === 'adopt' && before.token !== undefined && before.token.expiresMs > nowMs) {
                must(
                  effects.some(other => other.type === 'retire' && other.serial === before.token?.serial),
                  'a replaced token is retired',
                );
              }
            }
          };
          checkEffects(run.at(0, { type: 'open' }), initialRenewal, 'open');
          for (const drawn of history) {
            // Ticks are punctual, so no deadline of the state machine passes unnoticed.
            const nextTickMs = Math.min(run.state.wakeMs, nowMs + 1e12);
            const untilMs = drawn.afterMs < 0 ? nextTickMs : nowMs + drawn.afterMs;
            while (run.state.wakeMs <= untilMs && nowMs <= run.state.wakeMs && !closed) {
              nowMs = Math.max(nowMs, run.state.wakeMs);
              const before = run.state;
              checkEffects(run.at(nowMs, { type: 'tick' }, drawn), before, 'tick');
              if (run.state.wakeMs <= nowMs) throw new Error('a tick did not advance wakeMs');
            }
            nowMs = Math.max(nowMs, untilMs);
            const before = run.state;
            const event = eventOf(drawn, before, nowMs);
            if (event === undefined) continue;
            if (
              ['loginDone', 'loginFailed', 'renewDone', 'renewFailed'].includes(event.type) &&
              drawn.what !== 'oldWorkDone'
            )
              running = undefined;
            if (event.type === 'ask' || event.type === 'changed') hopeless = false;
            const effects = run.at(nowMs, event, drawn);
            if (event.type === 'loginFailed' && drawn.what === 'workFailed')
              hopeless = event.failure.kind === 'hopeless';
            if (event.type === 'close') closed = true;
            checkEffects(effects, before, event.type);
            const { state } = run;
            if (closed) {
              must(state.wakeMs === Number.POSITIVE_INFINITY, 'no timer after close');
              continue;
            }
            must(state.work?.kind === running, 'state.work matches the work in flight');
            const { token, plan } = state;
            must(!token || !state.presumedExpired, 'no token is presumed expired beside a current one');
            if (usable(token, nowMs) && token.expiresMs < Infinity && state.work === undefined) {
              const isWorthIt = token.retryLeftMs === undefined || state.loginsRejected || !token.replaceable;
              const can = token.renewable && mayLookUp(token) && isWorthIt && !state.renewalNeedsApproval;
              const isPlanned =
                (plan.action === 'renew' && plan.atMs < Infinity) || state.renewAtMs < Infinity;
              must(!can || isPlanned, 'a renewable token has a renewal scheduled, even if logins fail');
            }
            // There is a usable token, a pending login, or a recorded failure.
            if (!usable(state.token, nowMs)) {
              const isLoginPending =
                state.work?.kind === 'login' || state.plan.atMs < Number.POSITIVE_INFINITY;
              must(isLoginPending || state.loginsRejected, 'never stuck without a token');
              must(
                isLoginPending || state.lastFailure !== undefined,
                'a missing token has a recorded failure',
              );
            }
            if (event.type === 'loginFailed') {
              const again = effects.some(({ type }) => type === 'login' || type === 'renew');
              must(!again, 'never a login at once after one that failed');
            }
            if (
              event.type === 'loginFailed' &&
              state.plan.atMs < Number.POSITIVE_INFINITY &&
              // An explicit login is not retried, so the plan is the one that the current token needs.
              state.plan.reason !== 'expiring' &&
              !state.loginsRejected
            ) {
              const bound = Math.max(
                run.config.maxDelayMs,
                state.notBeforeMs - nowMs,
                drawn.waiting ? 0 : run.config.maxDelayMs,
              );
              must(state.plan.atMs - nowMs <= bound, 'backoff within bounds');
              must(state.plan.atMs > nowMs, 'never a retry at once');
            }
          }
        },
      ),
      { numRuns: trials, seed },
    );
  });
});
