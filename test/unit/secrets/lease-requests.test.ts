import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Envelope } from '../../../src/core/envelope.ts';
import { abortable, sleep } from '../../../src/core/wait.ts';
import { appRole, openSession } from '../../../src/index.ts';
import { type LeaseEvent, LeaseSet, type LeaseSetOptions } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { leasedUser } from '../../support/leased-user.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type ScriptedResponse, type Step, scriptedTransport } from '../http/scripted-transport.ts';
import { ScriptedServer } from '../session/scripted-server.ts';

const path = 'db/creds/app';
const hang: Step = ({ signal }) => abortable<Error>({ signal }, () => () => {});

const sealed = { status: 503, body: { errors: ['Vault is sealed'] } };
const denied = { status: 403, body: { errors: ['1 error occurred:\n\t* permission denied\n\n'] } };

function issued(serial: number, data: object = { serial }, lease_duration = 100): ScriptedResponse {
  return { body: { lease_id: `${path}/${serial}`, lease_duration, renewable: true, data } };
}

/** A lease set with one script for each kind of request. By default, all of them succeed. */
function scripted(
  steps: Partial<Record<'issue' | 'renew' | 'revoke' | 'lookup', readonly Step[]>> = {},
  options: LeaseSetOptions = {},
) {
  const clock = new VirtualClock();
  let serial = 0;
  const issue = scriptedTransport(...(steps.issue ?? [() => issued(++serial)]));
  const renew = scriptedTransport(...(steps.renew ?? [issued(0)]));
  const revoke = scriptedTransport(...(steps.revoke ?? [{ status: 204 }]));
  const lookup = scriptedTransport(...(steps.lookup ?? [{ body: { data: {} } }]));
  const vault = new VaultClient({
    address: 'http://127.0.0.1:8200',
    transport: request => {
      const named = Object.entries({ renew, revoke, lookup }).find(([name]) => request.path.endsWith(name));
      return (named?.[1] ?? issue)(request);
    },
    clock,
    random: () => 0.5,
    retry: { attempts: 1 },
  });
  const events: LeaseEvent[] = [];
  const leases = new LeaseSet(vault, { ...options, onEvent: event => events.push(event) });

  /** Issues a lease, and has it replaced as soon as it is old enough. */
  async function reissued() {
    const lease = await leases.issue(path);
    await clock.advance(30_000);
    lease.reissue();
    await clock.settle();
    return lease;
  }

  return {
    clock,
    leases,
    events,
    reissued,
    issues: issue.sent,
    lookups: lookup.sent,
    renewals: renew.sent,
    revocations: revoke.sent,
  };
}

describe('a lease renewal', () => {
  it.each([
    ['10m', { increment: 600 }],
    [undefined, {}],
  ] as const)('with the option increment: %s sends the lease ID and %j', async (increment, fields) => {
    const { clock, leases, renewals } = scripted({}, { increment });
    const { leaseId } = await leases.issue(path);
    await clock.advance(75_000);
    expect(JSON.parse(String(renewals[0]?.body))).toEqual({ lease_id: leaseId, ...fields });
  });

  it('is sent within a minute after a machine suspend, even without a session or any use of the lease', async () => {
    const long = issued(1, {}, 3600);
    const { clock, leases, renewals } = scripted({ issue: [long], renew: [long] });
    await leases.issue(path);
    clock.sleepMachine(2_600_000);
    await clock.advance(60_000);
    expect(renewals).toHaveLength(1);
  });

  it('stays on schedule after a short suspend', async () => {
    const { clock, leases, renewals } = scripted();
    const lease = await leases.issue(path);
    clock.sleepMachine(40_000);
    expect(lease.usable).toBe(true);
    await clock.advance(35_000);
    expect(renewals).toHaveLength(1);
  });

  it('that succeeds clears the lease.problem of an earlier failed renewal', async () => {
    const { clock, leases, renewals } = scripted({ renew: [sealed, issued(1)] });
    const lease = await leases.issue(path);
    await clock.advance(60_000);
    await clock.advanceUntil(() => renewals.length > 0, 15_000);
    expect(lease.problem).toMatchObject({ code: 'SEALED' });
    await clock.advance(5000);
    expect(lease.problem).toBeUndefined();
  });

  it('that finds no lease makes the credentials unusable at once', async () => {
    const notFound = { status: 400, body: { errors: ['lease not found'] } };
    const { clock, leases } = scripted({ issue: [issued(1), hang], renew: [notFound] });
    const lease = await leases.issue(path);
    await clock.advance(75_000);
    expect(lease.usable).toBe(false);
  });

  it('that fails does not overwrite a pending control group approval in lease.problem', async () => {
    const wrap_info = { token: 'wrapping', accessor: 'accessor', ttl: 600, creation_path: path };
    const { clock, leases, events } = scripted({
      issue: [issued(1), { body: { wrap_info } }],
      renew: [sealed],
    });
    const lease = await leases.issue(path);
    await clock.advance(99_000);
    expect([events.at(-1)?.type, lease.problem]).toMatchObject([
      'renewal-failed',
      { code: 'APPROVAL_PENDING' },
    ]);
  });

  it('is aborted by revoke(), without a failure event', async () => {
    const { clock, leases, events, renewals } = scripted({ renew: [hang] });
    const lease = await leases.issue(path);
    await clock.advance(75_000);
    await lease.revoke();
    await clock.settle();
    expect(renewals[0]?.signal?.aborted).toBe(true);
    expect(events.map(({ type }) => type)).toEqual(['issued', 'revoked']);
  });
});

