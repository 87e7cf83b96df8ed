import type { OnReadOpts, Socket } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { explain } from '../explain-certificates.ts';
import type { NodeAddress } from '../node-address.ts';
import type { HttpProxy } from '../proxy.ts';

/** Whoever wants a connection. */
export interface Caller {
  /** Gets the connection while it is still being made. */
  created(error: Error | null, socket?: Socket): void;
  /** Gets what comes, in a buffer that is used again afterwards. */
  read(bytes: Buffer): void;
}

/** Opens a connection to a node. */
export type Dial = (caller: Caller) => void;

/** A TLS record; most answers are much shorter. */
const readAtOnce = 16 * 1024;

/** How connections to a node are opened, with the TLS settings that hold for all of them. */
export function dialTo(address: NodeAddress, tls: ConnectionOptions, proxy: HttpProxy | undefined): Dial {
  const { host, port, socketPath, secure, servername } = address;
  const place = socketPath === undefined ? { host, port } : { path: socketPath };
  if (!secure) {
    const { connect } = process.getBuiltinModule('node:net');
    return caller => caller.created(null, connect({ ...place, onread: into(caller) }));
  }
  const { connect } = process.getBuiltinModule('node:tls');
  const tunnel = proxy?.tunnelTo(address.node);
  /** Of the last handshake: the next one is shorter with it. */
  let session: Buffer | undefined;
  return caller => {
    const onread = into(caller);
    const options = { ...place, onread, servername, ALPNProtocols: ['http/1.1'], ...tls, session };
    const begun = (socket: TLSSocket): void => {
      explain(socket);
      socket.on('session', next => {
        session = next;
      });
      socket.once('error', () => {
        session = undefined;
      });
      caller.created(null, socket);
    };
    if (tunnel === undefined) begun(connect(options));
    else
      tunnel(options, (error, socket) =>
        error === null ? begun(socket as TLSSocket) : caller.created(error),
      );
  };
}

/** Reads into one buffer for each connection: Node makes one of 64 KB for every read, which costs more than the read. */
function into(caller: Caller): OnReadOpts {
  const buffer = Buffer.allocUnsafeSlow(readAtOnce);
  return {
    buffer,
    callback(length) {
      caller.read(buffer.subarray(0, length));
      return true;
    },
  };
}
