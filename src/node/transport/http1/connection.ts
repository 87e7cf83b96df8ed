import type { Socket } from 'node:net';
import type { ConnectionExpiry } from '../connection-expiry.ts';
import { tuneSocket } from '../keep-alive.ts';
import { CutOff } from './answer-errors.ts';
import type { AnswerHead } from './answer-head.ts';
import type { Caller, Dial } from './dial.ts';
import type { Exchange } from './exchange.ts';

/** The system takes a request of this size at once, even if a TLS socket reports that only after the answer. */
export const shortBytes: number = 16 * 1024;

/** The pool, as a connection sees it. */
export interface Owner {
  readonly expiry: ConnectionExpiry;
  /** It can carry a request. */
  ready(connection: Connection): void;
  closed(connection: Connection, reason: unknown): void;
}

/**
 * One connection, with at most one request on it. Only a whole and valid answer leaves it open for the next request:
 * whatever else happens closes it, so that no answer can reach another request.
 */
export class Connection implements Caller {
  /** The request that it was opened for. */
  meantFor: Exchange | undefined;
  /** False until the handshake is over. */
  isOpen = false;
  isClosed = false;
  /** When it had its last answer. */
  usedMs = 0;
  readonly hasExpired: () => boolean;
  readonly #owner: Owner;
  #socket: Socket | undefined;
  #exchange: Exchange | undefined;

  constructor(owner: Owner) {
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

  /** Keeps the process running for a request that waits for it. */
  reserve(exchange: Exchange): void {
    this.meantFor = exchange;
    this.#socket?.ref();
  }

  /** Takes a request; `write` sends it. */
  carry(exchange: Exchange): void {
    this.#exchange = exchange;
    exchange.connection = this;
  }

  write(): void {
    const exchange = this.#exchange;
    if (exchange === undefined) return; // closed in the meantime
    const socket = this.#socket as Socket;
    exchange.isSent = true;
    socket.write(exchange.bytes, exchange.encoding);
    socket.ref();
  }

  /** Lets the process end although it is open. */
  rest(): void {
    this.#socket?.unref();
  }

  close(reason: unknown = new CutOff()): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#socket?.destroy();
    Object.assign(reason as object, { unsent: !this.#exchange?.isSent });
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
    if (this.isClosed) socket.destroy(); // a tunnel that nobody waits for any more
    socket.on('data', bytes => this.read(bytes)); // only behind a proxy; else bytes come without events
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

  /** Takes what comes; `null` when the server has ended the connection. */
  read(bytes: Buffer | null): void {
    const exchange = this.#exchange;
    if (!exchange?.isSent) {
      this.close(); // nobody asked for anything
      return;
    }
    let head: AnswerHead | undefined;
    try {
      head = exchange.read(bytes);
    } catch (error) {
      this.close(error);
    }
    if (head === undefined) return;
    this.#exchange = undefined;
    this.#owner.expiry.noteAnswer(head.status, exchange.finish());
    this.usedMs = performance.now();
    if (this.#staysOpen(head) && !this.hasExpired()) this.#owner.ready(this);
    else this.close();
  }

  /** Closes it before the server does: often a proxy, which says how long it waits. */
  #staysOpen({ keptMs }: AnswerHead): boolean {
    const socket = this.#socket as Socket;
    const leftMs = keptMs - 1000;
    // A server that answers before the whole request was sent would take its rest for the next one.
    if (leftMs <= 0 || socket.writableLength > shortBytes) return false;
    if (keptMs < Number.POSITIVE_INFINITY && socket.timeout !== leftMs) socket.setTimeout(leftMs);
    return true;
  }
}
