import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import type { FlavorId } from '../../servers/flavors.ts';
import { postgresPlugin } from '../../servers/postgres-plugin.ts';
import { startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startWithPlugins } from '../../support/logins/plugin-server.ts';
import {
  putLoad,
  type Service,
  startService,
  startServiceOnFake,
} from '../../unit/node/certificates/tls-service.ts';

/** A server has one folder for plugins, so this one goes beside the auth plugins. */
async function addPostgresPlugin(id: FlavorId, root: VaultClient): Promise<void> {
  if ((await postgresPlugin(id)) === undefined) return;
  const command = 'postgresql-database-plugin';
  const built = new URL(`../../../.servers/${id}/plugins/${command}`, import.meta.url);
  copyFileSync(built, new URL(`../../../.servers/auth-plugins/${command}`, import.meta.url));
  const sha256 = createHash('sha256').update(readFileSync(built)).digest('hex');
  await root.write(`sys/plugins/catalog/database/${command}`, { command, sha256 });
}

/**
 * On Node 20 a full handshake can cost each side 6 ms of processor time, with or without this package, so 200 a second
 * need more than two processors. On a faster machine or a newer Node, set this to 1.
 */
const perConnection = Number(process.env['REQUESTS_PER_CONNECTION'] ?? 5);

const claim = 'fails no handshake at 200 requests a second for 5 minutes, with a new certificate every 10 s';
const once = { timeout: 1_200_000, retry: 0 };

async function expectNoFailure(name: string, service: Service): Promise<void> {
  const { requests, handshakes, seconds, serials, users, failures } = await putLoad(
    service,
    { perSecond: 200, perConnection },
    (_, scheduledSeconds) => scheduledSeconds >= 300,
  );
  console.log(
    `${name}: ${requests} requests and ${handshakes} handshakes in ${seconds.toFixed(1)} s, ${failures.length} failed; ${serials.size} certificates, ${users.size} database users`,
  );
  expect([...new Set(failures)]).toEqual([]);
  expect(requests).toBeGreaterThanOrEqual(60_000);
  expect(requests / seconds, 'the machine is too busy for this rate').toBeGreaterThan(198);
  expect(serials.size).toBeGreaterThanOrEqual(30);
  expect(users.size).toBeGreaterThan(1);
}

describeOnServers('the example 06-tls-service', ({ id, product }) => {
  // This file runs once for each server, and the fake needs only one run.
  if (id === 'openbao-2.7.2') {
    it(`on the fake: ${claim}`, once, async () => {
      const { service } = await startServiceOnFake();
      await expectNoFailure('fake', service);
      expect(await service.stop()).toBe(0);
    });
  }

  it(claim, once, async () => {
    await using postgres = await startPostgres();
    await using server = await startWithPlugins(id, product === 'vault' ? ['kubernetes'] : []);
    await addPostgresPlugin(id, server.root);
    const service = await startService(server.root, postgres.connection);
    await expectNoFailure(id, service);
    const inDatabase = () => postgres.sql("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'");
    expect(await inDatabase()).not.toBe('');
    expect(await service.stop()).toBe(0);
    await vi.waitFor(async () => expect(await inDatabase()).toBe(''), { timeout: 30_000, interval: 500 });
  });
});
