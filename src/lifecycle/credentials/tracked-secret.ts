import { placeholder, Secret } from '../../core/secret.ts';

/** The fields that a callback reads if it takes its argument for a response or a record. */
const fieldNames = /^(?:secret_?id|value|data)$/i;

/** A `Secret` that records how a callback has read it. */
export class TrackedSecret extends Secret {
  /** @internal */
  static override readonly vaultBrand: string = 'TrackedSecret';
  #isRevealed = false;
  #isMisread = false;
  #isCopied = false;

  constructor(value: string) {
    super(value);
    // Whatever copies an object reads its own properties, as a spread and a message to a worker do.
    const onCopy = (): string => {
      this.#isCopied = true;
      return placeholder;
    };
    Object.defineProperty(this, 'redacted', { enumerable: true, configurable: true, get: onCopy });
    // This notices `({ secret_id }) => …`. A getter would too, but it would make `'secret_id' in secret` true.
    const get = (target: object, key: PropertyKey): unknown => {
      this.#isMisread ||= fieldNames.test(String(key));
      return Reflect.get(target, key, this);
    };
    Object.setPrototypeOf(this, new Proxy(Object.create(TrackedSecret.prototype), { get }));
  }

  /**
   * Stops recording, and returns whether the callback has asked for the value without getting it. One that keeps the
   * object asks for nothing, although a deep freeze reads it like a copy.
   */
  endTracking(): boolean {
    const isCopied = this.#isCopied && !Object.isFrozen(this);
    Reflect.deleteProperty(this, 'redacted');
    Reflect.setPrototypeOf(this, TrackedSecret.prototype);
    return (this.#isMisread || isCopied) && !this.#isRevealed;
  }

  /** Whether a callback has obtained the value, and so may have saved it. */
  wasRevealed(): boolean {
    return this.#isRevealed;
  }

  override reveal(): string {
    this.#isRevealed = true;
    return super.reveal();
  }

  override toString(): string {
    this.#isMisread = true;
    return placeholder;
  }

  override toJSON(): string {
    return this.toString();
  }

  /** @internal */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
