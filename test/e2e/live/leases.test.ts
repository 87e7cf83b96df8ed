import { expect, it } from 'vitest';
import { openSession } from '../../../src/index.ts';
import { type Lease, type LeaseEvent, LeaseSet } from '../../../src/secrets/index.ts';
import { startInfluxStandIn } from '../../servers/start-influx-stand-in.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { eventLog, pause, type SessionServer, startSessionServer } from './session-setup.ts';

async function connect(server: SessionServer, port: number): Promise<void> {
  const { root } = server;
  const write = (path: string, body: object): Promise<unknown> =>
    root.send({ route: 'POST /{+path}', params: { path }, body });
  await root.sys.mounts.enable('database', { type: 'database' });
  await root.sys.policies.write(
    'creds',
    'path "database/creds/*" { capabilities = ["read"] } path "sys/leases/revoke" { capabilities = ["update"] }',
  );
  const plugin_name = 'influxdb-database-plugin';
  const reach = { host: '127.0.0.1', port, username: 'root', password: 'root', tls: false };
  await write('database/config/influx', { plugin_name, allowed_roles: '*', ...reach });
  await write('database/roles/app', {
    db_name: 'influx',
    creation_statements: `CREATE USER "{{username}}" WITH PASSWORD '{{password}}'`,
    revocation_statements: 'DROP USER "{{username}}"',
    default_ttl: '7s',
    max_ttl: '10s',
  });
}

// With these TTLs the first renewal is already capped, and grants at least 4 s. A capped renewal of one second would
// leave as little as 270 ms for the login and the new credentials.
describeOnServers('database leases', flavor => {
  // The Vault that the tests build has no database plugins.
  it.skipIf(flavor.source === 'go')(
    'are renewed, and reissued before their max TTL or when the token changes, so credentials always work',
    {
      timeout: 90_000,
    },
    async () => {
      await using database = await startInfluxStandIn();
      await using server = await startSessionServer({ flavor: flavor.id });
      showLogsIfThisTestFails(server.cluster);
      await connect(server, database.port);
      const { method } = await server.role('app', {
        token_policies: ['creds'],
        token_ttl: '10s',
        token_max_ttl: '14s',
      });
      const sessionLog = eventLog();
      const session = await openSession(server.client(), method, { onEvent: sessionLog.onEvent });
      const events: LeaseEvent[] = [];
      const leases = new LeaseSet(session, { onEvent: event => events.push(event) });
      const held: Lease<{ username: string; password: string }>[] = [];
      for (let issued = 0; issued < 5; issued++) {
        held.push(await leases.issue<{ username: string; password: string }>('database/creds/app'));
      }
      let checks = 0;
      const dead: string[] = [];
      // The loop ends 2 s after the third login, when every lease is new and nothing else is due.
      let endsMs = performance.now() + 40_000;
      while (performance.now() < endsMs) {
        if (sessionLog.count('login') === 3) endsMs = Math.min(endsMs, performance.now() + 2000);
        for (const lease of held) {
          checks++;
          if (!lease.usable || !database.users.has(lease.data.username)) dead.push(lease.leaseId);
        }
        await pause(20);
      }
      expect(checks).toBeGreaterThan(3000);
      expect(dead).toEqual([]);
      const count = (type: LeaseEvent['type']): number => events.filter(event => event.type === type).length;
      expect(count('renewed')).toBeGreaterThanOrEqual(10);
      // Three tokens explain 15, and the max TTL of the leases explains the rest.
      expect(count('issued')).toBeGreaterThanOrEqual(25);
      expect(count('issued')).toBeLessThan(50);
      expect(events.filter(({ type }) => ['lost', 'expired', 'issue-failed'].includes(type))).toEqual([]);
      expect(sessionLog.count('token-lost') + sessionLog.count('token-expired')).toBe(0);
      expect(sessionLog.count('login')).toBe(3);

      // Revoking the token revokes all leases at once. Each must be reissued exactly once.
      const before = count('issued');
      const old = held.map(lease => lease.data.username);
      await server.root.sys.leases.revokePrefix('auth/approle/login');
      await session.vault.auth.token.lookupSelf();
      await expect
        .poll(() => held.every(lease => database.users.has(lease.data.username)), { timeout: 5000 })
        .toBe(true);
      expect(count('issued') - before).toBe(5);
      await expect.poll(() => old.some(name => database.users.has(name)), { timeout: 5000 }).toBe(false);

      await leases.close();
      expect(database.users.size).toBe(0);
      await session.close();
    },
  );
});
