import { TransportTimeout } from '../../../http/transport.ts';
import { ConnectionExpiry } from '../connection-expiry.ts';
import { sweepEveryMs } from '../keep-alive.ts';
import { Connection, type Owner, shortBytes } from './connection.ts';
import type { Dial } from './dial.ts';
import type { Exchange } from './exchange.ts';

/** Unused for longer, a connection may have been closed by the server before the process has noticed. */
const freshMs = 1000;

/** Like `setImmediate`, which the fake timers of test runners replace. */
function afterEvents(): Promise<void> {
  return process.getBuiltinModule('node:timers/promises').scheduler.yield();
}

/** The connections to one node, and the requests that wait for one. */
export class Pool implements Owner {
  readonly expiry: ConnectionExpiry;
  readonly #dial: Dial;
  readonly #most: number;
  /** Unused connections, the last used at the end. */
  readonly #idle: Connection[] = [];
  /** Requests without a connection, the oldest first, each with the one that is to carry it. */
  readonly #waiting = new Map<Exchange, Connection | undefined>();
  /** Connections that are not ready yet, and whose request has found another one. */
  readonly #spare = new Set<Connection>();
  readonly #unwritten: Connection[] = [];
  #count = 0;
  #sweeper: ReturnType<typeof setInterval> | undefined;

  constructor(dial: Dial, most: number, expiry: ConnectionExpiry = new ConnectionExpiry()) {
    this.expiry = expiry;
    this.#dial = dial;
    this.#most = most;
  }

  /** Sends a request over an unused connection, or over the first that can be had. */
  send(exchange: Exchange): void {
    while (this.#idle.at(-1)?.hasExpired()) this.#idle.pop()?.close();
    const connection = this.#idle.pop();
    if (connection === undefined) {
      for (const each of this.#spare) if (each.hasExpired()) each.close();
      const [spare] = this.#spare;
      this.#wait(exchange, spare);
      if (spare === undefined) this.#openMore();
      else this.#spare.delete(spare);
    } else if (performance.now() - connection.usedMs < freshMs) {
      this.#carry(connection, exchange);
    } else {
      // The process may have slept, or been busy. After two rounds of events it knows what came in the meantime.
      this.#wait(exchange, connection);
      void afterEvents()
        .then(afterEvents)
        .then(() => connection.isClosed || this.ready(connection));
    }
    exchange.begin(); // last, while the server is already at work
  }

  /** The request has ended without an answer. */
  gaveUp(exchange: Exchange, reason: unknown): void {
    if (exchange.isSent && reason instanceof TransportTimeout) this.expiry.expireAll();
    const connection = exchange.connection ?? this.#waiting.get(exchange);
    this.#waiting.delete(exchange);
    if (exchange.connection !== undefined || connection?.isOpen === false) connection?.close();
  }

  ready(connection: Connection): void {
    const own = connection.meantFor;
    if (own !== undefined) this.#spare.delete(connection);
    connection.meantFor = undefined;
    const next = own !== undefined && this.#waiting.has(own) ? own : this.#oldest();
    if (next === undefined) {
      this.#idle.push(connection);
      connection.rest();
      this.#sweeper ??= setInterval(() => this.#sweep(), sweepEveryMs).unref();
      return;
    }
    // The connection that is being opened for it may find nothing to do: it must not hold up the process.
    const other = this.#waiting.get(next);
    if (other !== undefined && other !== connection) {
      other.rest();
      this.#spare.add(other);
    }
    this.#waiting.delete(next);
    this.#carry(connection, next);
  }

  closed(connection: Connection, reason: unknown): void {
    this.#count -= 1;
    this.#spare.delete(connection);
    const at = this.#idle.indexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
    const exchange = connection.meantFor;
    if (exchange !== undefined && this.#waiting.get(exchange) === connection) {
      this.#waiting.delete(exchange);
      if (connection.isOpen) this.send(exchange);
      else exchange.fail(reason);
    }
    this.#openMore();
  }

  /**
   * While other requests are under way, all that begin in one round of events are written together after it. Reading and
   * writing by turns takes almost twice the processor time.
   */
  #carry(connection: Connection, exchange: Exchange): void {
    connection.carry(exchange);
    if (this.#count - this.#idle.length === 1 || exchange.bytes.length > shortBytes) connection.write();
    else if (this.#unwritten.push(connection) === 1) {
      void afterEvents().then(() => {
        for (const each of this.#unwritten.splice(0)) each.write();
      });
    }
  }

  #wait(exchange: Exchange, connection: Connection | undefined): void {
    this.#waiting.set(exchange, connection);
    connection?.reserve(exchange);
  }

  #oldest(): Exchange | undefined {
    return this.#waiting.size === 0 ? undefined : this.#waiting.keys().next().value;
  }

  #openMore(): void {
    for (const [exchange, connection] of this.#waiting) {
      if (this.#count >= this.#most) return;
      if (connection !== undefined) continue;
      const opened = new Connection(this);
      this.#wait(exchange, opened);
      this.#count += 1;
      opened.open(this.#dial);
    }
  }

  #sweep(): void {
    const sinceMs = performance.now() - sweepEveryMs;
    for (const connection of [...this.#idle]) if (connection.usedMs <= sinceMs) connection.close();
    if (this.#idle.length > 0) return;
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }
}
