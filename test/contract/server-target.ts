import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { systemClock } from '../../src/core/clock.ts';
import { nodeTransport } from '../../src/node/transport/node-transport.ts';
import { fillDisk } from '../servers/full-disk.ts';
import type { FlavorId } from '../servers/index.ts';
import { type Balancer, plainRequest, startBalancer, startCluster, waitUntil } from '../servers/index.ts';
import { connector } from './connect.ts';
import { type StartOptions, type Subject, type SubjectNode, started } from './target.ts';

/** Starts real servers on loopback. They never outlive this process. */
export async function startServers(flavor: FlavorId, options: StartOptions): Promise<Subject> {
  const cluster = await startCluster({ flavor, ...options });
  const nodes = cluster.nodes.map((node): SubjectNode => {
    return {
      id: node.id,
      address: node.address,
      clusterAddress: node.clusterAddress.replace(/^https?:\/\//, ''),
      kill: async () => await node.kill(),
      start: async () => await node.start(),
      async pause() {
        node.pause();
        // On a busy machine the node can respond once more before it freezes.
        await waitUntil(`${node.id} is frozen`, async () => {
          const probe = plainRequest(node, 'GET', 'sys/seal-status', { timeoutMs: 150 });
          return await probe.then(
            () => false,
            () => true,
          );
        });
      },
      resume: () => node.resume(),
      fillDisk: () => fillDisk(node),
      async wipe() {
        await node.kill();
        rmSync(node.dataDir, { recursive: true, force: true });
        mkdirSync(node.dataDir);
        await node.start();
      },
    };
  });
  const transport = nodeTransport();
  const connect = connector(nodes, transport);
  let balancer: Promise<Balancer> | undefined;
  const subject: Subject = {
    nodes,
    vault: connect(),
    connect,
    fetch: globalThis.fetch,
    transport,
    async balancer() {
      balancer ??= startBalancer(nodes);
      const { address } = await balancer;
      // Each request has a new connection, so that one test reaches every node.
      return { address, transport: async request => await nodeTransport()(request) };
    },
    clock: systemClock,
    auditLog(node = nodes[0]) {
      const path = cluster.node(node?.id ?? '').auditLogPath;
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    },
    passTime: async ms => await new Promise(resolve => setTimeout(resolve, ms)),
    eventually: waitUntil,
    logs: () => cluster.logTails(15),
    async stop() {
      started.delete(subject);
      await (await balancer)?.close();
      await cluster.stop();
    },
  };
  return subject;
}
