import { Duplex } from 'node:stream';
import { annotateError } from '../../core/annotate-error.ts';
import { refTimer, startTimer, stopTimer, type Timer, unrefTimer } from '../../core/timers.ts';

/** One end of a connection inside this process. It does not keep the process alive. */
export class MemorySocket extends Duplex {
  #peer: MemorySocket | undefined;
  /** Completes the peer's pending write when this end is read. */
  #read: (() => void) | undefined;
  #idleMs = 0;
  #idleTimer: Timer | undefined;
  /** Whether its timer keeps the process alive. An agent turns this off for idle sockets. */
  #holds = true;
  readonly remoteAddress = '127.0.0.1';
  readonly remotePort: number;
  readonly connecting = false;

  constructor(remotePort: number) {
    super({ allowHalfOpen: true, emitClose: true });
    this.remotePort = remotePort;
  }

  /** Two connected ends: what is written to one is read from the other. */
  static pair(clientPort: number, serverPort: number): readonly [client: MemorySocket, server: MemorySocket] {
    const client = new MemorySocket(serverPort);
    const server = new MemorySocket(clientPort);
    client.#peer = server;
    server.#peer = client;
    return [client, server];
  }

  override _read(): void {
    const read = this.#read;
    this.#read = undefined;
    read?.();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    const peer = this.#peer;
    if (peer === undefined || peer.destroyed) {
      done(annotateError(new Error('write EPIPE'), { code: 'EPIPE', syscall: 'write' }));
      return;
    }
    this.#active();
    peer.#active();
    if (chunk.length === 0 || peer.push(chunk)) done();
    else peer.#read = done;
  }

  override _final(done: (error?: Error | null) => void): void {
    const peer = this.#peer;
    if (peer !== undefined && !peer.destroyed) peer.push(null);
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    stopTimer(this.#idleTimer);
    const peer = this.#peer;
    this.#peer = undefined;
    this._read();
    if (peer !== undefined) queueMicrotask(() => peer.#onPeerClosed());
    done(error);
  }

  /** Behaves like a socket whose other side was closed. */
  #onPeerClosed(): void {
    this.#peer = undefined;
    if (!this.destroyed && !this.readableEnded) this.push(null);
    this._read();
  }

  /** Drops the connection, and raises the error at the other end. */
  breakLine(error: Error): void {
    const peer = this.#peer;
    this.destroy();
    peer?.destroy(error);
  }

  /** As on a real socket: emits `timeout` after this long without traffic. */
  setTimeout(ms: number, listener?: () => void): this {
    this.#idleMs = ms;
    if (listener) this.once('timeout', listener);
    this.#active();
    return this;
  }

  #active(): void {
    stopTimer(this.#idleTimer);
    this.#idleTimer = undefined;
    if (this.#idleMs === 0 || this.destroyed) return;
    this.#idleTimer = startTimer(() => this.emit('timeout'), this.#idleMs);
    if (!this.#holds) unrefTimer(this.#idleTimer);
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    this.#holds = true;
    refTimer(this.#idleTimer);
    return this;
  }

  unref(): this {
    this.#holds = false;
    unrefTimer(this.#idleTimer);
    return this;
  }
}
