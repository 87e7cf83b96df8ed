import { once } from 'node:events';
import { inspect } from 'node:util';
import pg from 'pg';
import { expect, it, vi } from 'vitest';
import { startLdap } from '../../../scripts/api/workload/stand-ins.ts';
import { database, pgPool } from '../../../src/engines/database/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { startSessionServer } from '../../e2e/live/session-setup.ts';
import { createUserSql, startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(flavor, 'a static role', () => {
    it("keeps pgPool working through a password rotation and a sealed Vault; a role for Vault's own database user is rejected", async () => {
      await using postgres = await startPostgres();
      await using server = await startSessionServer({ flavor, storage: 'inmem' });
      await server.root.sys.mounts.enable('database', { type: 'database' });
      const db = database(server.root);
      await db.writeConnection('pg', { ...postgres.connection, allowed_roles: ['*'] });
      await db.writeRole('app', { db_name: 'pg', creation_statements: [createUserSql] });
      await db.writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '1h' });
      let reads = 0;
      const pool = pgPool(
        pg.Pool,
        async call => {
          const login = await db.staticCredentials('legacy', call);
          if (++reads === 1) await db.rotateStaticRole('legacy');
          return login;
        },
        { connectionString: `postgresql://${postgres.address}/postgres`, maxUses: 1 },
      );
      const user = async () => (await pool.query('SELECT current_user')).rows[0].current_user;
      expect([await user(), reads]).toEqual(['legacy', 2]);

      await expect(
        db.writeStaticRole('own', { db_name: 'pg', username: 'vault', rotation_period: '1h' }),
      ).rejects.toThrow("the connection's own user");
      await db.resetConnection('pg');
      await db.credentials('app');

      await server.root.sys.seal();
      expect([await user(), reads]).toEqual(['legacy', 2]);
      await pool.end();
    });
  });
}

// OpenBao 2.7 has no built-in LDAP engine.
describeOnServer('vault-2.0.1', 'a static role of the LDAP engine', ({ id: flavor }) => {
  it('is followed by a LeaseSet', async () => {
    await using directory = await startLdap();
    await using server = await startSessionServer({ flavor, storage: 'inmem' });
    const { root } = server;
    await root.sys.mounts.enable('ldap', { type: 'ldap' });
    await root.write('ldap/config', {
      url: `ldap://127.0.0.1:${directory.port}`,
      binddn: 'cn=root',
      bindpass: 'first',
    });
    await root.write('ldap/static-role/ada', { dn: 'cn=ada', username: 'ada', rotation_period: 10 });
    await using leases = new LeaseSet(root);
    const user = await leases.issue<{ password: string; last_password: string }>('ldap/static-cred/ada');
    const first = user.data;
    const second = await new Promise<typeof first>(resolve => user.onChange(resolve));
    expect(second.last_password).toBe(first.password);
  });
});

describeOnServer('openbao-2.7.2', 'a dynamic role', () => {
  it('makes pgPool discard the open connections of a database user that an operator has revoked', async () => {
    await using postgres = await startPostgres();
    await using server = await startSessionServer({ flavor: 'openbao-2.7.2', storage: 'inmem' });
    await server.root.sys.mounts.enable('database', { type: 'database' });
    const db = database(server.root);
    await db.writeConnection('pg', { ...postgres.connection, allowed_roles: ['*'] });
    await db.writeRole('app', { db_name: 'pg', creation_statements: [`${createUserSql} IN ROLE legacy`] });
    await postgres.sql(`CREATE SCHEMA shop AUTHORIZATION legacy CREATE TABLE orders ()`);
    await using leases = new LeaseSet(server.root);
    const user = await leases.issue(db.leased('app'));
    const connectionString = `postgresql://${postgres.address}/postgres`;
    const pool = pgPool(pg.Pool, user, { connectionString, options: '-c search_path=shop' });
    pool.on('error', () => {});
    // As an ORM does. `pool.query` would close the connection after any error.
    async function query(sql: string): Promise<void> {
      const client = await pool.connect();
      await client.query(sql).finally(() => client.release());
    }

    const { leaseId } = user;
    await expect(query('TABLE pg_authid')).rejects.toMatchObject({ code: '42501' });
    await user.ready({ verify: true });
    expect([user.leaseId, pool.idleCount]).toEqual([leaseId, 1]);
    // The pool checks a connection once after a privilege error, which would hide the first error below.
    await query('SELECT 1');

    for (const [sql, code] of [
      ['TABLE shop.orders', '42501'],
      ['TABLE orders', '42P01'],
      ['SELECT current_user', '42704'],
    ] as const) {
      await server.root.write('sys/leases/revoke', { lease_id: user.leaseId, sync: true });
      await expect(query(sql)).rejects.toMatchObject({ code });
      await vi.waitFor(() => query(sql), 20_000);
    }

    const ended = once(pool, 'error');
    await postgres.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename LIKE 'v-%'`);
    const shown = inspect((await ended)[0], { showHidden: true, depth: 3 });
    expect([user.data.username, user.data.password].map(text => shown.includes(text))).toEqual([true, false]);
    await pool.end();
  });
});
