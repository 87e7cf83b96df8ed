import { Duplex } from 'node:stream';

/** A connection in memory: what is sent to the server is handed to `onRequest`, which answers with `say` and `end`. */
export class ScriptedSocket extends Duplex {
  /** Everything that was sent over it. */
  sent = '';
  readonly #onRequest: (socket: ScriptedSocket) => void;

  constructor(onRequest: (socket: ScriptedSocket) => void) {
    super({ allowHalfOpen: false, decodeStrings: false });
    this.#onRequest = onRequest;
    process.nextTick(() => this.emit('connect'));
  }

  say(bytes: Buffer): void {
    if (!this.destroyed && !this.readableEnded) this.push(bytes);
  }

  hangUp(): void {
    if (!this.destroyed && !this.readableEnded) this.push(null);
  }

  override _read(): void {}

  override _write(bytes: Buffer | string, _encoding: string, done: () => void): void {
    this.sent += String(bytes);
    done();
    if (this.sent.endsWith('\r\n\r\n')) this.#onRequest(this);
  }

  // What Node's sockets have besides.
  ref(): this {
    return this;
  }
  unref(): this {
    return this;
  }
  setTimeout(): this {
    return this;
  }
  setKeepAlive(): this {
    return this;
  }
  setNoDelay(): this {
    return this;
  }
}
