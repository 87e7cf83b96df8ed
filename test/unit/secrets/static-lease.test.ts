import pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Envelope } from '../../../src/core/envelope.ts';
import { VaultError } from '../../../src/core/errors.ts';
import type { DatabaseCredentials } from '../../../src/engines/database/index.ts';
import { createPgPool } from '../../../src/engines/database/pg-pool.ts';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { leasedUser } from '../../support/leased-user.ts';
import { MemoryPostgres } from '../../support/memory-postgres.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const sealed = new VaultError('SEALED', 'sealed');
const denied = new VaultError('PERMISSION_DENIED', 'denied');

type Timing = (rotatedMs: number, nowMs: number) => object;

const byTtl: Timing = (rotatedMs, nowMs) => ({
  last_vault_rotation: new Date(rotatedMs).toISOString(),
  ttl: Math.max(0, Math.round((rotatedMs + hourMs - nowMs) / 1000)),
});

/** Vault computes the `ttl` of a schedule from the time alone. The first scheduled time is `firstMs` after the start. */
function bySchedule(firstMs: number, schedule = { text: '0 2 * * *', shiftMs: 0 }): Timing {
  let startMs: number | undefined;
  return (rotatedMs, nowMs) => {
    startMs ??= nowMs;
    const sinceMs = (nowMs - startMs - firstMs - schedule.shiftMs + dayMs) % dayMs;
    return {
      rotation_schedule: schedule.text,
      last_vault_rotation: new Date(rotatedMs === startMs ? startMs - hourMs : rotatedMs).toISOString(),
      ttl: Math.round((dayMs - sinceMs) / 1000),
    };
  };
}

/** A role that is due after an hour. The test rotates it, because real servers are up to 5 s late. */
async function staticRole(timing = byTtl, name = 'engine/static-creds/reports') {
  const { fake, clock, session, leases, timed, user: dynamic } = await leasedUser();
  onTestFinished(() => session.close());
  await dynamic.revoke();
  const role = {
    password: 'first',
    rotatedMs: clock.nowMs(),
    reads: -1,
    latencyMs: 0,
    error: undefined as unknown,
  };
  async function issue(): Promise<Envelope<DatabaseCredentials>> {
    role.reads++;
    const data = { username: 'reports', password: role.password, ...timing(role.rotatedMs, clock.nowMs()) };
    if (role.latencyMs > 0) await clock.sleep(role.latencyMs);
    if (role.error) throw role.error;
    return { lease_id: '', data } as Envelope<DatabaseCredentials>;
  }
  const user = await leases.issue({ name, issue });
  const changes: string[] = [];
  const events: string[] = [];
  user.onChange(({ password }) => void changes.push(password));
  leases.onEvent(({ type, stale }) => events.push(stale ? `${type}, stale` : type));
  const rotate = (password: string) => Object.assign(role, { password, rotatedMs: clock.nowMs() });
  const ready = (options?: Parameters<typeof user.ready>[0]) =>
    timed(user.ready(options).then(({ password }) => password));
  return { fake, clock, session, leases, timed, role, user, changes, events, rotate, ready };
}

