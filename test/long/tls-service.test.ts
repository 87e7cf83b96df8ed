import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { putLoad, startService } from '../certificates/tls-service.ts';
import { startWithPlugins } from '../logins/plugin-server.ts';
import type { FlavorId } from '../servers/flavors.ts';
import { postgresPlugin } from '../servers/postgres-plugin.ts';
import { startPostgres } from '../servers/start-postgres.ts';
import { describeOnServers } from '../servers/vitest/index.ts';

/** A server has one folder for plugins, so this one goes beside the auth plugins. */
async function addPostgresPlugin(id: FlavorId, root: VaultClient): Promise<void> {
  if ((await postgresPlugin(id)) === undefined) return;
  const command = 'postgresql-database-plugin';
  const built = new URL(`../../.servers/${id}/plugins/${command}`, import.meta.url);
  copyFileSync(built, new URL(`../../.servers/auth-plugins/${command}`, import.meta.url));
  const sha256 = createHash('sha256').update(readFileSync(built)).digest('hex');
  await root.write(`sys/plugins/catalog/database/${command}`, { command, sha256 });
}

describeOnServers('06-tls-service', ({ id, product }) => {
  it('fails no handshake at 200 a second for 5 minutes, with a new certificate every 10 s', {
    timeout: 1_200_000,
    retry: 0,
  }, async () => {
    await using postgres = await startPostgres();
    await using server = await startWithPlugins(id, product === 'vault' ? ['kubernetes'] : []);
    await addPostgresPlugin(id, server.root);
    const service = await startService(server.root, postgres.connection);
    const { requests, seconds, serials, users, failures } = await putLoad(
      service,
      200,
      load => load.seconds >= 300,
    );
    console.log(
      `${id}: ${requests} handshakes in ${seconds.toFixed(1)} s, ${failures.length} failed; ${serials.size} certificates, ${users.size} database users`,
    );
    expect(failures).toEqual([]);
    expect(serials.size).toBeGreaterThanOrEqual(27);
    expect(users.size).toBeGreaterThan(1);
    const inDatabase = () => postgres.sql("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'");
    expect(await inDatabase()).not.toBe('');
    expect(await service.stop()).toBe(0);
    await vi.waitFor(async () => expect(await inDatabase()).toBe(''), { timeout: 30_000, interval: 500 });
    expect(requests / seconds, 'the machine is too busy for this rate').toBeGreaterThan(198);
  });
});
