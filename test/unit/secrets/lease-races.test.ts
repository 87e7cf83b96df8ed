import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Envelope } from '../../../src/core/envelope.ts';
import { sleep } from '../../../src/core/wait.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { appRole, openSession, VaultError } from '../../../src/index.ts';
import { type LeaseEvent, LeaseSet } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { leasedUser } from '../../support/leased-user.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';
import { ScriptedServer } from '../session/scripted-server.ts';

/** Returns credentials with the data `{ serial }`. The second response waits for `delay`. */
function credentials(delay?: () => Promise<unknown>, lease_duration = 3600) {
  let count = 0;
  const issue = vi.fn(async (): Promise<Envelope> => {
    const serial = ++count;
    if (serial === 2) await delay?.();
    return { lease_id: `app/${serial}`, lease_duration, renewable: true, data: { serial } } as Envelope;
  });
  return { name: 'app', issue };
}

/** A lease set that sends one request at a time. Revocations succeed, and `step` handles other requests. */
function leaseSet(step: Step = { status: 204 }, onEvent?: (event: LeaseEvent) => void) {
  const clock = new VirtualClock();
  const [revoke, other] = [scriptedTransport({ status: 204 }), scriptedTransport(step)];
  const transport: Transport = request => (request.path.endsWith('revoke') ? revoke : other)(request);
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock, random: () => 0.5 });
  const events: string[] = [];
  const leases = new LeaseSet(vault, {
    concurrency: 1,
    onEvent(event) {
      events.push(event.type);
      onEvent?.(event);
    },
  });
  return { clock, leases, events, revocations: revoke.sent, sent: other.sent };
}

describe('lease.revoke()', () => {
  it('after LeaseSet.close({ revoke: false }) revokes both the current and the replaced credentials', async () => {
    const { clock, leases, revocations } = leaseSet();
    const lease = await leases.issue(credentials());
    lease.hold();
    await clock.advance(30_000);
    lease.reissue();
    await clock.settle();
    await leases.close({ revoke: false });
    await lease.revoke();
    expect(revocations.map(({ body }) => JSON.parse(String(body)).lease_id)).toEqual(['app/1', 'app/2']);
  });

  it('during the lease lookup of ready({ verify: true }) causes no "lost" event and no reissue', async () => {
    const world = leaseSet(async () => {
      await sleep(clock, 500);
      return { status: 400, body: { errors: ['invalid lease'] } };
    });
    const clock: VirtualClock = world.clock;
    const lease = await world.leases.issue(credentials());
    const verified = failure(lease.ready({ verify: true }));
    await lease.revoke();
    await clock.advance(1000);
    expect([(await verified).code, world.events]).toEqual(['SESSION_CLOSED', ['issued', 'revoked']]);
  });

  it('in a listener of the "lost" event prevents a reissue, and leaves no timer', async () => {
    const { clock, leases } = leaseSet(undefined, ({ type }) => void (type === 'lost' && revoke()));
    const source = credentials();
    const lease = await leases.issue(source);
    const revoke = (): Promise<void> => lease.revoke();
    await clock.advance(30_000);
    lease.reissue();
    await clock.settle();
    expect([source.issue.mock.calls.length, clock.timers]).toEqual([1, 0]);
  });
});

