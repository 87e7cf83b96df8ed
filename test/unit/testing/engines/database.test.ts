import { expect, it } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import { database } from '../../../../src/engines/database/index.ts';
import type { DatabaseUserChange } from '../../../../src/testing/index.ts';
import { postgresConnection } from '../../../servers/start-postgres.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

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
