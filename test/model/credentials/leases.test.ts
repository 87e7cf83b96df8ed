// @module-tag heavy

import { beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { certificate, database, pgPool } from '../../../src/engines/index.ts';
import { openSession, type Session, tokenMethod } from '../../../src/index.ts';
import { rotateSecretId } from '../../../src/lifecycle/credentials/rotate-secret-id.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { ServiceRun } from './service-run.ts';
import { type Server, startServer, World } from './world.ts';

let server: Server;
let world: World;
let session: Session;

beforeAll(async () => {
  server = await startServer();
});
beforeEach(async () => {
  world = new World(server);
  session = await world.openSession();
});

const issue = (set = new LeaseSet(session)) => set.issue<{ username: string }>('database/creds/app');
const exists = ({ username }: { username: string }): boolean => world.alive().includes(username);

async function replaceToken(): Promise<void> {
  await session.login();
  await world.clock.advance(0);
}

it('a service never holds an expired or revoked credential in ten runs with random failures', async () => {
  // With the last seed, the process is frozen while it waits for a certificate.
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 8, 9, 2439]) {
    const run = new ServiceRun(server, seed);
    await run.play();
    expect([...run.broken], `seed ${seed}`).toEqual([]);
  }
});

it('if a lease.onChange listener throws, the old database user is kept, and lease.usable is false once it expires', async () => {
  const lease = await issue();
  const first = lease.data;
  let failure: Error | undefined = new Error('too many connections');
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  lease.onChange(() => failure && Promise.reject(failure));
  await replaceToken();
  await world.clock.advance(39_000);
  expect([exists(first), lease.usable, lease.problem]).toEqual([true, true, failure]);
  await world.clock.advance(2000);
  expect([exists(first), lease.usable]).toEqual([false, false]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('a listener failed'));
  failure = undefined;
  await world.clock.advance(30_000);
  expect([lease.usable, lease.problem]).toEqual([true, undefined]);
});

it('if a lease.onChange listener never returns, lease.usable is false once the old database user expires', async () => {
  const lease = await issue();
  const first = lease.data;
  lease.onChange(() => new Promise(() => {}));
  await replaceToken();
  await world.clock.advance(41_000);
  expect([exists(first), exists(lease.data), lease.usable]).toEqual([false, true, false]);
});

it('lease.onChange ignores an undefined listener, and calls the others with lease.usable true after a process freeze', async () => {
  const lease = await issue();
  const seen: boolean[] = [];
  lease.onChange(undefined as never);
  lease.onChange(() => void seen.push(lease.usable));
  world.clock.freeze(3_600_000);
  await lease.ready();
  expect([seen, lease.problem]).toEqual([[true], undefined]);
});

it("the console warning about a failed onChange listener omits the listener's error message, which may hold a secret", async () => {
  const warn = vi
    .spyOn(console, 'warn')
    .mockImplementation(() => {})
    .mockClear();
  await using tls = await certificate(session, { role: 'plain', request: { common_name: 'localhost' } });
  for (const each of [tls, await issue()]) each.onChange(() => Promise.reject(new Error('hunter2')));
  await tls.renew();
  await replaceToken();
  expect(warn).toHaveBeenCalledTimes(2);
  expect(String(warn.mock.calls)).not.toContain('hunter2');
});

it('a replaced database user is revoked only after every lease.hold() is released and revokeAfterMs has passed', async () => {
  const lease = await issue(new LeaseSet(session, { revokeAfterMs: 5000 }));
  const first = lease.data;
  const [one, other] = [lease.hold(), lease.hold()];
  await replaceToken();
  one();
  one();
  await world.clock.advance(10_000);
  other();
  await world.clock.advance(4999);
  expect(exists(first)).toBe(true);
  await world.clock.advance(1);
  expect(exists(first)).toBe(false);
});

