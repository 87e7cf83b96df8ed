import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface TcpBalancer extends AsyncDisposable {
  readonly address: string;
}

/** Distributes connections round robin over servers on this machine, as a load balancer does. */
export async function startTcpBalancer(addresses: readonly string[]): Promise<TcpBalancer> {
  let turn = 0;
  const open = new Set<Socket>();
  const server = createServer(client => {
    const target = new URL(addresses[turn++ % addresses.length] as string);
    const behind = connect(Number(target.port), target.hostname);
    for (const [one, other] of [
      [client, behind],
      [behind, client],
    ] as const) {
      open.add(one);
      one.on('error', () => other.destroy());
      one.on('close', () => {
        open.delete(one);
        other.destroy();
      });
      one.pipe(other);
    }
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}