describe('a lease set drops a request that timed out in its queue, and sends only the retry', () => {
  /** The only slot is taken until the first event of this type. The backoff after that event is still running. */
  async function blockedUntil(type: LeaseEvent['type']) {
    let unblock = (): void => {};
    const renewed = { body: { lease_duration: 600, renewable: true } };
    const world = leaseSet(renewed, event => void (event.type === type && unblock()));
    const blocking = await world.leases.issue(
      credentials(() => new Promise<void>(resolve => (unblock = resolve))),
    );
    await world.clock.advance(30_000);
    blocking.reissue();
    await blocking.revoke();
    return {
      ...world,
      timedOut: () => world.clock.advanceUntil(() => world.events.includes(type), 200_000, 250),
    };
  }

  it('when it renews a lease', async () => {
    const { clock, leases, sent, timedOut } = await blockedUntil('renewal-failed');
    await leases.issue(credentials(undefined, 600));
    await clock.advance(400_000);
    await timedOut();
    expect(sent).toEqual([]);
    await clock.advance(5000);
    expect(sent).toHaveLength(1);
  });

  it('when it requests new credentials', async () => {
    const { clock, leases, timedOut } = await blockedUntil('issue-failed');
    const lease = await leases.issue(credentials());
    await clock.advance(30_000);
    lease.reissue();
    await clock.advance(59_000);
    await timedOut();
    expect(lease.data).toEqual({ serial: 1 });
    await clock.advance(5000);
    expect(lease.data).toEqual({ serial: 2 });
  });
});

async function scriptedSession() {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  return { clock, server, session: await openSession(server.client(), method) };
}

it('a successful renewal does not cancel the retry of a failed reissue if a new login has replaced the token that owns the lease', async () => {
  const { clock, server, session } = await scriptedSession();
  const source = credentials(undefined, 600);
  const onEvent = ({ type }: LeaseEvent): void => void (type === 'renewed' && source.issue.mockReset());
  const lease = await new LeaseSet(session, { onEvent }).issue(source);
  const sealed = new VaultError('SEALED', 'sealed', { retryable: true });
  server.fault = what =>
    what.endsWith('leases/renew') ? { status: 503, errors: ['Vault is sealed'] } : undefined;
  source.issue.mockRejectedValue(sealed).mockImplementationOnce(async () => {
    await session.login();
    server.fault = () => undefined;
    throw sealed;
  });
  await clock.advance(540_000);
  expect(lease.data).toEqual({ serial: 2 });
});

it('credentials whose token was revoked while they were in transit are not passed to a listener', async () => {
  const { clock, server, session } = await scriptedSession();
  const lease = await new LeaseSet(session).issue(
    credentials(() => {
      server.killTokens();
      return session.vault.send({ route: 'GET /secret/data/app' });
    }),
  );
  const listener = vi.fn();
  lease.onChange(listener);
  await clock.advance(30_000);
  lease.reissue();
  await clock.advance(5000);
  expect(listener.mock.calls).toEqual([[{ serial: 3 }]]);
});

it.each([
  ['expires during the request, its result is revoked unused', '30s', 'user-3'],
  ['outlives the request, its result is used', '1h', 'user-2'],
] as const)('if a lease is reissued in an outage, and the token %s', async (_, tokenTtl, username) => {
  const { clock, server, users, user, timed } = await leasedUser({ ttl: '26s', tokenTtl });
  const listener = vi.fn();
  user.onChange(listener);
  server.isDown = true;
  await clock.advance(35_000);
  server.isDown = false;
  const [data] = await timed(user.ready());
  await clock.advance(1000);
  expect(data).toMatchObject({ username });
  expect(listener.mock.calls).toEqual([[data]]);
  expect([...users]).toEqual([username]);
});

describe('a lease issued before the session logged in again, while requests for new credentials are denied,', () => {
  it('is reported as lost when the old token expires', async () => {
    const { clock, server, events } = await leasedUser({ tokenTtl: '30s' });
    server.denies = true;
    await clock.advance(29_000);
    expect(events.map(({ type }) => type)).not.toContain('lost');
    await clock.advance(1000);
    expect(events.map(({ type }) => type)).toContain('lost');
  });

  it('does not cut short the backoff between requests for credentials when a renewal succeeds', async () => {
    const { clock, server, events, rotate } = await leasedUser({ ttl: '30s' });
    server.denies = true;
    await rotate();
    await clock.advance(60_000);
    const timesOf = (wanted: string): number[] =>
      events.filter(({ type }) => type === wanted).map(({ at }) => at.getTime());
    expect(timesOf('renewed')).not.toEqual([]);
    expect(timesOf('issue-failed').filter(atMs => timesOf('renewed').includes(atMs))).toEqual([]);
  });
});
