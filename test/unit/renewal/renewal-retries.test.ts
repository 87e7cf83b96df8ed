import { describe, expect, it } from 'vitest';
import {
  type Failure,
  type Grant,
  never,
  nextLoginMs,
  nextRequestMs,
  warnsOfMaximum,
} from '../../../src/renewal/state.ts';
import { granted, Run } from './run.ts';

const [minute, hour] = [60_000, 3_600_000];
const sealed: Failure = { kind: 'transient', code: 'SEALED' };
const denied: Failure = { kind: 'refused', code: 'PERMISSION_DENIED' };
const notRenewable: Failure = { kind: 'refused', code: 'INVALID_REQUEST' };
const wrongPassword: Failure = { ...notRenewable, wrongPassword: true };
const rejected: Failure = { kind: 'rejected', code: 'CREDENTIALS_REJECTED' };
const hopeless: Failure = { ...rejected, kind: 'hopeless' };

function opened(grant: Partial<Grant> = {}, run = new Run()): Run {
  run.open(grant);
  return run;
}

/** Wakes the state machine, and ends the login or renewal that it starts. Returns the time. */
function respond(run: Run, outcome: Failure | Partial<Grant>, atMs = run.state.wakeMs): number {
  run.at(atMs, { type: 'tick' });
  const { kind, id: work } = run.state.work!;
  if ('code' in outcome) run.at(atMs, { type: `${kind}Failed`, work, failure: outcome });
  else run.at(atMs, { type: `${kind}Done`, work, grant: granted(atMs, outcome) });
  return atMs;
}

/** Fails every request until the token expires. Returns the time that was left at each renewal. */
function failUntilExpiry(run: Run, failures: { renew: Failure; login: Failure }): number[] {
  const { expiresMs } = run.state.token!;
  const leftMs: number[] = [];
  for (let wakes = 0; run.state.wakeMs < expiresMs; wakes++) {
    if (wakes > 5000) throw new Error('the state machine does not wait');
    const atMs = run.state.wakeMs;
    run.at(atMs, { type: 'tick' });
    for (let count = 0; run.state.work && count < 3; count++) {
      if (run.state.work.kind === 'renew') leftMs.push(Math.round(expiresMs - atMs));
      respond(run, failures[run.state.work.kind], atMs);
    }
  }
  return leftMs;
}

describe('a rejected renewal', () => {
  it.each([
    ['a denial', denied, false],
    ['a denial', denied, true],
    ['a failure of the auth method', { ...notRenewable, declined: true }, false],
  ])('is retried after %s at half of the time left, if no login can help (%#)', (_, renew, replaceable) => {
    const run = opened({ ttlMs: 14_400, replaceable });
    expect(failUntilExpiry(run, { renew, login: hopeless })).toEqual([4800, 2400, 1200, 600]);
  });

  it.each([true, false])('is not retried if the token is not renewable (replaceable: %s)', replaceable => {
    const run = opened({ replaceable });
    expect(failUntilExpiry(run, { renew: notRenewable, login: hopeless })).toEqual([20 * minute]);
  });

  it('of a given token reports the failure of its last retry, and that no other is planned', () => {
    const run = opened({ replaceable: false });
    respond(run, denied);
    respond(run, notRenewable, 50 * minute);
    expect([run.state.lastFailure, nextRequestMs(run.state)]).toEqual([notRenewable, never]);
  });

  it('is not retried while logins only fail for an outage', () => {
    expect(failUntilExpiry(opened(), { renew: denied, login: sealed })).toEqual([20 * minute]);
  });

  it('backs off if its retry meets an outage', () => {
    const run = opened();
    respond(run, denied);
    respond(run, rejected, 40 * minute);
    const leftMs = failUntilExpiry(run, { renew: sealed, login: rejected });
    expect(leftMs.length).toBeGreaterThan(1);
    expect(leftMs.length).toBeLessThan(60);
  });

  it('resends a wrong password after 16, 32 and 64 minutes, and once just before the expiry', () => {
    const run = opened({ ttlMs: 750 * minute });
    expect(failUntilExpiry(run, { renew: wrongPassword, login: hopeless })).toEqual([
      ...[250, 234, 202, 138, 74, 10].map(minutes => minutes * minute),
      2000,
    ]);
  });
});

