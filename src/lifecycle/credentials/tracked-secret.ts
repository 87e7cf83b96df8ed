import { placeholder, Secret } from '../../core/secret.ts';

/** A `Secret` that records how a callback has read it. */
export class TrackedSecret extends Secret {
  /** @internal */
  static override readonly vaultBrand: string = 'TrackedSecret';
  #isRevealed = false;
  #isRedacted = false;

  /** Whether the callback has asked for text, and got only `[secret]`. One that keeps the object asks for none. */
  get gaveOnlyPlaceholder(): boolean {
    return this.#isRedacted && !this.#isRevealed;
  }

  override reveal(): string {
    this.#isRevealed = true;
    return super.reveal();
  }

  override toString(): string {
    this.#isRedacted = true;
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
