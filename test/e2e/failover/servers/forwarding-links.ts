import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { ForwardingLinks } from '../testbed.ts';

export interface ClusterPortProxies extends ForwardingLinks {
  /** Puts the proxy with this index in front of a cluster port, and returns the `cluster_addr` that leads through it. */
  route(index: number, clusterPort: number): string;
  close(): void;
}

/** Starts TCP proxies for the cluster ports of the nodes. They can break request forwarding, and leave raft alone. */
export async function startClusterPortProxies(count: number): Promise<ClusterPortProxies> {
  const targets: number[] = [];
  const forwarding = new Set<Socket>();
  let dropsResponses = false;
  const servers = Array.from({ length: count }, (_, index) =>
    createServer({ noDelay: true }, caller => {
      const callee = connect({ port: targets[index] as number, host: '127.0.0.1', noDelay: true });
      const close = (): void => {
        forwarding.delete(caller);
        caller.destroy();
        callee.destroy();
      };
      for (const socket of [caller, callee]) socket.on('error', close).on('close', close);
      // A forwarding connection names its protocol in the TLS hello.
      caller.once('data', hello => hello.includes('req_fw') && forwarding.add(caller)).pipe(callee);
      callee.on('data', bytes => (dropsResponses && forwarding.has(caller)) || caller.write(bytes));
    }).listen(0, '127.0.0.1'),
  );
  await Promise.all(servers.map(server => once(server, 'listening')));
  const ports = servers.map(server => (server.address() as AddressInfo).port);
  return {
    route(index, clusterPort) {
      targets[index] = clusterPort;
      return `https://127.0.0.1:${ports[index]}`;
    },
    dropResponses() {
      dropsResponses = true;
    },
    cut() {
      if (dropsResponses) for (const socket of forwarding) socket.destroy();
      dropsResponses = false;
    },
    close() {
      for (const server of servers) server.close();
    },
  };
}