describe('a static role in a LeaseSet', () => {
  it.each<[string, Timing]>([
    ['ttl', byTtl],
    ['expiration', rotatedMs => ({ expiration: new Date(rotatedMs + hourMs).toISOString() })],
  ])('is read often once its %s is due, until the server has rotated it', async (_, timing) => {
    const { clock, role, user, rotate, changes, events } = await staticRole(timing);
    expect(user.expiresAt).toEqual(new Date(clock.nowMs() + hourMs));
    await clock.advance(hourMs);
    expect(role.reads).toBe(12);
    await clock.advance(4900);
    rotate('second');
    await clock.advance(2000);
    expect(changes).toEqual(['second']);
    await clock.advance(hourMs / 2);
    expect([role.reads, events]).toEqual([12 + 4 + 6, ['issued']]);
  });

  it('is read every five minutes if its engine names no time', async () => {
    const { clock, role, changes, rotate } = await staticRole(() => ({}));
    rotate('second');
    await clock.advance(hourMs);
    expect([role.reads, changes]).toEqual([12, ['second']]);
  });

  it.each<[string, Timing]>([
    ['a period', byTtl],
    ['a schedule', bySchedule(2 * hourMs)],
    ['an expiration', rotatedMs => ({ expiration: new Date(rotatedMs + hourMs).toISOString() })],
  ])('passes a manual rotation to onChange within five minutes, with %s', async (_, timing) => {
    const { clock, role, changes, rotate } = await staticRole(timing);
    while (role.reads < 9 && clock.monotonicMs() < hourMs - 600_000) await clock.advance(1000);
    rotate('second').latencyMs = 2000;
    await clock.advance(299_000);
    expect(changes).toEqual(['second']);
  });

  it('makes ready() wait for a routine read only after a freeze', async () => {
    const { clock, role, ready, rotate } = await staticRole();
    role.latencyMs = 1000;
    await clock.advance(295_000);
    expect([await ready(), role.reads]).toEqual([['first', 0], 1]);
    await clock.advance(1000);
    clock.freeze(600_000);
    rotate('second');
    expect(await ready()).toEqual(['second', 1000]);
  });

  it.each(['hangs', 'is frozen through it', 'is frozen until just before it'])(
    'gets a rotation on time although a routine read %s',
    async how => {
      const { clock, role, rotate, changes } = await staticRole();
      await clock.advance(12 * 295_000 - 1);
      role.latencyMs = how === 'hangs' ? hourMs : 100;
      await clock.advance(1);
      role.latencyMs = 0;
      if (how === 'hangs') await clock.advance(59_999);
      else clock.freeze(how.includes('through') ? 60_000 : 59_000);
      rotate('second');
      await clock.advance(how.includes('before') ? 2000 : 100);
      expect(changes).toEqual(['second']);
    },
  );

  it("is not read for every five minutes when the fake's clock advances by months", async () => {
    const { fake } = hookedFake();
    let reads = 0;
    fake.stubEngine('engine', () => ({ data: { password: String(reads++), ttl: 86_400 } }));
    const { url: address, transport, keys, clock } = fake;
    await using leases = new LeaseSet(
      new VaultClient({ address, transport, token: keys.root, clock: clock.forClient }),
    );
    const user = await leases.issue('engine/static-creds/reports');
    clock.advance(90 * dayMs);
    expect((await user.ready())['password']).not.toBe('0');
    expect(reads).toBeLessThan(5);
  });

  it("bypasses an agent's cache, and its routine reads shift no seeded ID", async () => {
    async function nextAccessor(isFollowed: boolean) {
      const { fake, clock, session } = await leasedUser();
      await session.close();
      fake.stubEngine('engine', () => ({ data: { password: 'first', ttl: 3600 } }));
      const markers = new Set<unknown>();
      const transport: typeof fake.transport = request => {
        if (request.path.includes('static'))
          markers.add(new Headers(request.headers).get('x-requested-with'));
        return fake.transport(request);
      };
      const root = new VaultClient({ address: fake.url, transport, token: fake.keys.root, clock });
      await using leases = new LeaseSet(root);
      const user = await leases.issue('engine/static-creds/reports');
      await user.ready({ verify: true });
      if (!isFollowed) await user.revoke();
      await clock.advance(900_000);
      expect([markers.size, markers.has(null)]).toEqual([isFollowed ? 5 : 2, false]);
      return (await root.auth.token.create({})).accessor;
    }
    expect(await nextAccessor(true)).toBe(await nextAccessor(false));
  });

  it('is recognized under any name, unlike a stored secret that has a ttl', async () => {
    expect((await staticRole(byTtl, 'reports')).user.leaseId).toBe('');
    await expect(staticRole(() => ({ ttl: 60 }), 'secret/reports')).rejects.toThrow('watchSecret');
  });

  it('retries its first read after a server error, unlike a dynamic role', async () => {
    const { fake, root } = hookedFake();
    fake.stubEngine('database', () => ({ data: { password: 'first', ttl: 60 } }));
    fake.faults
      .on({ path: 'database/*' })
      .respond(502, { errors: ['failed'] })
      .times(2);
    await using leases = new LeaseSet(root);
    await expect(leases.issue('database/creds/app')).rejects.toMatchObject({ status: 502 });
    expect((await leases.issue('database/static-creds/reports')).usable).toBe(true);
  });

  it('stays usable, and is read once a minute, while its rotation is long overdue', async () => {
    const { clock, role, user, changes } = await staticRole();
    await clock.advance(2 * hourMs);
    role.reads = 0;
    await clock.advance(hourMs);
    expect([role.reads, user.usable, changes]).toEqual([60, true, []]);
  });

  it.each([
    ['SEALED', { error: sealed }],
    ['PERMISSION_DENIED', { error: denied }],
    ['TIMEOUT', { latencyMs: hourMs }],
  ])('keeps its last password while reads fail with %s, and recovers', async (code, failure) => {
    const { clock, role, user, ready, rotate, changes, events } = await staticRole();
    await clock.advance(hourMs);
    Object.assign(role, failure, { reads: 0 });
    await clock.advance(600_000);
    expect([await ready(), user.usable, user.problem]).toMatchObject([['first', 0], true, { code }]);
    expect(new Set(events)).toEqual(new Set(['issue-failed']));
    expect(role.reads).toBeLessThan(50);
    Object.assign(rotate('second'), { error: undefined, latencyMs: 0 });
    await clock.advance(80_000);
    expect([changes, user.problem]).toEqual([['second'], undefined]);
  });

  it.each([
    ['freeze', 300, ['second', 300]],
    ['suspend', 300, ['second', 300]],
    ['freeze', hourMs, ['first', 2000]],
  ] as const)(
    'after a %s through a rotation, waits up to 2 s for a read of %i ms',
    async (pause, latencyMs, result) => {
      const { clock, ready, rotate } = await staticRole();
      clock[pause](hourMs + 5000);
      rotate('second').latencyMs = latencyMs;
      expect(await ready()).toEqual(result);
    },
  );

  it('goes back to an older password only if the database rejects the newer one', async () => {
    const { role, user, ready } = await staticRole();
    Object.assign(role, { password: 'older', rotatedMs: role.rotatedMs - 1000 });
    expect([(await ready({ verify: true }))[0], role.reads]).toEqual(['first', 1]);
    user.reissue();
    expect((await ready())[0]).toBe('older');
  });

  it('is not read again while a control group has to approve it', async () => {
    const { clock, role, user, ready } = await staticRole();
    role.error = new VaultError('APPROVAL_PENDING', 'pending');
    await clock.advance(2 * hourMs);
    user.reissue();
    expect([await ready(), role.reads]).toEqual([['APPROVAL_PENDING', 0], 1]);
  });

  it('neither follows nor holds the token of its session', async () => {
    const { fake, clock, session, role } = await staticRole();
    const tokens = fake.inspect.tokens().length;
    await session.login();
    await clock.advance(240_000);
    expect([fake.inspect.tokens().length, role.reads]).toEqual([tokens, 0]);
  });

  it.each(['revoke', 'close'])('ignores a late response and reads no more after %s()', async how => {
    const { clock, leases, role, user, ready, rotate, events } = await staticRole();
    rotate('second').latencyMs = 100;
    user.reissue();
    await (how === 'revoke' ? user.revoke() : leases.close());
    await clock.advance(2 * hourMs);
    expect([await ready(), role.reads, events, leases.size]).toEqual([['SESSION_CLOSED', 0], 1, ['lost'], 0]);
  });
});

