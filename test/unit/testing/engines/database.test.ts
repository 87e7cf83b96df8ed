import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import { database } from '../../../../src/engines/database/index.ts';
import type { DatabaseUserChange } from '../../../../src/testing/index.ts';
import { postgresConnection } from '../../../servers/start-postgres.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeVault } from '../../../support/fakes.ts';

async function setUp(namespace?: string) {
  const { fake, token, vault, nodeOf } = unsealedCluster({ now: () => Date.UTC(2030, 0, 1) });
  if (namespace) await vault.send({ route: `POST /sys/namespaces/${namespace}` });
  const root = nodeOf('node1', { token, namespace, clock: systemClock }).vault;
  await root.sys.mounts.enable('database', { type: 'database' });
  const db = database(root);
  await db.writeConnection('pg', { ...postgresConnection('127.0.0.1:0'), allowed_roles: ['*'] });
  await db.writeRole('app', {
    db_name: 'pg',
    creation_statements: ['add {{name}} {{password}} {{other}}'],
    default_ttl: '1h',
  });
  await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '2h' });
  const changes: DatabaseUserChange[] = [];
  fake.onDatabaseUser(change => changes.push(change));
  return { fake, root, db, changes, token };
}

it("database users expire and static passwords rotate on the fake's clock", async () => {
  const { fake, db, changes } = await setUp();
  const { data } = await db.credentials('app');
  const expiresAt = new Date(fake.clock.now() + 3_605_000);
  fake.clock.advance('5h');
  const { password, ttl } = await db.staticCredentials('legacy');
  expect(ttl).toBe(3600);
  expect(changes).toMatchObject([
    {
      type: 'create',
      mount: 'database/',
      connection: 'pg',
      role: 'app',
      ...data,
      expiresAt,
      statements: [`add ${data.username} ${data.password} {{other}}`],
    },
    { type: 'revoke', username: data.username },
    { type: 'rotate', username: 'legacy', password },
  ]);
});

it('static database passwords rotate in a namespace too', async () => {
  const { fake, db, changes } = await setUp('team');
  fake.clock.advance('2h');
  const { password } = await db.staticCredentials('legacy');
  expect(changes).toMatchObject([{ type: 'rotate', password }]);
});

it('a database request sent to a standby creates or rotates the user only once', async () => {
  const { fake, changes, token } = await setUp();
  fake.heal();
  const { url, fetch } = fake.node('node2');
  const headers = { 'X-Vault-Token': token };
  await fetch(`${url}/v1/database/creds/app`, { headers });
  await fetch(`${url}/v1/database/rotate-root/pg`, { method: 'POST', headers });
  expect(changes.map(({ type }) => type)).toEqual(['create', 'rotate']);
});

it('while the database is down, credential requests and renewals fail, and static rotations are postponed', async () => {
  const { fake, root, db } = await setUp();
  const { lease_id } = await db.credentials('app');
  const { password } = await db.staticCredentials('legacy');
  const repair = fake.onDatabaseUser(() => {
    throw new Error('database is down');
  });
  await expect(db.credentials('app')).rejects.toThrow('database is down');
  await expect(root.sys.leases.renew(lease_id)).rejects.toThrow('failed to renew entry');
  fake.clock.advance('3h');
  expect(await db.staticCredentials('legacy')).toMatchObject({ password, ttl: 0 });
  repair();
  fake.clock.advance('10s');
  expect((await db.staticCredentials('legacy')).password).not.toBe(password);
});

it('the fake database engine rejects async onDatabaseUser listeners, "if" in a username_template and RSA credentials', async () => {
  const { fake, db } = await setUp();
  fake.onDatabaseUser(async () => {});
  await expect(db.credentials('app')).rejects.toThrow('must not be async');
  await db.writeConnection('pg', { username_template: '{{if .RoleName}}a{{end}}' });
  await expect(db.credentials('app')).rejects.toThrow('"if" in a username_template');
  await db.writeRole('app', { credential_type: 'rsa_private_key' });
  await expect(db.credentials('app')).rejects.toThrow('of type rsa_private_key: the fake does not support');
});

/** A role with a schedule, created on Tuesday, 1 January 2030, at midnight. */
async function scheduled(rotation_schedule: string, more: { rotation_window?: string } = {}) {
  const fake = createFakeVault({ flavor: 'vault-2.0', now: () => Date.UTC(2030, 0, 1) });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await root.sys.mounts.enable('database', { type: 'database' });
  const db = database(root);
  await db.writeConnection('pg', { ...postgresConnection('127.0.0.1:0'), allowed_roles: ['*'] });
  await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_schedule, ...more });
  const after = async (time: string): Promise<unknown> => {
    fake.clock.advance(time);
    const { last_vault_rotation, ttl } = await db.staticCredentials('legacy');
    return [last_vault_rotation.slice(5, 19), ttl];
  };
  return { fake, after };
}

it('a rotation_schedule rotates 5 s after its ttl has jumped, and once in a jump of months', async () => {
  const { fake, after } = await scheduled('* * * * *');
  let rotations = 0;
  fake.onDatabaseUser(() => rotations++);
  expect(await after('59s')).toEqual(['01-01T00:00:00', 1]);
  expect(await after('1s')).toEqual(['01-01T00:00:00', 60]);
  expect(await after('5s')).toEqual(['01-01T00:01:05', 55]);
  expect(await after(`${181 * 24}h57s`)).toEqual(['07-01T00:01:05', 58]);
  expect(await after('3s')).toEqual(['07-01T00:02:05', 55]);
  expect(rotations).toBe(3);
});

it.each([
  ['within its window', '1h', '30m', '01-01T02:30:10'],
  ['without a window', undefined, '2h', '01-01T04:00:10'],
  ['only at the next time after its window', '1h', '2h', '01-01T00:00:00'],
])('a scheduled rotation that fails is retried %s', async (_, rotation_window, outage, rotated) => {
  const { fake, after } = await scheduled('0 2 * * *', rotation_window ? { rotation_window } : {});
  const recover = fake.onDatabaseUser(() => {
    throw new Error('connection refused');
  });
  await after('2h');
  await after(outage);
  recover();
  expect(await after('3h')).toContain(rotated);
  expect(await after('24h')).toContain('01-02T02:00:05');
});

it.each([
  ['*/15 * * * *', '2030-01-01T00:15'],
  ['10/20 3-5,22 * * *', '2030-01-01T03:10'],
  ['0 0 ? feb SAT', '2030-02-02T00:00'],
  ['0 0 15 * 1', '2030-01-07T00:00'],
  ['0 0 */2 * 1', '2030-01-03T00:00'],
  ['59 23 29 2 *', '2032-02-29T23:59'],
])('the ttl of the rotation_schedule %s counts down to %s', async (schedule, time) => {
  const { fake, after } = await scheduled(schedule);
  expect(await after('0s')).toContain((Date.parse(`${time}Z`) - fake.clock.now()) / 1000);
});

it.each(['TZ=UTC 0 0 * * *', '0 0 30 2 *'])('the fake says that it lacks the schedule %s', async schedule => {
  await expect(scheduled(schedule)).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
});
