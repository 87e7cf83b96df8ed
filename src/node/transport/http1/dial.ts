import type { OnReadOpts, Socket } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { explainSocketErrors } from '../explain-certificates.ts';
import type { NodeAddress } from '../node-address.ts';
import type { ForwardProxy } from '../proxy.ts';

/** Receives the socket of a new connection, and its data. */
export interface SocketListener {
  /** Called with the socket while it is still connecting. */
  created(error: Error | null, socket?: Socket): void;
  /** Called with received data, in a buffer that is reused afterwards. */
  read(bytes: Buffer): void;
}

/** Opens a connection to a node. */
export type Dial = (listener: SocketListener) => void;

/** The size of a TLS record. Most responses are much shorter. */
const readBufferBytes = 16 * 1024;

/** Returns a function that opens connections to a node, all with the same TLS settings. */
export function dialTo(address: NodeAddress, tls: ConnectionOptions, proxy: ForwardProxy | undefined): Dial {
  const { host, port, socketPath, secure, servername } = address;
  const endpoint = socketPath === undefined ? { host, port } : { path: socketPath };
  if (!secure) {
    const { connect } = process.getBuiltinModule('node:net');
    return listener => listener.created(null, connect({ ...endpoint, onread: readOptions(listener) }));
  }
  const { connect } = process.getBuiltinModule('node:tls');
  const tunnel = proxy?.tunnelTo(address.node);
  /** The TLS session of the last handshake. Resuming it shortens the next one. */
  let session: Buffer | undefined;
  return listener => {
    const onread = readOptions(listener);
    const options = { ...endpoint, onread, servername, ALPNProtocols: ['http/1.1'], ...tls, session };
    const onSocket = (socket: TLSSocket): void => {
      explainSocketErrors(socket);
      socket.on('session', next => {
        session = next;
      });
      socket.once('error', () => {
        session = undefined;
      });
      listener.created(null, socket);
    };
    if (tunnel === undefined) onSocket(connect(options));
    else
      tunnel(options, (error, socket) =>
        error === null ? onSocket(socket as TLSSocket) : listener.created(error),
      );
  };
}

/**
 * Reuses one read buffer per connection. By default, Node allocates 64 KB for every read, which costs more
 * than the read itself.
 */
function readOptions(listener: SocketListener): OnReadOpts {
  const buffer = Buffer.allocUnsafeSlow(readBufferBytes);
  return {
    buffer,
    callback(length) {
      listener.read(buffer.subarray(0, length));
      return true;
    },
  };
}
