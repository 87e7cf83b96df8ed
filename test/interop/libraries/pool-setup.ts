import { createRequire } from 'node:module';
import type Pg from 'pg';
import { database } from '../../../src/engines/database/index.ts';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { createUserSql, type Login, type Postgres } from '../../servers/start-postgres.ts';

/** To test another version of `pg`, install it anywhere and put the path of its folder into `VAULT_LIFECYCLE_PG`. */
export const pg: typeof Pg = createRequire(import.meta.url)(process.env['VAULT_LIFECYCLE_PG'] ?? 'pg');

export function configFor({ address }: Postgres): Pg.PoolConfig {
  return { host: '127.0.0.1', port: Number(address.split(':')[1]), database: 'postgres' };
}

export function createUser(postgres: Postgres, { username, password }: Login): Promise<string> {
  return postgres.sql(`CREATE ROLE "${username}" LOGIN PASSWORD '${password}'`);
}

/** A lease of the fake, which connects to nothing. The test decides when PostgreSQL learns of each user. */
export async function fakeLease(postgres: Postgres, seed: number) {
  const fake = createFakeVault({ seed });
  fake.seed({
    policies: {
      app: 'path "database/creds/app" { capabilities = ["read"] }\npath "sys/leases/revoke" { capabilities = ["update"] }',
    },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
  });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await root.sys.mounts.enable('database', { type: 'database' });
  await database(root).writeConnection('pg', { ...postgres.connection, allowed_roles: ['app'] });
  await database(root).writeRole('app', {
    db_name: 'pg',
    creation_statements: [createUserSql],
    default_ttl: '1h',
  });
  const revoked: string[] = [];
  fake.onDatabaseUser(({ type, username }) => void (type === 'revoke' && revoked.push(username)));
  const session = await openSession(root, appRole({ roleId: 'app', secretId: 'app-secret' }));
  const user = await new LeaseSet(session).issue(database(session).leased('app'));
  return { root, session, user, revoked, [Symbol.asyncDispose]: () => session.close() };
}
