import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface TcpProxy extends AsyncDisposable {
  readonly address: string;
  /** Closes every open connection, as a reload does. */
  disconnect(): void;
}

/** Forwards a port on loopback to one server. With `idleMs`, it closes connections after that idle time. */
export async function startTcpProxy(target: string, idleMs = 0): Promise<TcpProxy> {
  const { protocol, hostname, port } = new URL(target);
  const open = new Set<Socket>();
  const listener = createServer(client => {
    const server = connect(Number(port), hostname);
    open.add(client);
    client.pipe(server).pipe(client);
    client.setTimeout(idleMs, () => client.destroy());
    server.on('error', () => client.destroy());
    client.on('error', () => {});
    client.on('close', () => {
      open.delete(client);
      server.destroy();
    });
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const disconnect = (): void => {
    for (const socket of open) socket.destroy();
  };
  return {
    address: `${protocol}//127.0.0.1:${(listener.address() as AddressInfo).port}`,
    disconnect,
    async [Symbol.asyncDispose]() {
      disconnect();
      await once(listener.close(), 'close');
    },
  };
}
