// @module-tag heavy

import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/core/clock.ts';
import { Secret } from '../../src/core/secret.ts';
import { type Database, type DatabaseCredentials, database } from '../../src/engines/database/index.ts';
import { LeaseSet, watchSecret } from '../../src/secrets/index.ts';
import { postgresPlugin } from '../servers/postgres-plugin.ts';
import { createUserSql, findPostgres } from '../servers/start-postgres.ts';
import { notRun } from '../support/needs-program.ts';
import { allowWarnings, captureWarnings } from '../support/process-warnings.ts';
import { startUsers, type Users } from './database-users.ts';
import { failure, responseError } from './errors.ts';
import { type ReadySubject, sharedNode, startReady, unique } from './shared.ts';
import { target } from './target.ts';

allowWarnings(/"rotation_(?:schedule|window)" has no effect/);

describe('the database engine', () => {
  const { flavor } = target();
  const mount = `team/${unique('database')}`;
  const role = { db_name: 'pg', creation_statements: [createUserSql], default_ttl: '1h', max_ttl: 7200 };
  let subject: ReadySubject;
  let users: Users;
  let db: Database;

  if (flavor !== undefined && findPostgres() === undefined) {
    beforeEach(context => notRun(context, 'PostgreSQL'));
  } else {
    beforeAll(async () => {
      const plugin = flavor && (await postgresPlugin(flavor));
      subject = await (plugin ? startReady({ storage: 'inmem', extra: plugin.extra }) : sharedNode());
      await plugin?.register((await subject.active()).address, subject.rootToken);
      users = await startUsers(subject);
      await subject.root.sys.mounts.enable(mount, { type: 'database' });
      db = database(subject.root, mount);
      await db.writeConnection('pg', { ...users.connection, allowed_roles: ['app*', 'legacy'] });
      await db.writeRole('app', role);
      return async () => {
        // This also stops the plugin process.
        await subject.root.sys.mounts.disable(mount);
        await users.stop();
        if (plugin) await subject.stop();
      };
    }, 600_000);
  }

  it('applies a password in connection_details, prefers one beside them, and shows neither', async () => {
    const { password } = users.connection;
    const wrong = { password: 'wrong-password', verify_connection: false };
    for (const [inside, beside] of [
      [password, {}],
      [wrong.password, { password: new Secret(password) }],
    ] as const) {
      await db.writeConnection('edited', { ...users.connection, ...wrong });
      const read = await db.readConnection('edited');
      const connection_details = { ...read.connection_details, password: inside };
      await db.writeConnection('edited', { ...read, connection_details, ...beside, verify_connection: true });
      expect((await db.readConnection('edited')).connection_details).toEqual(read.connection_details);
    }
    await db.deleteConnection('edited');
  });

  it('removes a password that an earlier release stored in connection_details', async () => {
    const connection_details = { password: 'exposed-password' };
    await subject.root.write(`${mount}/config/exposed`, { ...users.connection, connection_details });
    const affected = [];
    for (const name of await db.listConnections()) {
      if (!(await db.readConnection(name)).connection_details['connection_details']) continue;
      affected.push(name);
      await db.writeConnection(name, { connection_details: null });
    }
    expect(affected).toEqual(['exposed']);
    expect(JSON.stringify(await db.readConnection('exposed'))).not.toContain('exposed-password');
    await db.deleteConnection('exposed');
  });

  it("rejects a static role that would take over the user of another, or the server's own", async () => {
    const { data, lease_id } = await db.credentials('app');
    const role = { db_name: 'pg', username: data.username, rotation_period: '1h' };
    await db.writeStaticRole('app-first', role);
    await expect(db.writeStaticRole('app-second', role)).rejects.toThrow('the role "app-first"');
    const read = await db.readStaticRole('app-first');
    await expect(db.writeStaticRole('app-second', read)).rejects.toThrow('the role "app-first"');
    const own = { ...role, username: users.connection.username };
    await expect(db.writeStaticRole('app-second', own)).rejects.toThrow("the connection's own user");
    await db.writeStaticRole('app-first', read);
    expect(await users.canLogIn(await db.staticCredentials('app-first'))).toBe(true);
    await db.deleteStaticRole('app-first');
    await subject.root.sys.leases.revoke(lease_id);
  });

  it('creates a user who can log in until the lease is revoked', async () => {
    const { data, lease_id, lease_duration } = await db.credentials('app');
    expect(lease_duration).toBe(3600);
    expect(await users.canLogIn(data)).toBe(true);
    expect(await subject.root.sys.leases.renew(lease_id, { increment: '10m' })).toMatchObject({
      lease_duration: 600,
    });
    await subject.root.sys.leases.revoke(lease_id);
    expect(await users.canLogIn(data)).toBe(false);
  });

  it('applies changed TTLs of a role at the next renewal, and warns only at max_ttl', async () => {
    await db.writeRole('app-changed', role);
    const { lease_id } = await db.credentials('app-changed');
    const renewAfter = async (change: { default_ttl?: number; max_ttl?: number }) => {
      await db.writeRole('app-changed', change);
      const renewed = await subject.root.write('sys/leases/renew', { lease_id });
      return [Math.ceil(Number(renewed?.lease_duration) / 100) * 100, renewed?.warnings ?? []];
    };
    expect(await renewAfter({ default_ttl: 600 })).toEqual([600, []]);
    expect(await renewAfter({ max_ttl: 300 })).toEqual([
      300,
      [expect.stringContaining('TTL value is capped')],
    ]);
    expect(await renewAfter({ default_ttl: 9000, max_ttl: 10_000 })).toEqual([9000, []]);
  });

  it('rejects a ttl in credentials(), which only the role can set', async () => {
    await expect(db.credentials('app', { ttl: '5m' } as object)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: 'ttl',
    });
  });

  it("does not warn of the plugin's fields of a connection, which OpenBao stores but calls ignored", async () => {
    const { connection_url: template, username, password } = users.connection;
    const warnings = captureWarnings();
    onTestFinished(() => db.deleteConnection('plain'));
    for (const connection_url of [template, template.replace(/\{.*\}/, `${username}:${password}`)]) {
      await db.writeConnection('plain', { ...users.connection, connection_url });
      await subject.root.write(`${mount}/config/plain`, { connection_url });
      await db.writeConnection('plain', { max_open_connections: 2 });
    }
    expect((await db.readConnection('plain')).connection_details).toMatchObject({ max_open_connections: 2 });
    expect(warnings).toEqual([]);
  });

  it('drops the users of a LeaseSet when it closes', async () => {
    const leases = new LeaseSet(subject.root);
    const { data } = await leases.issue(db.leased('app'));
    expect(await users.canLogIn(data)).toBe(true);
    await leases.close();
    expect(await users.canLogIn(data)).toBe(false);
  });

  it('issues new credentials on lease.ready({ verify: true }) only if the current lease was revoked', async () => {
    await using leases = new LeaseSet(subject.root);
    const lease = await leases.issue(db.leased('app'));
    const first = lease.data;
    expect(await lease.ready({ verify: true })).toBe(first);
    await subject.root.sys.leases.revoke(lease.leaseId);
    expect(await users.canLogIn(await lease.ready({ verify: true }))).toBe(true);
  });

  it('creates only one user if the response to credentials() is lost, because the request is not retried', async () => {
    await db.writeRole('app-lost', role);
    const losing = subject.connect({
      token: subject.rootToken,
      async transport(request) {
        const response = await subject.transport(request);
        if (!request.path.includes('/creds/')) return response;
        throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
      },
    });
    expect(await failure(database(losing, mount).credentials('app-lost'))).toMatchObject({ code: 'NETWORK' });
    const { body } = await subject.root.send({ route: `LIST /sys/leases/lookup/${mount}/creds/app-lost` });
    expect(body).toMatchObject({ data: { keys: [expect.any(String)] } });
  });

  it('changes only the given fields of a role, and lists and deletes it', async () => {
    await db.writeRole('other', role);
    await db.writeRole('other', { default_ttl: '5m' });
    expect(await db.readRole('other')).toMatchObject({ ...role, default_ttl: 300 });
    expect(await db.listRoles({ after: 'b' })).toEqual(['other']);
    expect((await responseError('SERVER_ERROR', db.credentials('other'))).message).toContain(
      'not an allowed role',
    );
    await db.deleteRole('other');
    await responseError('NOT_FOUND', db.readRole('other'));
    await responseError('INVALID_REQUEST', db.credentials('other'));
  });

  it('omits the password from readConnection, and cannot revoke a user while its connection is deleted', async () => {
    const connection = { ...users.connection, allowed_roles: ['*'] };
    await db.writeConnection('second', connection);
    const { connection_url, username } = connection;
    expect((await db.readConnection('second')).connection_details).toEqual({ connection_url, username });
    expect(await db.listConnections()).toEqual(['pg', 'second']);
    await db.writeRole('app-second', { ...role, db_name: 'second' });
    const { data, lease_id } = await db.credentials('app-second');
    await db.deleteConnection('second');
    await responseError('INVALID_REQUEST', subject.root.sys.leases.revoke(lease_id));
    expect(await users.canLogIn(data)).toBe(true);
    await db.writeConnection('second', connection);
    await subject.root.sys.leases.revoke(lease_id);
    expect(await users.canLogIn(data)).toBe(false);
  });

  it('rotates the password of a static role at creation, on request and after rotation_period', async () => {
    await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '1h' });
    expect(await users.canLogIn({ ...users.connection, username: 'legacy' })).toBe(false);
    const first = await db.staticCredentials('legacy');
    await db.rotateStaticRole('legacy');
    const second = await db.staticCredentials('legacy');
    expect([await users.canLogIn(first), await users.canLogIn(second)]).toEqual([false, true]);
    await db.writeStaticRole('legacy', { username: 'legacy', rotation_period: 5 });
    expect(await db.readStaticRole('legacy')).toMatchObject({ db_name: 'pg', rotation_period: 5 });
    await subject.eventually('a third password works', async () => {
      const third = await db.staticCredentials('legacy');
      return third.password !== second.password && (await users.canLogIn(third));
    });
    expect(await db.listStaticRoles()).toEqual(['legacy']);
    await db.deleteStaticRole('legacy');
    expect(await db.listStaticRoles()).toEqual([]);
  });

  it('LeaseSet follows a static role through a manual and a scheduled rotation, and revokes nothing', async () => {
    await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '1h' });
    onTestFinished(() => db.deleteStaticRole('legacy'));
    // The set reads the server's time, but its timers must not advance that of a fake.
    const clock = { ...subject.clock, schedule: systemClock.schedule };
    await using leases = new LeaseSet(subject.connect({ token: subject.rootToken, clock }));
    const user = await leases.issue<DatabaseCredentials>(`${mount}/static-creds/legacy`);
    let changes = 0;
    user.onChange(() => void changes++);
    await db.rotateStaticRole('legacy');
    expect(await users.canLogIn(user.data)).toBe(false);
    user.reissue();
    expect([await users.canLogIn(await user.ready()), changes]).toEqual([true, 1]);

    await db.writeStaticRole('legacy', { username: 'legacy', rotation_period: 5 });
    await user.ready({ verify: true });
    await subject.eventually(
      'a third password works',
      async () => (await users.canLogIn(await user.ready())) && changes > 1,
    );

    // Vault fails an update with "queue is empty" until it has finished a rotation.
    await subject.eventually('the rotations stop', () =>
      db.writeStaticRole('legacy', { username: 'legacy', rotation_period: '1h' }).then(() => true),
    );
    const last = await user.ready({ verify: true });
    await leases.close();
    expect([await users.canLogIn(last), user.usable]).toEqual([true, false]);
  });

  describe('rotation_schedule', () => {
    const isVault = target().line === 'vault-1.21';
    const daily = { rotation_schedule: '0 0 * * *' };
    const write = (settings: object) =>
      db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', ...settings });

    it.runIf(!isVault)('is not sent to OpenBao, which would ignore it beside a period', async () => {
      for (const settings of [daily, { ...daily, rotation_period: '1h' }])
        await expect(write(settings)).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
      expect(await db.listStaticRoles()).not.toContain('legacy');
    });

    it.runIf(isVault).each([
      [{}, 'one of rotation_schedule or rotation_period must be provided'],
      [{ ...daily, rotation_period: '1h' }, 'mutually exclusive fields'],
      [{ ...daily, rotation_window: '59m' }, 'rotation_window must be 3600 seconds or more'],
      [{ rotation_schedule: '' }, 'empty spec string'],
      [{ rotation_schedule: '@daily' }, 'parser does not accept descriptors: @daily'],
      [{ rotation_schedule: '* * * * * *' }, 'expected exactly 5 fields, found 6'],
      [{ rotation_schedule: '* * * * 7' }, 'end of range (7) above maximum (6)'],
      [{ rotation_schedule: '* * 0 * *' }, 'beginning of range (0) below minimum (1)'],
      [{ rotation_schedule: '5-1 * * * *' }, 'beyond end of range (1)'],
      [{ rotation_schedule: '*/0 * * * *' }, 'step of range should be a positive number'],
      [{ rotation_schedule: 'a * * * *' }, 'failed to parse int from a'],
    ])('is validated by Vault: %o', async (settings, reason) => {
      expect((await responseError('INVALID_REQUEST', write(settings))).errors.join()).toContain(reason);
    });

    it.runIf(isVault)('must accompany a new window, which the server would otherwise ignore', async () => {
      onTestFinished(() => db.deleteStaticRole('legacy'));
      const window = async () => (await db.readStaticRole('legacy')).rotation_window;
      await write({ ...daily, rotation_window: 7200 });
      const change = { username: 'legacy', rotation_window: 3600 };
      await subject.root.write(`${mount}/static-roles/legacy`, change);
      expect(await window()).toBe(7200);
      await expect(write(change)).rejects.toMatchObject({ where: 'rotation_window' });
      await write({ ...(await db.readStaticRole('legacy')), ...change });
      expect(await window()).toBe(3600);
    });

    it.runIf(isVault)('replaces a period, and keeps its window until a period replaces it', async () => {
      onTestFinished(() => db.deleteStaticRole('legacy'));
      const windowed = { ...daily, rotation_window: 3600 };
      for (const [change, settings] of [
        [windowed, windowed],
        [daily, windowed],
        [{ rotation_period: 600 }, { rotation_period: 600 }],
        [daily, daily],
      ] as const) {
        await write(change);
        for (const shown of [await db.readStaticRole('legacy'), await db.staticCredentials('legacy')]) {
          const { rotation_period, rotation_schedule, rotation_window } = shown;
          expect({ rotation_period, rotation_schedule, rotation_window }).toEqual(settings);
        }
      }
    });

    it.runIf(isVault)(
      'counts down to the next time while a rotation is overdue, and then rotates',
      async () => {
        await write({ rotation_schedule: '* * * * *' });
        onTestFinished(() => db.deleteStaticRole('legacy'));
        // The usual delay can be too short to observe, so the rotation fails until the user is back.
        await users.rename('legacy', 'absent');
        const first = await db.staticCredentials('legacy');
        await subject.passTime((first.ttl + 6) * 1000);
        const overdue = await db.staticCredentials('legacy');
        await users.rename('absent', 'legacy');
        expect([overdue.password === first.password, overdue.ttl > 0]).toEqual([true, true]);
        await subject.eventually('a new password works', async () => {
          const next = await db.staticCredentials('legacy');
          return next.password !== first.password && (await users.canLogIn(next));
        });
      },
    );
  });

  it('watchSecret rejects a dynamic role without reading it, and names LeaseSet', async () => {
    // A read of this role would fail with another error.
    await expect(
      watchSecret(subject.root, { mount, path: 'creds/unknown', onChange() {} }),
    ).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: expect.stringMatching(/type database.*LeaseSet/),
    });
  });

  it('watchSecret reports the rotation of a static role, and not its countdown', async () => {
    await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '1h' });
    onTestFinished(() => db.deleteStaticRole('legacy'));
    const logins: unknown[] = [];
    await using watch = await watchSecret<DatabaseCredentials>(
      subject.connect({ token: subject.rootToken, clock: systemClock }),
      {
        mount,
        path: 'static-creds/legacy',
        onChange: async secret => logins.push(secret && (await users.canLogIn(secret.data))),
      },
    );
    await subject.passTime(1500);
    await watch.check();
    await db.rotateStaticRole('legacy');
    await watch.check();
    expect(logins).toEqual([true]);
  });

  it('stores no static role for a user that the database lacks', async () => {
    await responseError(
      'SERVER_ERROR',
      db.writeStaticRole('app-none', { db_name: 'pg', username: 'none', rotation_period: '1h' }),
    );
    await responseError('NOT_FOUND', db.readStaticRole('app-none'));
  });

  it('still creates users after rotateRoot has changed the password of its connection', async () => {
    await db.rotateRoot('pg');
    expect(await users.canLogIn(users.connection)).toBe(false);
    await db.writeConnection('pg', { allowed_roles: ['*'] });
    await db.resetConnection('pg');
    expect(await users.canLogIn((await db.credentials('app')).data)).toBe(true);
  });

  it('rejects invalid arguments before it sends a request', async () => {
    expect(await failure(db.writeRole('app', { default_ttl: 'an hour' }))).toMatchObject({
      code: 'INVALID_INPUT',
    });
    expect(await failure(db.writeConnection('pg', undefined as never))).toMatchObject({
      code: 'INVALID_INPUT',
    });
    expect(await failure(db.credentials('../config/pg'))).toMatchObject({ code: 'INVALID_INPUT' });
  });
});