it('failing renewals back off between denied logins', () => {
  const run = opened({}, new Run({ deniedMinMs: hour, deniedMaxMs: hour }));
  const login = { kind: 'denied', code: 'PERMISSION_DENIED' } as const;
  expect(failUntilExpiry(run, { renew: { ...notRenewable, declined: true }, login }).length).toBeLessThan(
    120,
  );
});

describe('a token whose TTL was shortened without a warning', () => {
  function shortened(): { run: Run; deadlineMs: number } {
    const run = opened();
    return { run, deadlineMs: respond(run, { ttlMs: 30_000 }) + 20_000 };
  }

  it('stays in use, and is replaced after two thirds of that TTL if the next renewal hangs', () => {
    const { run, deadlineMs } = shortened();
    run.at(run.state.wakeMs, { type: 'tick' });
    expect(run.at(deadlineMs - 1, { type: 'tick' })).toEqual([]);
    expect(run.at(deadlineMs, { type: 'tick' })).toMatchObject([{ type: 'abort' }, { type: 'login' }]);
    expect(run.state.token?.expiresMs).toBe(deadlineMs + 10_000);
    expect(run.state.wakeMs).toBeGreaterThan(deadlineMs);
  });

  it('is still renewed if the process wakes up after that time', () => {
    const { run, deadlineMs } = shortened();
    expect(run.at(deadlineMs, { type: 'tick' })).toMatchObject([{ type: 'renew' }]);
    expect(run.at(deadlineMs + 1, { type: 'tick' })).toEqual([]);
  });

  it('waits for Retry-After before its replacement', () => {
    const { run, deadlineMs } = shortened();
    const atMs = respond(run, { kind: 'transient', code: 'RATE_LIMITED', retryAfterMs: 12_000 });
    run.at(deadlineMs, { type: 'tick' });
    expect(run.state.wakeMs).toBe(atMs + 12_000);
  });
});

describe('a token at its maximum TTL', () => {
  it('is recognized among other warnings', () => {
    expect(warnsOfMaximum({ warnings: ['other', 'TTL value is capped accordingly'] })).toBe(true);
  });

  it.each([
    [{ ttlMs: 5 * minute, warnsOfMaximum: true }, rejected],
    [{ ttlMs: hour }, undefined],
  ])('keeps the failure of its login until a renewal gains time (%j)', (grant, lastFailure) => {
    const run = opened();
    respond(run, { ttlMs: 20 * minute, warnsOfMaximum: true });
    do respond(run, rejected);
    while (run.state.plan.atMs < run.state.renewAtMs);
    respond(run, grant);
    expect(run.state.lastFailure).toEqual(lastFailure);
  });

  it.each([
    [{ ttlMs: 30 * minute, warnsOfMaximum: true }, 20 * minute],
    [{ ttlMs: hour }, 12 * minute],
  ])('ignores a low renewalFraction while replacing it gains no time (%j)', (grant, delayMs) => {
    const run = opened({ renewable: false }, new Run({ renewalFraction: 0.2 }));
    respond(run, { ttlMs: hour - run.state.wakeMs });
    const atMs = respond(run, grant);
    expect(run.state.wakeMs - atMs).toBeCloseTo(delayMs);
  });
});

describe('the reported time of the next request', () => {
  it('is that of the renewal while no login is planned', () => {
    const { state } = opened();
    expect([nextRequestMs(state), nextLoginMs(state)]).toEqual([state.wakeMs, never]);
  });

  it.each([
    [16 * minute, 16 * minute],
    [undefined, 125],
  ])('includes the time for which rejected credentials are withheld (%s ms)', (withheldMs, delayMs) => {
    const run = opened({ renewable: false });
    const atMs = respond(run, { ...rejected, withheldMs });
    expect(nextRequestMs(run.state)).toBe(atMs + delayMs);
  });
});
