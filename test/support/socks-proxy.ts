import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream';

/** A SOCKS5 proxy that requires `ada:p@ss`, which OpenSSH cannot. Every tunnel leads to the loopback `origin`. */
export function socksProxy(origin: string): Server {
  const serve = async (socket: Socket): Promise<unknown> => {
    const read = async (): Promise<string> => (await once(socket, 'data'))[0].toString('latin1');
    if (!(await read()).slice(2).includes('\x02')) return socket.end('\x05\xff', 'latin1');
    socket.write('\x05\x02');
    if ((await read()) !== '\x01\x03ada\x04p@ss') return socket.end('\x01\x01');
    socket.write('\x01\0');
    await read();
    socket.write('\x05\0\0\x01\0\0\0\0\0\0');
    return pipeline(socket, connect(Number(new URL(origin).port), '127.0.0.1'), socket, () => {});
  };
  return createServer(socket => void serve(socket.on('error', () => {})).catch(() => socket.destroy()));
}
