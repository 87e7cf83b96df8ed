import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface SlowLink {
  readonly port: number;
  /** The bytes that have passed towards the server. */
  readonly receivedBytes: number;
  close(): void;
}

/** Opens a proxy on loopback. Each connection passes `bytesPerSecond` towards the server, and any amount back. */
export async function startSlowLink(serverPort: () => number, bytesPerSecond: number): Promise<SlowLink> {
  const sockets = new Set<Socket>();
  let receivedBytes = 0;
  const proxy = createServer({ noDelay: true }, caller => {
    const server = connect({ host: '127.0.0.1', port: serverPort(), noDelay: true });
    caller.on('data', chunk => {
      receivedBytes += chunk.length;
      server.write(chunk);
      caller.pause();
      setTimeout(() => caller.resume(), (chunk.length * 1000) / bytesPerSecond);
    });
    server.pipe(caller);
    for (const socket of [caller, server]) {
      sockets.add(socket.on('error', () => {}));
      socket.on('close', () => {
        sockets.delete(socket);
        caller.destroy();
        server.destroy();
      });
    }
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (proxy.address() as AddressInfo).port,
    get receivedBytes() {
      return receivedBytes;
    },
    close() {
      proxy.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
