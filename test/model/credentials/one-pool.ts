import { fork } from 'node:child_process';
import { once } from 'node:events';
import { expect } from 'vitest';
import { database } from '../../../src/engines/database/index.ts';
import { VaultClient } from '../../../src/index.ts';
import {
  leaderOf,
  pause,
  type RoleOnServer,
  type SessionServer,
  startSessionServer,
} from '../../e2e/live/session-setup.ts';
import { type FlavorId, waitUntil } from '../../servers/index.ts';
import { createUserSql, type Postgres, startPostgres } from '../../servers/start-postgres.ts';
import { ignoreQueueRace } from '../../support/ignore-queue-race.ts';
import { startCachingProxy } from './caching-proxy.ts';

export type Command = 'report' | 'login' | 'rest' | 'queryAll' | 'queryPg' | 'close';

export interface Settings {
  readonly addresses: readonly string[];
  readonly roleId: string;
  readonly secretId: string;
  readonly port: number;
}

export interface Report {
  queries: number;
  longestQueue: number;
  readonly failures: string[];
  /** The reason of each login. */
  readonly logins: string[];
  /** For each way to query, the users that PostgreSQL named. */
  readonly users: Record<string, string[]>;
}

interface Plan {
  readonly flavor: FlavorId;
  /** With more than one, the leader is killed. */
  readonly nodes: number;
  readonly throughProxy: boolean;
  readonly changes: number;
  /** The TTL of users and tokens. Their maximum TTL is 1.5 times this. */
  readonly ttlSeconds: number;
}

/** Keeps the pools of `test/interop/libraries/pool-service.ts` full while their credentials change. No query may fail. */
export async function checkOnePool({
  flavor,
  nodes,
  throughProxy,
  changes,
  ttlSeconds,
}: Plan): Promise<Report> {
  await using postgres = await startPostgres();
  await using server = await startSessionServer({ flavor, nodes });
  const { cluster, root } = server;
  const { roleId, secretId } = await setUp(server, postgres, ttlSeconds);
  const leader = await leaderOf(server);
  const survivor = cluster.nodes.find(({ id }) => id !== leader) ?? cluster.first;
  await using proxy = throughProxy ? await startCachingProxy(cluster, survivor.address) : undefined;
  if (proxy) await expectCache(proxy.address, roleId, secretId);
  const addresses = proxy ? [proxy.address] : root.nodes;
  using service = await startService({
    addresses,
    roleId,
    secretId,
    port: Number(postgres.address.split(':')[1]),
  });

  const slowly = { everyMs: 500, timeoutMs: 120_000 };
  const until = async (what: string, done: (report: Report) => boolean): Promise<void> => {
    await waitUntil(
      what,
      () => service.send('report').then(seen => done(seen) || seen.failures.length > 0),
      slowly,
    );
    expect((await service.send('report')).failures, what).toEqual([]);
  };
  const usersSeen = ({ users }: Report): number =>
    Math.min(...['pg', 'drizzle', 'knex', 'knexPool'].map(way => users[way]?.length ?? 0));
  const nextUser = async (what: string, cause: () => Promise<unknown>): Promise<void> => {
    const before = usersSeen(await service.send('report'));
    await cause();
    await until(what, seen => usersSeen(seen) > before);
  };
  const noUsers = async () =>
    (await postgres.sql(`SELECT count(*) FROM pg_roles WHERE rolname LIKE 'v-%'`)) === '0';

  await until('the first queries', seen => usersSeen(seen) > 0);
  for (let change = 1; change <= changes; change++) {
    await nextUser(`change ${change}`, () => service.send('login'));
    await database(root).rotateStaticRole('legacy').catch(ignoreQueueRace);
  }
  await nextUser('after the maximum TTL', () =>
    until('the maximum TTL', ({ logins }) => logins.includes('expiring')),
  );
  if (nodes > 1) {
    await pause(ttlSeconds * 500); // so that renewals coincide with the election
    await nextUser('after the death of the leader', async () => cluster.node(await leaderOf(server)).kill());
  }

  const { queries } = await service.send('rest');
  service.kill('SIGSTOP');
  await pause(ttlSeconds * 1500);
  await waitUntil('all users have expired', noUsers, slowly);
  const thawed = service.send('queryAll');
  service.kill('SIGCONT');
  expect(await thawed).toMatchObject({ failures: [], queries: queries + 5 });

  await root.write('sys/leases/revoke-prefix/database/creds/app');
  await waitUntil('an operator has revoked all users', noUsers, slowly);
  expect(await service.send('queryPg')).toMatchObject({ failures: [], queries: queries + 6 });

  const report = await service.send('close');
  // The timeout is shorter than the TTL of the last user, so expiry cannot satisfy this.
  await waitUntil('no user is left', noUsers, { everyMs: 200, timeoutMs: ttlSeconds * 500 });
  expect(report.users['static']).toEqual(['legacy']);
  expect(report.longestQueue).toBeGreaterThanOrEqual(16);
  return report;
}

async function setUp(server: SessionServer, postgres: Postgres, ttl: number): Promise<RoleOnServer> {
  const { root } = server;
  await postgres.sql(
    'CREATE TABLE orders AS SELECT 1; CREATE ROLE readers ROLE legacy; GRANT SELECT ON orders TO readers',
  );
  await root.sys.mounts.enable('database', { type: 'database' });
  const db = database(root);
  await db.writeConnection('pg', { ...postgres.connection, allowed_roles: ['*'] });
  await db
    .writeStaticRole('legacy', { db_name: 'pg', username: 'legacy', rotation_period: '1h' })
    .catch(ignoreQueueRace);
  await db.writeRole('app', {
    db_name: 'pg',
    creation_statements: [`${createUserSql} IN ROLE readers`],
    // A revocation that comes too early must not go unnoticed.
    revocation_statements: [
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{{name}}'`,
      'DROP ROLE IF EXISTS "{{name}}"',
    ],
    default_ttl: ttl,
    max_ttl: ttl * 1.5,
  });
  await root.sys.policies.write(
    'app',
    'path "database/*" { capabilities = ["read"] }\npath "sys/leases/revoke" { capabilities = ["update"] }',
  );
  return await server.role('app', { token_ttl: ttl, token_max_ttl: ttl * 1.5 });
}

async function expectCache(address: string, role_id: string, secret_id: string): Promise<void> {
  const vault = new VaultClient({ address, reads: 'any' });
  await waitUntil(
    'the proxy serves a login from its cache',
    async () =>
      (await vault.send({ route: 'POST /auth/approle/login', body: { role_id, secret_id } })).header(
        'x-cache',
      ) === 'HIT',
    { everyMs: 1000 },
  );
}

async function startService(settings: Settings) {
  const child = fork(new URL('../../interop/libraries/pool-service.ts', import.meta.url), {
    execArgv: ['--import', 'tsx'],
    env: { POOL_SETTINGS: JSON.stringify(settings) },
  });
  const ended = new AbortController();
  child.once('exit', () => ended.abort(new Error('the service has exited')));
  const nextReport = async (): Promise<Report> => (await once(child, 'message', { signal: ended.signal }))[0];
  await nextReport();
  return {
    send(command: Command): Promise<Report> {
      child.send(command);
      return nextReport();
    },
    kill: (signal: NodeJS.Signals) => child.kill(signal),
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}
