import { startInterval, stopInterval, type Timer, unrefTimer } from '../../../core/timers.ts';
import { ConnectionExpiry } from '../connection-expiry.ts';
import { sweepEveryMs } from '../keep-alive.ts';
import { Connection, type ConnectionOwner, smallRequestBytes } from './connection.ts';
import type { Dial } from './dial.ts';
import type { Exchange } from './exchange.ts';

/**
 * If a connection has been idle for longer than this, the server may have closed it without the process
 * having noticed yet.
 */
const freshMs = 1000;

/**
 * Waits for the next turn of the event loop. It avoids `setImmediate`, which the fake timers of test runners
 * replace.
 */
function nextTurn(): Promise<void> {
  return process.getBuiltinModule('node:timers/promises').scheduler.yield();
}

/** The connections to one node, and the requests that wait for one. */
export class Pool implements ConnectionOwner {
  readonly expiry: ConnectionExpiry;
  readonly #dial: Dial;
  readonly #maxSockets: number;
  /** The idle connections, the most recently used one last. */
  readonly #idle: Connection[] = [];
  /**
   * The requests that wait for a connection, the oldest first, each with the connection that is reserved for
   * it.
   */
  readonly #waiting = new Map<Exchange, Connection | undefined>();
  /**
   * Connections that are not ready yet, and whose request was sent over another connection in the meantime.
   */
  readonly #spare = new Set<Connection>();
  readonly #unwritten: Connection[] = [];
  #count = 0;
  #sweeper: Timer | undefined;

  constructor(dial: Dial, maxSockets: number, expiry: ConnectionExpiry = new ConnectionExpiry()) {
    this.expiry = expiry;
    this.#dial = dial;
    this.#maxSockets = maxSockets;
  }

  /** True if a new request would have to wait for another one to end. */
  get isFull(): boolean {
    return this.#count - this.#idle.length - this.#spare.size >= this.#maxSockets;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Sends a request over an idle connection, or over the first one that becomes available. */
  send(exchange: Exchange): void {
    while (this.#idle.at(-1)?.hasExpired()) this.#idle.pop()?.close();
    const connection = this.#idle.pop();
    if (connection === undefined) {
      for (const each of this.#spare) if (each.hasExpired()) each.close();
      const [spare] = this.#spare;
      this.#wait(exchange, spare);
      if (spare === undefined) this.#openMore();
      else this.#spare.delete(spare);
    } else if (performance.now() - connection.lastUsedMs < freshMs) {
      this.#dispatch(connection, exchange);
    } else {
      // The process may have been suspended or busy. After two turns of the event loop, it has seen whether
      // the server closed the connection in the meantime.
      this.#wait(exchange, connection);
      void nextTurn()
        .then(nextTurn)
        .then(() => connection.isClosed || this.ready(connection));
    }
    // The timers start last, so that setting them up overlaps with the work of the server.
    exchange.begin();
  }

  /** Cleans up after a request that timed out or was aborted. */
  cancel(exchange: Exchange, reason: unknown): void {
    if (exchange.isSent) this.expiry.recordUnanswered(reason, exchange.responsesBefore);
    const connection = exchange.connection ?? this.#waiting.get(exchange);
    this.#waiting.delete(exchange);
    if (exchange.connection !== undefined || connection?.isOpen === false) connection?.close();
  }

  ready(connection: Connection): void {
    const own = connection.reservedFor;
    if (own !== undefined) this.#spare.delete(connection);
    connection.reservedFor = undefined;
    const next = own !== undefined && this.#waiting.has(own) ? own : this.#oldest();
    if (next === undefined) {
      this.#idle.push(connection);
      connection.unref();
      this.#sweeper ??= unrefTimer(startInterval(() => this.#sweep(), sweepEveryMs));
      return;
    }
    // A connection that is still being opened for this request may end up unused, so it must not keep the
    // process alive.
    const other = this.#waiting.get(next);
    if (other !== undefined && other !== connection) {
      other.unref();
      this.#spare.add(other);
    }
    this.#waiting.delete(next);
    this.#dispatch(connection, next);
  }

  closed(connection: Connection, reason: unknown): void {
    this.#count -= 1;
    this.#spare.delete(connection);
    const at = this.#idle.indexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
    const exchange = connection.reservedFor;
    if (exchange !== undefined && this.#waiting.get(exchange) === connection) {
      // A request that has to wait again keeps its place, or a renewal would end up behind a later backlog.
      if (!connection.isOpen || this.#idle.length > 0) this.#waiting.delete(exchange);
      if (connection.isOpen) this.send(exchange);
      else exchange.fail(reason);
    } else if (!connection.isOpen) {
      // A backlog fails over all at once. Dialing for each request just before it leaves would block the event loop.
      void nextTurn().then(() => this.#openMore());
      return;
    }
    this.#openMore();
  }

  /**
   * Sends a request over a connection. While other requests are in flight, the writes of one event loop turn
   * are batched, because alternating between reads and writes takes almost twice the CPU time.
   */
  #dispatch(connection: Connection, exchange: Exchange): void {
    connection.assign(exchange);
    if (this.#count - this.#idle.length === 1 || exchange.bytes.length > smallRequestBytes)
      connection.write();
    else if (this.#unwritten.push(connection) === 1) {
      void nextTurn().then(() => {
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
      if (this.#count >= this.#maxSockets) return;
      if (connection !== undefined) continue;
      const opened = new Connection(this);
      this.#wait(exchange, opened);
      this.#count += 1;
      opened.open(this.#dial);
    }
  }

  #sweep(): void {
    const sinceMs = performance.now() - sweepEveryMs;
    for (const connection of [...this.#idle]) if (connection.lastUsedMs <= sinceMs) connection.close();
    if (this.#idle.length > 0) return;
    stopInterval(this.#sweeper);
    this.#sweeper = undefined;
  }
}
