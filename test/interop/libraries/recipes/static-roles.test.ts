/** Runs every recipe with a static role of its own, and measures the gap and the reads of each rotation. */
import { expect, it, vi } from 'vitest';
import { type Database, database } from '../../../../src/engines/index.ts';
import { pause, startSessionServer } from '../../../e2e/live/session-setup.ts';
import { startMariaDb } from '../../../servers/start-mariadb.ts';
import { startPgBouncer } from '../../../servers/start-pgbouncer.ts';
import { startPostgres } from '../../../servers/start-postgres.ts';
import { describeOnServer } from '../../../servers/vitest/index.ts';
import { ignoreQueueRace } from '../../../support/ignore-queue-race.ts';
import { programsFor } from './libraries.ts';
import { block, createProject, grantOf, moreQueries, type Program, recipeFile, until } from './programs.ts';

interface Rotation {
  /** From the server's `last_vault_rotation` until `onChange`. */
  readonly gapMs: number;
  /** The requests since the previous rotation. */
  readonly reads: number;
}

/** An open connection survives a rotation, so these edits make each pool log in all the time. */
const shortConnections: Readonly<Record<string, readonly [string, string]>> = {
  typeorm: ['user, config)', 'user, { ...config, maxUses: 3 })'],
  knexOwnPool: ['Millis: 60_000', 'Millis: 1000'],
  sequelize: ['pool: {', 'pool: { maxUses: 3,'],
  postgres: ['postgres({', 'postgres({ max_lifetime: 1,'],
  // Without the wait, the same caller takes the free slot, and a queued retry starves until the next rotation.
  mysql2: ['connection.release()', 'connection.destroy(); await new Promise(setImmediate)'],
};

const mountOf = (name: string): string => (name === 'mysql2' ? 'mysql' : 'database');
const roleOf = (name: string): string => `static_${name.toLowerCase()}`;

function withStaticRole(name: string, blocks: readonly string[]): string[] {
  let code = blocks.join('\n');
  const hasOwnPool = code.includes('onQueryError');
  for (const [from, to] of [
    [/database\(session[^)]*\)\.leased\('app'\)/, `'${mountOf(name)}/static-creds/${roleOf(name)}'`],
    shortConnections[name] ?? ['user, { host', 'user, { maxUses: 3, host'],
    ['serve({', 'serveWithRetry({'],
  ] as const) {
    expect(code).toMatch(from);
    code = code.replace(from, to);
  }
  return [
    code,
    hasOwnPool ? block('function withRetry') : 'function withRetry(query) { return query(); }',
    `import { subscribe } from 'node:diagnostics_channel';
    function serveWithRetry(workload) {
      let reads = 0;
      subscribe('@org/vault-lifecycle:request', ({ route }) => route === 'GET /{+path}' && reads++);
      user.onChange(login => {
        notes.push({ gapMs: Date.now() - Date.parse(login.last_vault_rotation), reads });
        reads = 0;
      });
      serve({ ...workload, commands: { forgetNotes: () => notes.splice(0) },
        transaction: () => withRetry(workload.transaction) });
    }`,
  ];
}

/** Few services run at a time, because logins take much processor time. */
const groups = [
  ['mysql2', 'postgres', 'prisma'],
  ['sequelize', 'knexOwnPool', 'pgbouncer'],
  ['typeorm', 'kysely', 'drizzle', 'knex'],
];

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(flavor, 'the recipes with a static role', () => {
    it.for(groups.map(names => names.join(', ')))(
      'fail no query through manual and scheduled rotations and a Vault outage: %s',
      { timeout: 600_000 },
      async (group, { annotate }) => {
        await using postgres = await startPostgres();
        await using pgBouncer = await startPgBouncer(postgres, recipeFile('pgbouncer.ini'));
        await using mariaDb = await startMariaDb();
        await using server = await startSessionServer({ flavor, nodes: 1 });
        using project = createProject();
        const { root } = server;
        const names = group.split(', ');
        const engineOf = (name: string): Database => database(root, mountOf(name));
        // Vault fails an update with "queue is empty" while it is working on its queue of rotations.
        const writeRole = (name: string, rotation: object): Promise<void> => {
          const role = { db_name: 'shop', username: roleOf(name), ...rotation };
          return vi.waitFor(() => engineOf(name).writeStaticRole(roleOf(name), role), 60_000);
        };

        await postgres.sql(`CREATE TABLE orders AS SELECT 1 AS id; GRANT SELECT ON orders TO PUBLIC;
          ${grantOf('pgbouncer.ini')} ${names.map(name => `CREATE USER ${roleOf(name)};`).join('')}`);
        await mariaDb.sql(`CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id;
          CREATE USER static_mysql2; GRANT SELECT ON shop.orders TO static_mysql2`);
        for (const [mount, { connection }] of Object.entries({ database: postgres, mysql: mariaDb })) {
          await root.sys.mounts.enable(mount, { type: 'database' });
          await database(root, mount).writeConnection('shop', { ...connection, allowed_roles: ['*'] });
        }
        for (const name of names) await writeRole(name, { rotation_period: '1h' });
        await root.sys.policies.write('app', 'path "+/static-creds/*" { capabilities = ["read"] }');
        const { roleId, secretId } = await server.role('app', { token_ttl: '1h' });
        const env = { VAULT_ADDR: server.cluster.first.address, ROLE_ID: roleId, SECRET_ID: secretId };
        if (names.includes('prisma')) await project.generatePrismaClient();
        const recipes = programsFor(postgres, mariaDb, pgBouncer);
        expect(groups.flat().sort()).toEqual(Object.keys(recipes).sort());
        const programs = await Promise.all(
          names.map(name => project.start(name, withStaticRole(name, recipes[name] ?? []), env)),
        );
        const each = <T>(step: (program: Program) => Promise<T>): Promise<T[]> =>
          Promise.all(programs.map(step));

        async function expectRotations(kind: string, count: number, maxReads: number): Promise<void> {
          const figures = await each(async program => {
            await until(program, `a new password (${kind})`, ({ notes }) => notes.length >= count);
            const { failures, notes } = await moreQueries(program);
            await program.send('forgetNotes');
            expect(failures, program.name).toEqual([]);
            return (notes as Rotation[]).map(({ gapMs, reads }) => {
              expect(reads, program.name).toBeGreaterThan(0);
              expect(reads, program.name).toBeLessThanOrEqual(maxReads);
              return `${program.name} ${gapMs} ms, ${reads} reads`;
            });
          });
          await annotate(`${kind}: ${figures.flat().join('; ')}`);
        }

        await each(moreQueries);
        await each(({ name }) => engineOf(name).rotateStaticRole(roleOf(name)).catch(ignoreQueueRace));
        await expectRotations('manual', 1, 4);

        // The services learn of the shorter period only when their password is rejected.
        await each(({ name }) => writeRole(name, { rotation_period: 12 }));
        await expectRotations('by period', 3, 10);

        await root.sys.seal();
        await pause(15_000);
        await each(moreQueries);
        await each(program => program.send('forgetNotes'));
        for (const key of server.keys) await root.sys.unseal({ key });
        await expectRotations('overdue after an outage', 1, 60);

        if (flavor === 'vault-2.0.1' && names.includes('mysql2')) {
          await each(({ name }) => writeRole(name, { rotation_schedule: '* * * * *' }));
          await pause(60_000 - (Date.now() % 60_000));
          await expectRotations('by schedule', 1, 10);
        }
        await each(program => program.send('close'));
      },
    );
  });
}
