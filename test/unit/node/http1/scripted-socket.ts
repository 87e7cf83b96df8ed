import { Duplex } from 'node:stream';

/** An in-memory connection. Each request is passed to `onRequest`, which replies with `respond` and `hangUp`. */
export class ScriptedSocket extends Duplex {
  /** Everything that was sent over it. */
  sent = '';
  readonly #onRequest: (socket: ScriptedSocket) => void;

  constructor(onRequest: (socket: ScriptedSocket) => void) {
    super({ allowHalfOpen: false, decodeStrings: false });
    this.#onRequest = onRequest;
    process.nextTick(() => this.emit('connect'));
  }

  respond(bytes: Buffer): void {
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

  // The other methods of `net.Socket` that callers use.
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