it.each([
  [400, 'lease expired', 2],
  [400, 'lease is expired', 2],
  [400, 'invalid lease', 2],
  [400, 'unknown field', 1],
  [500, 'storage: lease not found', 1],
])(
  'lease.ready({ verify: true }) reissues only if the lookup finds no lease (error: %i "%s", times issued: %i)',
  async (status, text, serial) => {
    const { leases } = scripted({ lookup: [{ status, body: { errors: [text] } }] });
    const lease = await leases.issue(path);
    expect(await lease.ready({ verify: true })).toEqual({ serial });
  },
);

describe('lease.ready()', () => {
  it('sends no lease lookup without verify: true', async () => {
    const { leases, lookups } = scripted();
    await (await leases.issue(path)).ready();
    expect(lookups).toEqual([]);
  });

  it('keeps new credentials if a late lookup finds that the old ones were revoked', async () => {
    const late = () => sleep(clock, 1000).then(() => ({ status: 400, body: { errors: ['invalid lease'] } }));
    const world = scripted({ lookup: [late] });
    const clock: VirtualClock = world.clock;
    const lease = await world.leases.issue(path);
    await clock.advance(30_000);
    const verified = lease.ready({ verify: true });
    lease.reissue();
    await clock.advance(5000);
    expect([await verified, world.issues.length]).toEqual([{ serial: 2 }, 2]);
  });

  it('throws a retryable TIMEOUT with its cause at timeoutMs, and not earlier', async () => {
    const { clock, reissued } = scripted({ issue: [issued(1), sealed] });
    const onError = vi.fn();
    (await reissued()).ready({ timeoutMs: 10_000 }).catch(onError);
    await clock.advance(9999);
    expect(onError).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(onError.mock.calls).toMatchObject([
      [{ code: 'TIMEOUT', retryable: true, cause: { code: 'SEALED' } }],
    ]);
  });

  it('shortens the backoff between failed requests for credentials only until the ready() call settles', async () => {
    const { clock, issues, reissued } = scripted({ issue: [issued(1), sealed] });
    const lease = await reissued();
    await clock.advance(120_000);
    async function requestsIn20s(): Promise<number> {
      const before = issues.length;
      await clock.advance(20_000);
      return issues.length - before;
    }
    const waiting = failure(lease.ready({ timeoutMs: 20_000 }));
    expect(await requestsIn20s()).toBeGreaterThan(15);
    await waiting;
    expect(await requestsIn20s()).toBeLessThan(5);
  });

  it('waits for a pending request for credentials instead of throwing the denial of an earlier one', async () => {
    const slow = () => sleep(clock, 5000).then(() => issued(2));
    const world = scripted({ issue: [issued(1), denied, slow] });
    const clock: VirtualClock = world.clock;
    const lease = await world.reissued();
    await clock.advanceUntil(() => world.issues.length === 3, 60_000, 500);
    const [data] = await Promise.all([lease.ready(), clock.advance(5000)]);
    expect(data).toEqual({ serial: 2 });
  });
});

