import type { Socket } from 'node:net';
import { annotateError } from '../../../core/annotate-error.ts';
import type { ConnectionExpiry } from '../connection-expiry.ts';
import { tuneSocket } from '../keep-alive.ts';
import type { Dial, SocketListener } from './dial.ts';
import type { Exchange } from './exchange.ts';
import { PrematureClose } from './response-errors.ts';
import type { ResponseHead } from './response-head.ts';

/**
 * The operating system accepts a request of this size in one write, even if a TLS socket reports the write as
 * finished only after the response has arrived.
 */
export const smallRequestBytes: number = 16 * 1024;

/** The pool, as a connection sees it. */
export interface ConnectionOwner {
  readonly expiry: ConnectionExpiry;
  /** Called when the connection can take a request. */
  ready(connection: Connection): void;
  closed(connection: Connection, reason: unknown): void;
}

/**
 * One connection, with at most one request in flight. It is reused only after a complete and valid response.
 * Anything else closes it, so that a response can never be delivered to the wrong request.
 */
export class Connection implements SocketListener {
  /** The waiting request that this connection is reserved for. */
  reservedFor: Exchange | undefined;
  /** False until the connection is established, including any TLS handshake. */
  isOpen = false;
  isClosed = false;
  /** When the last response was received. */
  lastUsedMs = 0;
  readonly hasExpired: () => boolean;
  readonly #owner: ConnectionOwner;
  #socket: Socket | undefined;
  #exchange: Exchange | undefined;

  constructor(owner: ConnectionOwner) {
    this.#owner = owner;
    this.hasExpired = owner.expiry.track();
  }

  open(dial: Dial): void {
    try {
      dial(this);
    } catch (error) {
      this.close(error);
    }
  }

  /** Reserves the connection for a waiting request. */
  reserve(exchange: Exchange): void {
    this.reservedFor = exchange;
    this.#refFor(exchange);
  }

  /** Assigns a request to this connection. `write` sends it. */
  assign(exchange: Exchange): void {
    this.#exchange = exchange;
    exchange.connection = this;
  }

  write(): void {
    const exchange = this.#exchange;
    // The connection may have been closed since the request was assigned.
    if (exchange === undefined) return;
    const socket = this.#socket as Socket;
    exchange.isSent = true;
    exchange.responsesBefore = this.#owner.expiry.responses;
    socket.write(exchange.bytes, exchange.encoding);
    this.#refFor(exchange);
  }

  /** Lets the process exit even though the connection is open. */
  unref(): void {
    this.#socket?.unref();
  }

  close(reason: unknown = new PrematureClose()): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#socket?.destroy();
    annotateError(reason as Error, { unsent: !this.#exchange?.isSent });
    this.#exchange?.fail(reason);
    this.#exchange = undefined;
    this.#owner.closed(this, reason);
  }

  created(error: Error | null, socket?: Socket): void {
    if (socket === undefined) {
      this.close(error);
      return;
    }
    this.#socket = socket;
    if (this.reservedFor?.isBackground) socket.unref();
    // A proxy tunnel can be established after its connection has been abandoned.
    if (this.isClosed) socket.destroy();
    // This event only fires behind a proxy. Direct connections deliver their data through `onread`.
    socket.on('data', (bytes: Buffer) => this.read(bytes));
    socket.on('error', error => this.close(error));
    socket.on('end', () => this.read(null));
    socket.on('close', () => this.close());
    socket.on('timeout', () => this.#exchange ?? this.close());
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => {
      tuneSocket(socket);
      this.isOpen = true;
      this.#owner.ready(this);
    });
  }

  /** Consumes received bytes, or `null` when the server has closed the connection. */
  read(bytes: Buffer | null): void {
    const exchange = this.#exchange;
    if (!exchange?.isSent) {
      // No request is in flight, so the data is unsolicited or the server has closed the connection.
      this.close();
      return;
    }
    let head: ResponseHead | undefined;
    try {
      head = exchange.read(bytes);
    } catch (error) {
      this.close(error);
    }
    if (head === undefined) return;
    this.#exchange = undefined;
    this.#owner.expiry.recordResponse(head.status, exchange.finish());
    this.lastUsedMs = performance.now();
    if (this.#canReuse(head) && !this.hasExpired()) this.#owner.ready(this);
    else this.close();
  }

  /** Keeps the process alive for a request, unless that runs in the background. */
  #refFor({ isBackground }: Exchange): void {
    if (isBackground) this.#socket?.unref();
    else this.#socket?.ref();
  }

  /**
   * Returns whether the connection can be reused. If the peer, often a proxy, announces an idle timeout, this
   * arranges to close the connection before the peer does.
   */
  #canReuse({ keepAliveMs }: ResponseHead): boolean {
    const socket = this.#socket as Socket;
    const leftMs = keepAliveMs - 1000;
    // If the server responded before the entire request was sent, it would parse the remainder as the next
    // request.
    if (leftMs <= 0 || socket.writableLength > smallRequestBytes) return false;
    if (keepAliveMs < Number.POSITIVE_INFINITY && socket.timeout !== leftMs) socket.setTimeout(leftMs);
    return true;
  }
}
