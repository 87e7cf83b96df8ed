import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ConnectionWatch } from '../../http/connection-watch.ts';
import { transportErrorCode } from '../../http/transport.ts';

/** A connection that has delivered a response. */
interface ObservedConnection {
  readonly socket: Socket;
  respondedMs: number;
  /** False if its last response announced the close, and once its close has been reported. */
  isKeptAlive: boolean;
  /** True while it waits in the pool, and the client has no reason to close it. */
  isIdle: boolean;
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
  #requestedMs = 0;
  #survivedIdleMs = 0;

  constructor(watch: ConnectionWatch) {
    this.#watch = watch;
  }

  /** Call this before the request is written. */
  observe(outgoing: ClientRequest): void {
    this.#requestedMs = performance.now();
    outgoing.once('socket', socket => {
      if (this.#current?.socket === socket) this.#current.isIdle = false;
    });
    outgoing.once('response', ({ socket }) => {
      const last = this.#current;
      const use = { respondedMs: performance.now(), isKeptAlive: false, isIdle: false };
      if (last?.socket === socket) {
        this.#survivedIdleMs = Math.max(this.#survivedIdleMs, this.#requestedMs - last.respondedMs);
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
      // A request in flight divides the time since the last response into two periods without traffic.
      const activeMs = Math.max(connection.respondedMs, this.#requestedMs);
      const idleMs = Math.max(activeMs - connection.respondedMs, performance.now() - activeMs);
      const isEarly = idleMs < this.#survivedIdleMs;
      this.#watch.closed(isByPeer && isEarly ? 'unexpected' : 'routine');
    };
    const closedByClient = (): void => {
      connection.isIdle = false;
    };
    connection.socket
      .on('free', () => {
        connection.isKeptAlive = true;
        connection.isIdle = !connection.socket.destroyed;
      })
      .on('timeout', closedByClient)
      .on('agentRemove', closedByClient)
      .on('end', () => report(true))
      .on('error', error => report(transportErrorCode(error) === 'ECONNRESET'))
      // If the peer ends an idle connection, the agent destroys it without the event `end`.
      .on('close', () => report(connection.isIdle));
  }
}
