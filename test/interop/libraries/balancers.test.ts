import { setTimeout } from 'node:timers/promises';
import { it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import {
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type ServerNode,
  startCluster,
  unsealWith,
  waitUntil,
} from '../../servers/index.ts';
import { type Login, prepareService, startService } from './service.ts';
import { startBaoProxy, startHaproxy, startNginx } from './start-proxies.ts';

/** Runs a service that writes 1, 2, 3, ... and reads each back, beside a reader that never pauses for a write. */
async function keepCounting(path: string, address: string, login: Login) {
  const seen = { written: 0, retries: 0, problems: [] as string[] };
  // The observer changes nothing: it shows that the outages reached this client.
  const vault = new VaultClient({ address, onEvent: ({ type }) => type === 'retry' && seen.retries++ });
  const service = await startService(vault, login, { path });
  const read = async (): Promise<void> => {
    const least = seen.written;
    for (const count of [await service.read(), await service.readCached()])
      if (count < least) seen.problems.push(`read ${count} after writing ${least}`);
  };
  // Without `cas`, which would hide a doubled write.
  const write = async (): Promise<void> => {
    await service.write(seen.written + 1);
    seen.written++;
    await read();
  };
  await write();
  let running = true;
  const loops = [write, read].map(async step => {
    while (running) {
      await step().catch(error => seen.problems.push(`${step.name}: ${error}`));
      await setTimeout(50);
    }
  });
  const stop = async (): Promise<void> => {
    running = false;
    await Promise.all(loops);
  };
  return { path, seen, service, stop };
}

function activeNode({ nodes }: ServerCluster): Promise<ServerNode> {
  return waitUntil('a node is active', async () => {
    const responses = await Promise.all(nodes.map(node => plainRequest(node, 'GET', 'sys/health')));
    return nodes[responses.findIndex(({ status }) => status === 200)];
  });
}

it.concurrent.for(['openbao-2.7.2', 'vault-2.0.1'] as const)(
  'a service keeps working behind each load balancer through a leader kill, a sealed node and a proxy reload, on %s',
  { timeout: 300_000 },
  async (flavor, { expect }) => {
    await using cluster = await startCluster({ flavor, nodes: 3 });
    const { rootToken: token, keys } = await initAndUnseal(cluster);
    const nodes = cluster.nodes.map(({ address }) => address);
    const root = new VaultClient({ address: cluster.first.address, nodes, token, reads: 'leader' });
    const login = await prepareService(root);
    await root.kv('secret').writeConfig({ max_versions: 10_000 });
    await root.kv('secret').write('ready', {});
    for (const node of nodes)
      await waitUntil('each node has the role', () => root.withNode(node).kv('secret').get('ready'));

    expect(JSON.stringify(await root.withNamespace('team').read('sys/storage/raft/configuration'))).toContain(
      'node3',
    );

    await using nginx = await startNginx(cluster);
    await using tcp = await startHaproxy(cluster, 'tcp');
    await using http = await startHaproxy(cluster, 'http');
    await using baoProxy = await startBaoProxy(cluster, http);
    const proxies = Object.entries({ nginx, tcp, http, baoProxy });
    const counters = await Promise.all(
      proxies.map(([name, { address }]) => keepCounting(name, address, login)),
    );
    const untilAllProgress = () =>
      Promise.all(
        counters.map(({ path, seen }) => {
          const goal = seen.written + 10;
          return waitUntil(`${path} makes progress`, () => seen.written >= goal || seen.problems.length > 0);
        }),
      );

    try {
      await untilAllProgress();
      const killed = await activeNode(cluster);
      await killed.kill();
      await untilAllProgress();
      await killed.start(); // it comes back sealed
      await untilAllProgress();
      await unsealWith(killed, keys);
      await untilAllProgress();
      await root.withNode((await activeNode(cluster)).address).sys.seal();
      await untilAllProgress();
      // A reloaded balancer has forgotten which node is sealed.
      await Promise.all(proxies.map(([, proxy]) => proxy.reload()));
      await untilAllProgress();

      for (const { path, seen, service, stop } of counters) {
        await stop();
        // One of these polls meets the sealed node, and no other traffic changes where its retries go.
        for (let poll = 0; poll < 3; poll++) await service.poll();
        const { data, metadata } = await root.kv('secret').get(path);
        const problems = [...seen.problems, ...service.watchErrors.map(String)];
        expect.soft(problems, `${path}: ${problems[0]}`).toEqual([]);
        expect.soft([data['count'], metadata.version], path).toEqual([seen.written, seen.written]);
        expect
          .soft(service.changes, path)
          .toEqual(Array.from({ length: seen.written }, (_, index) => index + 1));
        expect.soft(seen.retries, path).toBeGreaterThan(0);
      }
    } finally {
      await Promise.all(counters.flatMap(({ stop, service }) => [stop(), service.close()]));
    }

    await using limited = await startNginx(cluster, text => text.replace('client_max_body_size 0;', ''));
    const restore = { route: 'POST /sys/storage/raft/snapshot', rawBody: new Uint8Array(2 ** 21) };
    await expect(root.withNodes([limited.address]).send(restore)).rejects.toThrow(
      /413 .*client_max_body_size/,
    );
  },
);
