/** The events of test/model/credentials/, each once on real servers and PostgreSQL, under steady load. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { database } from '../../../../src/engines/index.ts';
import { leaderOf, pause, startSessionServer } from '../../../e2e/live/session-setup.ts';
import { createUserSql, startPostgres } from '../../../servers/start-postgres.ts';
import { describeOnServer } from '../../../servers/vitest/index.ts';
import { block, createProject, moreQueries, until } from './programs.ts';

const shortTtlMs = 30_000;

const service = (port: string): string[] => [
  block('of broken connections', { "'db.internal'": `'127.0.0.1', port: ${port}`, "'shop'": "'postgres'" }),
  `import { setTimeout } from 'node:timers/promises';
  import { watchSecret } from '@org/vault-lifecycle/secrets';
  const onChange = secret => notes.push(secret?.data.value);
  await watchSecret(session, { mount: 'secret', path: 'app', onChange }, { intervalMs: 200, onError() {} });
  let short;
  serve({
    user,
    end: () => pool.end(),
    async transaction() {
      const client = await pool.connect();
      const { rows } = await client.query('SELECT session_user, pg_sleep(0.05) FROM orders').finally(() => client.release());
      return rows[0].session_user;
    },
    commands: {
      forgetNotes: () => notes.splice(0),
      issueShort: async () => (short = await new LeaseSet(session).issue(database(session).leased('short'))),
      async invokeHandler() {
        const { username, password } = await short.ready();
        await setTimeout(6000);
        const client = new pg.Client({ ...pool.options, user: username, password });
        notes.push(await client.connect().then(() => client.end().then(() => 'accepted'), String));
      },
    },
  });`,
];

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(flavor, 'a service under load', () => {
    it('has working credentials within a minute of each disruption, such as a revoked token or lease', {
      timeout: 600_000,
    }, async ({ annotate }) => {
      await using postgres = await startPostgres();
      await using server = await startSessionServer({ flavor, nodes: 3 });
      using project = createProject();
      const { root, cluster } = server;
      await postgres.sql('CREATE TABLE orders AS SELECT 1; CREATE ROLE shop; GRANT SELECT ON orders TO shop');
      await root.sys.mounts.enable('database', { type: 'database' });
      await database(root).writeConnection('shop', { ...postgres.connection, allowed_roles: ['*'] });
      const role = { db_name: 'shop', creation_statements: [`${createUserSql} IN ROLE shop`] };
      await database(root).writeRole('app', { ...role, default_ttl: '1h' });
      await database(root).writeRole('short', { ...role, default_ttl: shortTtlMs / 1000 });
      const paths = ['database/creds/*', 'secret/*', 'sys/leases/revoke'];
      await root.sys.policies.write(
        'app',
        paths.map(path => `path "${path}" { capabilities = ["read", "update"] }`).join('\n'),
      );
      const { roleId } = await server.role('app', { token_ttl: '1h' });
      const folder = mkdtempSync(join(tmpdir(), 'wrapped-'));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      const file = join(folder, 'token');
      async function deliver(ttl: string): Promise<string> {
        const wrapped = await root.auth.approle().createWrappedSecretId('app', {}, { ttl });
        writeFileSync(file, wrapped.token);
        return String(wrapped.wrapped_accessor);
      }
      const oldAccessor = await deliver('5m');
      const leader = await leaderOf(server);
      const standby = cluster.nodes.find(({ id }) => id !== leader) ?? cluster.first;
      const env = { VAULT_ADDR: standby.address, ROLE_ID: roleId, WRAPPED_FILE: file };
      const program = await project.start('service', service(postgres.address.split(':')[1] ?? ''), env);

      async function expectNewUser(event: string, cause: (name: string) => Promise<unknown>): Promise<void> {
        const old = String((await moreQueries(program)).users.at(-1));
        await cause(old);
        const fromMs = performance.now();
        await until(program, `a new user after ${event}`, ({ users }) => users.at(-1) !== old);
        await annotate(`${event}: ${Math.round(performance.now() - fromMs)} ms`);
        await moreQueries(program);
        await program.send('forgetFailures');
        expect((await moreQueries(program)).failures, event).toEqual([]);
      }
      await expectNewUser('a dropped user with open connections', name =>
        postgres.sql(`DROP ROLE "${name}"`),
      );
      await expectNewUser('an expired user', async name => {
        await postgres.sql(`ALTER ROLE "${name}" VALID UNTIL '2000-01-01'`);
        await postgres.restart('fast');
      });

      await deliver('15s');
      await root.write('auth/approle/role/app/secret-id-accessor/destroy', {
        secret_id_accessor: oldAccessor,
      });
      await pause(16_000);
      await expectNewUser('a revoked token after a new secret ID', () =>
        root.write('sys/leases/revoke-prefix/auth/approle/login'),
      );

      // A standby that is thawed serves the waiting polls before it has caught up.
      for (let value = 1; value <= 9; value++) {
        if (value === 4) standby.pause();
        await root.kv('secret').write('app', { value });
        await pause(300);
      }
      standby.resume();
      await until(program, 'the last version', ({ notes }) => notes.includes(9));
      expect((await moreQueries(program)).notes).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);

      await program.send('forgetNotes');
      await program.send('issueShort');
      program.child.kill('SIGSTOP');
      await pause(shortTtlMs * 0.87);
      const invoked = program.send('invokeHandler');
      program.child.kill('SIGCONT');
      expect((await invoked).notes).toEqual(['accepted']);
      expect((await moreQueries(program)).failures).toEqual([]);
      await program.send('close');
    });
  });
}
