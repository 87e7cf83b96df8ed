import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ConnectionWatch } from '../../http/connection-watch.ts';
import { transportErrorCode } from '../../http/transport.ts';

/** A connection that has delivered a response. */
interface ObservedConnection {
  readonly socket: Socket;
  /** When the request of its last response began. The peer has not seen it idle since any earlier time. */
  requestedMs: number;
  respondedMs: number;
  /** False if its last response announced the close, and once its close has been reported. */
  isKeptAlive: boolean;
}

/**
 * Reports the connections of consecutive requests to a {@link ConnectionWatch}.
 *
 * Servers do not announce their idle timeout, so a close is unexpected only if a connection to this peer has
 * already survived a longer idle time.
 */
export class ConnectionObserver {
  readonly #watch: ConnectionWatch;
  #current: ObservedConnection | undefined;
  #survivedIdleMs = 0;

  constructor(watch: ConnectionWatch) {
    this.#watch = watch;
  }

  /** Call this before the request is written. */
  observe(outgoing: ClientRequest): void {
    const requestedMs = performance.now();
    outgoing.once('response', ({ socket }) => {
      const last = this.#current;
      const use = { requestedMs, respondedMs: performance.now(), isKeptAlive: false };
      if (last?.socket === socket) {
        this.#survivedIdleMs = Math.max(this.#survivedIdleMs, requestedMs - last.respondedMs);
        Object.assign(last, use);
        this.#watch.responded('same');
      } else {
        this.#follow({ socket, ...use });
        this.#watch.responded((socket as Partial<TLSSocket>).isSessionReused?.() ? 'resumed' : 'new');
      }
    });
  }

  #follow(connection: ObservedConnection): void {
    this.#current = connection;
    const report = (isByPeer: boolean): void => {
      if (!connection.isKeptAlive || connection !== this.#current) return;
      connection.isKeptAlive = false;
      // The agent would otherwise give the half-closed socket to a request that follows at once.
      connection.socket.destroy();
      const isEarly = performance.now() - connection.requestedMs < this.#survivedIdleMs;
      this.#watch.closed(isByPeer && isEarly ? 'unexpected' : 'routine');
    };
    connection.socket
      .on('free', () => {
        connection.isKeptAlive = true;
      })
      .on('end', () => report(true))
      .on('error', error => report(transportErrorCode(error) === 'ECONNRESET'))
      .on('close', () => report(false));
  }
}