describe('a static role with a rotation_schedule', () => {
  it.each([
    ['on time', hourMs, 4900, 3000],
    ['on time, just after a routine read', 384_000 + 295_000 - 400, 4900, 3000],
    ['hours late', hourMs, 3 * hourMs, 60_000],
    ['on time, after one that was missed', hourMs, dayMs + 4900, 3000],
    ['pending at the start', -1000, 4900, 6000],
    ['pending at the start, and late', -1000, 30_000, 30_000],
  ])('gets a rotation that is %s', async (_, firstMs, lateMs, withinMs) => {
    const { clock, rotate, changes } = await staticRole(bySchedule(firstMs));
    await clock.advance(firstMs + lateMs);
    rotate('second');
    await clock.advance(withinMs);
    expect(changes).toEqual(['second']);
  });

  it('does not take a manual rotation shortly before for the scheduled one', async () => {
    const { clock, rotate, changes } = await staticRole(bySchedule(hourMs));
    await clock.advance(hourMs - 61_000);
    rotate('manual');
    await clock.advance(65_000);
    rotate('scheduled');
    await clock.advance(6000);
    expect(changes).toEqual(['manual', 'scheduled']);
  });

  it("is not overdue if this machine's clock is set ahead", async () => {
    const schedule = { text: '0 2 * * *', shiftMs: 0 };
    const { clock, role } = await staticRole(bySchedule(10 * hourMs, schedule));
    clock.aheadMs = schedule.shiftMs = 90_000;
    await clock.advance(hourMs);
    expect(role.reads).toBeLessThan(20);
  });

  it('is not overdue if its schedule was moved', async () => {
    const schedule = { text: '0 2 * * *', shiftMs: 0 };
    const { clock, role, user } = await staticRole(bySchedule(hourMs, schedule));
    await clock.advance(hourMs - 1000);
    Object.assign(schedule, { text: '0 5 * * *', shiftMs: 3 * hourMs });
    role.reads = 0;
    await clock.advance(hourMs);
    expect(role.reads).toBeLessThan(20);
    expect((Number(user.expiresAt) - clock.nowMs()) / hourMs).toBeCloseTo(2);
  });
});