it('aborting the signal of a LeaseSet revokes its database users, even those kept by lease.hold()', async () => {
  const ending = new AbortController();
  const lease = await issue(new LeaseSet(session, { signal: ending.signal }));
  const first = lease.data;
  lease.hold();
  await replaceToken();
  ending.abort();
  await world.clock.advance(0);
  expect([exists(first), exists(lease.data)]).toEqual([false, false]);
  await expect(lease.ready()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
});

it.each(['freeze', 'suspend'] as const)(
  'after a process %s of an hour, lease.ready() creates one new database user, with or without a session',
  async pause => {
    const leases = [await issue(), await issue(new LeaseSet(world.vault.withToken('root')))];
    world.clock[pause](3_600_000);
    for (const lease of leases) {
      expect(lease.usable).toBe(false);
      expect(exists(await lease.ready())).toBe(true);
    }
    await world.clock.advance(1000);
    expect(world.issued.filter(name => name.startsWith('user-'))).toHaveLength(4);
  },
);

it('lease.ready() rejects on its timeout or its signal while the server is unreachable', async () => {
  const lease = await issue();
  world.unreachable = true;
  world.clock.freeze(50_000);
  const waits = [{ timeoutMs: 2500 }, { signal: AbortSignal.abort() }, { timeoutMs: Number.NaN }];
  const codes = Promise.all(waits.map(options => lease.ready(options).catch(error => error.code)));
  await world.clock.advance(2500);
  expect(await codes).toEqual(['TIMEOUT', 'ABORTED', 'INVALID_INPUT']);
});

it('a lease issued through session.vault.withReads() or database(session) stays valid when the session replaces its token', async () => {
  const leases = [
    await issue(new LeaseSet(session.vault.withReads('leader'))),
    await new LeaseSet(world.vault.withToken('root')).issue(database(session).leased('app')),
  ];
  await replaceToken();
  expect(leases.map(({ data }) => exists(data))).toEqual([true, true]);
});

it('LeaseSet reports PROTOCOL and revokes nothing if a request for new credentials returns the current ones', async () => {
  const response = await database(session).credentials('app');
  const lease = await new LeaseSet(session).issue({ name: 'app', issue: async () => response });
  await replaceToken();
  expect(exists(lease.data)).toBe(true);
  expect(lease.problem).toMatchObject({ code: 'PROTOCOL' });
});

it('LeaseSet accepts new credentials that reuse the current lease ID, as a mock may return them', async () => {
  const response = await database(session).credentials('app');
  let count = 0;
  const lease = await new LeaseSet(session).issue({
    name: 'app',
    issue: async () => ({ ...response, data: ++count }),
  });
  await replaceToken();
  expect(lease.data).toBe(2);
});

it('closing a session does not revoke the database user of another session behind the same caching proxy', async () => {
  world.caches = true;
  const [one, other] = [await world.openSession(), await world.openSession()];
  const lease = await issue(new LeaseSet(other));
  await one.close();
  expect(exists(lease.data)).toBe(true);
});

it('a tokenMethod session is not ready after the clock jumps past the token expiry, until the server confirms the token', async () => {
  const { client_token } = await server.root.auth.token.create({ policies: ['app'], ttl: '1m' });
  const given = await openSession(world.vault, tokenMethod(client_token));
  world.clock.aheadMs = 120_000;
  expect(given.health().ready).toBe(false);
  await world.clock.advance(0);
  expect(given.health().ready).toBe(true);
});

it('pgPool throws if its class is not pg.Pool, or if it is given the promise of a lease instead of the lease', async () => {
  const lease = new LeaseSet(session).issue(database(session).leased('app'));
  expect(() => pgPool(class {}, lease as never)).toThrow('await leases.issue');
  const user = await lease;
  expect(() => pgPool(class {}, user)).toThrow('must be the class Pool');
});

it('LeaseSet and openSession reject wrapTtl, and rotateSecretId rejects planOnly', async () => {
  const wrapped = { wrapTtl: '1m' } as never;
  expect(() => new LeaseSet(session, wrapped)).toThrow('wrapTtl');
  await expect(openSession(world.vault, tokenMethod('root'), wrapped)).rejects.toThrow('wrapTtl');
  const rotating = rotateSecretId(session, { role: 'app', store() {} }, { planOnly: true } as never);
  await expect(rotating).rejects.toThrow('planOnly');
});
