import pg from 'pg';
import { expect, it } from 'vitest';
import { database, pgPool } from '../../src/engines/database/index.ts';
import { startSessionServer } from '../live/session-setup.ts';
import { createUserSql, startPostgres } from '../servers/start-postgres.ts';
import { describeOnServer } from '../servers/vitest/index.ts';

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(flavor, 'a static role', () => {
    it('serves a pool through a rotation and a seal, and locks the server out if it names its user', async () => {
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

      await db.writeStaticRole('own', { db_name: 'pg', username: 'vault', rotation_period: '1h' });
      const again = db.resetConnection('pg').then(() => db.credentials('app'));
      await expect(again).rejects.toThrow('password authentication failed');

      await server.root.sys.seal();
      expect([await user(), reads]).toEqual(['legacy', 2]);
      await pool.end();
    });
  });
}
