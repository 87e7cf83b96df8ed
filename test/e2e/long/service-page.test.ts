/** Runs the program of docs/service.md on a real cluster and PostgreSQL, for `VAULT_LIFECYCLE_MINUTES` (default 3). */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { setUpDatabase } from '../../interop/libraries/shop.ts';
import { bundleServicePage, servicePolicy } from '../../package/examples/service-page.ts';
import { freePort } from '../../servers/free-port.ts';
import { initAndUnseal, selectedFlavors, startCluster, waitUntil } from '../../servers/index.ts';
import { startPostgres } from '../../servers/start-postgres.ts';

const durationMs = Number(process.env['VAULT_LIFECYCLE_MINUTES'] ?? 3) * 60_000;
const patience = { timeout: 60_000, interval: 250 };

it.for(selectedFlavors())(
  "the manual's service fails no request on %s while its leader is killed or frozen, or it is frozen itself",
  { timeout: durationMs + 400_000, retry: 0 },
  async flavor => {
    await using cluster = await startCluster({ flavor, nodes: 3 });
    const postgres = await startPostgres();
    onTestFinished(() => postgres.stop());
    const { keys, rootToken } = await initAndUnseal(cluster);
    const nodes = cluster.nodes.map(({ address }) => address);
    const root = new VaultClient({ address: cluster.first.address, nodes, token: rootToken });
    await setUpDatabase(root, postgres);
    await postgres.sql('CREATE TABLE orders (); GRANT SELECT ON orders TO shop_users');
    await root.write('database/roles/app', { default_ttl: '20s', max_ttl: '50s' });
    await root.sys.policies.write('app', servicePolicy);
    await root.sys.auth.enable('approle', { type: 'approle' });
    const approle = root.auth.approle();
    await approle.writeRole('app', {
      role_id: 'app',
      token_policies: ['app'],
      token_ttl: '30s',
      token_max_ttl: '80s',
    });
    await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
    const config = { greeting: 'Hi', databaseUrl: `postgres://${postgres.address}/postgres` };
    await waitUntil('the KV engine is ready', () => root.kv('secret').write('shop', config));

    const env = {
      VAULT_ADDR: cluster.first.address,
      VAULT_NODES: nodes.join(),
      VAULT_ROLE_ID: 'app',
      VAULT_SECRET_ID: (await approle.createSecretId('app')).secret_id,
      PORT: String(await freePort()),
    };
    const service = spawn(process.execPath, [bundleServicePage('run')], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const exited = once(service, 'exit');
    onTestFinished(() => void service.kill('SIGKILL'));
    let log = '';
    service.stdout.on('data', chunk => {
      log += chunk;
    });
    // After a freeze, Node's server closes its idle connections even if a request is waiting on them.
    const get = async (path: string) =>
      (await fetch(`http://127.0.0.1:${env.PORT}${path}`, { headers: { Connection: 'close' } })).text();
    await expect.poll(() => get('/readyz'), patience).toBe('ok');

    const outcomes: string[] = [];
    let isRunning = true;
    let inFlight = 0;
    const callers = Array.from({ length: 4 }, async () => {
      for (; isRunning; await sleep(200)) {
        inFlight++;
        outcomes.push(await get('/').catch(String));
        inFlight--;
      }
    });
    const leader = async () => {
      const { leader_address } = await root.sys.leader();
      return cluster.nodes.find(({ address }) => address === leader_address)!;
    };
    const incidents = [
      async () => {
        const node = await leader();
        await node.kill();
        await sleep(15_000);
        await node.start();
        for (const key of keys) await root.withNode(node.address).sys.unseal({ key });
      },
      async () => {
        const node = await leader();
        node.pause();
        await sleep(25_000);
        node.resume();
      },
      async () => {
        // `pg` would time out a connection that it is just opening. Requests still arrive during the freeze.
        while (inFlight > 0) await sleep(10);
        service.kill('SIGSTOP');
        await sleep(35_000); // The token and the lease expire.
        service.kill('SIGCONT');
      },
    ];
    try {
      await sleep(durationMs / 4);
      for (const incident of incidents) await Promise.all([incident(), sleep(durationMs / 4)]);
    } finally {
      isRunning = false;
    }
    await Promise.all(callers);

    const metrics = await get('/metrics');
    console.log(`${flavor}: ${outcomes.length} requests\n${metrics}`);
    expect([...new Set(outcomes)], log).toEqual(['Hi: 0 orders']);
    expect(Number(/"issued"\} (\d+)/.exec(metrics)?.[1])).toBeGreaterThan(2);
    service.kill('SIGTERM');
    expect(await exited).toEqual([0, null]);
    await expect
      .poll(() => postgres.sql("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'"), patience)
      .toBe('');
  },
);