describe('new credentials for a lease', () => {
  it('are accepted if they equal the old ones but have a new lease ID', async () => {
    const { reissued } = scripted({ issue: [issued(1, {}), issued(2, {})] });
    expect((await reissued()).leaseId).toBe(`${path}/2`);
  });

  it('are accepted under an unchanged lease ID if their data differs, even only in a 64-bit integer', async () => {
    const withId = (id: string) => ({
      body: `{"lease_id":"mock","lease_duration":100,"renewable":true,"data":{"id":${id}}}`,
    });
    const { reissued } = scripted({ issue: [withId('9007199254740993'), withId('9007199254740995')] });
    expect((await reissued()).data).toEqual({ id: 9007199254740995n });
  });

  it('are not requested twice if the first attempt timed out while it waited for a concurrency slot', async () => {
    const { clock, leases, issues } = scripted({}, { concurrency: 1 });
    let calls = 0;
    const issue = async () => {
      if (++calls === 2) await sleep(clock, 65_000);
      return issued(100 + calls, {}, 3600).body as Envelope;
    };
    const both = [await leases.issue({ name: 'slow', issue }), await leases.issue(path)];
    await clock.advance(30_000);
    for (const lease of both) lease.reissue();
    await clock.advance(70_000);
    expect(issues).toHaveLength(2);
  });

  it('are requested again after 60 s without a response, and the first request is aborted', async () => {
    const { clock, events, issues, reissued } = scripted({ issue: [issued(1), hang, issued(2)] });
    const lease = await reissued();
    await clock.advance(65_000);
    expect([lease.data, issues[1]?.signal?.aborted]).toEqual([{ serial: 2 }, true]);
    expect(events.filter(({ type }) => type.endsWith('failed'))).toMatchObject([
      { type: 'issue-failed', code: 'TIMEOUT', stale: true },
    ]);
  });

  it('are revoked if they arrive after their request has timed out and was replaced', async () => {
    const { clock, leases, revocations } = scripted();
    let serial = 0;
    const issue = async () => {
      const { body } = issued(++serial);
      if (serial === 2) await sleep(clock, 70_000);
      return body as Envelope;
    };
    const lease = await leases.issue({ name: 'app', issue });
    await clock.advance(30_000);
    lease.reissue();
    await clock.advance(70_000);
    expect([lease.data, String(revocations.at(-1)?.body)]).toEqual([
      { serial: 3 },
      `{"lease_id":"${path}/2"}`,
    ]);
  });

  it('are not passed to a listener if they have already expired when they arrive', async () => {
    const slow = () => sleep(clock, 2000).then(() => issued(2, { serial: 2 }, 1));
    const world = scripted({ issue: [issued(1), slow, issued(3)] });
    const clock: VirtualClock = world.clock;
    const listener = vi.fn();
    (await world.reissued()).onChange(listener);
    await clock.advance(30_000);
    expect(listener.mock.calls).toEqual([[{ serial: 3 }]]);
  });

  it('that cannot be issued cause "issue-failed" events without stale: true while the old credentials are valid', async () => {
    const { clock, events, leases } = scripted({ issue: [issued(1), sealed], renew: [sealed] });
    await leases.issue(path);
    await clock.advance(99_000);
    expect(events.map(({ type }) => type)).toContain('issue-failed');
    expect(events.filter(({ stale }) => stale)).toEqual([]);
  });

  it('throw PROTOCOL if the response has no lease_id', async () => {
    const { leases } = scripted({ issue: [{ body: { lease_duration: 100, renewable: true, data: {} } }] });
    expect((await failure(leases.issue(path))).code).toBe('PROTOCOL');
  });

  it('are rejected, without a revocation, if a caching proxy replays an old lease that is still in use', async () => {
    const { clock, leases, revocations } = scripted({ issue: [issued(1), issued(2), issued(1)] });
    const lease = await leases.issue(path);
    lease.hold();
    for (let round = 0; round < 2; round++) {
      await clock.advance(30_000);
      lease.reissue();
      await clock.settle();
    }
    expect([lease.leaseId, lease.problem, revocations]).toMatchObject([
      `${path}/2`,
      { code: 'PROTOCOL' },
      [],
    ]);
  });

  it.each([{ planOnly: true }, { wrapTtl: '5m' }])(
    'are not requested with the invalid option %j',
    async options => {
      const { leases, issues } = scripted();
      const { code } = await failure(leases.issue(path, options as never));
      expect([code, issues]).toEqual(['INVALID_INPUT', []]);
    },
  );

  it('are not requested if the signal of the LeaseSet was already aborted', async () => {
    const { leases, issues } = scripted({}, { signal: AbortSignal.abort() });
    expect([(await failure(leases.issue(path))).code, issues]).toEqual(['SESSION_CLOSED', []]);
  });
});

describe('closing a lease set', () => {
  it('through Symbol.asyncDispose revokes its leases', async () => {
    const { leases, revocations } = scripted();
    await leases.issue(path);
    await leases[Symbol.asyncDispose]();
    expect(revocations).toHaveLength(1);
  });

  it('through session.close() aborts a hanging revocation after timeoutMs, and emits revoke-failed', async () => {
    const clock = new VirtualClock();
    const server = new ScriptedServer(clock);
    server.role.type = 'batch';
    const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
    const session = await openSession(server.client(), method);
    const onEvent = vi.fn();
    await new LeaseSet(session, { onEvent }).issue({
      name: 'app',
      issue: async () => issued(1).body as Envelope,
    });
    server.fault = () => 'hang';
    await Promise.all([session.close({ timeoutMs: 100 }), clock.advance(100)]);
    expect([onEvent.mock.lastCall, clock.timers]).toMatchObject([
      [{ type: 'revoke-failed', code: 'TIMEOUT' }],
      0,
    ]);
  });

  it('does not time out after 10 s as long as its revocations keep succeeding', async () => {
    const { leases, server, users, timed } = await leasedUser({ concurrency: 1 });
    for (let count = 0; count < 2; count++) await leases.issue('database/creds/app');
    server.latencyMs = 4000;
    expect([await timed(leases.close()), [...users]]).toEqual([[undefined, 12_000], []]);
  });
});