describe('reissue() of a static role', () => {
  it('reads once for many calls, however young the password is', async () => {
    const { role, user, ready, rotate, events } = await staticRole();
    for (const password of ['second', 'third']) {
      rotate(password);
      for (let call = 0; call < 5; call++) user.reissue();
      expect([user.usable, await ready()]).toEqual([false, [password, 0]]);
    }
    expect([role.reads, events]).toEqual([2, ['lost', 'issued', 'lost', 'issued']]);
  });

  it('waits for a password that the server stores after the database has changed it', async () => {
    const { clock, user, ready, rotate } = await staticRole();
    clock.schedule(2500, () => rotate('second'));
    user.reissue();
    expect(await ready()).toEqual(['second', 3250]);
  });

  it('also waits for it soon after a rejection that had another cause', async () => {
    const { clock, user, ready, rotate } = await staticRole();
    user.reissue();
    await clock.advance(9000);
    clock.schedule(100, () => rotate('second'));
    user.reissue();
    expect((await ready())[0]).toBe('second');
  });

  it('causes no such wait for a late rejection of the previous password', async () => {
    const { user, ready, rotate, changes } = await staticRole();
    rotate('second');
    await ready({ verify: true });
    user.reissue();
    expect([await ready(), changes]).toEqual([['second', 0], ['second']]);
  });

  it('confirms an unchanged password without onChange, and backs off until the calls pause', async () => {
    const { clock, role, user, ready, changes, events } = await staticRole();
    user.reissue();
    expect([await ready(), events]).toEqual([
      ['first', 3250],
      ['lost', 'renewed'],
    ]);
    for (let call = 0; call < 600; call++) {
      user.reissue();
      await clock.advance(100);
    }
    expect([role.reads, changes]).toEqual([16, []]);
    await clock.advance(60_000);
    user.reissue();
    expect(await ready()).toEqual(['first', 3250]);
  });

  it.each([
    ['an outage', sealed, ['TIMEOUT', 30_000]],
    ['a denial', denied, ['PERMISSION_DENIED', 0]],
  ])('makes ready() fail during %s, and recovers without another call', async (_, error, result) => {
    const { clock, role, user, ready, rotate, changes, events } = await staticRole();
    rotate('second').error = error;
    user.reissue();
    expect([await ready(), events.at(-1)]).toEqual([result, 'issue-failed, stale']);
    role.error = undefined;
    await clock.advance(5000);
    expect([changes, user.usable]).toEqual([['second'], true]);
  });
});

describe('pgPool with the handle of a static role', () => {
  async function staticPool() {
    const world = await staticRole();
    const database = new MemoryPostgres(() => true);
    database.rejects = (_, password) => (password === world.role.password ? undefined : '28P01');
    const pool = createPgPool(world.clock, pg.Pool, world.user, { Client: database.Client });
    const clients: pg.PoolClient[] = [];
    const release = (): void => {
      for (const client of clients.splice(0)) client.release();
    };
    onTestFinished(() => {
      release();
      return pool.end();
    });
    /** Returns the number of connections that are checked out, or the error's code. */
    const connect = async () => (await world.timed(pool.connect().then(client => clients.push(client))))[0];
    return { ...world, database, pool, connect, release };
  }

  it('connects after manual rotations and during an outage, and keeps its open connections', async () => {
    const { clock, role, database, rotate, connect, release } = await staticPool();
    for (const password of ['first', 'second', 'third']) {
      rotate(password);
      await connect();
    }
    expect(role.reads).toBe(2);
    role.error = sealed;
    await clock.advance(hourMs + 5000);
    await connect();
    release();
    expect(database.open.size).toBe(4);
  });

  it('does not read the role after a query has failed for a missing table', async () => {
    const { role, pool, timed } = await staticPool();
    expect([(await timed(pool.query('FAIL 42P01')))[0], role.reads]).toEqual(['42P01', 0]);
  });

  it('forgets a denial once the same password has been read again', async () => {
    const { clock, role, user, rotate, connect } = await staticPool();
    role.error = denied;
    user.reissue();
    expect(await connect()).toBe('PERMISSION_DENIED');
    role.error = undefined;
    await clock.advance(60_000);
    rotate('second').latencyMs = 500;
    expect(await connect()).toBe(1);
  });
});
