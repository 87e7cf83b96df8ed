import { InvalidInputError } from '../../core/errors.ts';

/** Creates the error for a call to a disposed fake. `where` names the function that was called. */
export type DisposedErrorFactory = (where: string) => InvalidInputError;

/** Tracks whether a fake was disposed, and notifies everything that is pending when that happens. */
export class Life {
  #over = false;
  readonly #listeners = new Set<(why: DisposedErrorFactory) => void>();

  /**
   * Settles when an asynchronous `seed` has finished. Requests wait for it.
   *
   * @internal
   */
  seeding: Promise<void> | undefined;

  /** Throws if the fake was disposed, or is still being seeded. `where` names the function that was called. */
  check(where: string): void {
    this.checkNotDisposed(where);
    this.checkSeeded(where);
  }

  /** @internal */
  checkNotDisposed(where: string): void {
    if (this.#over) throw disposedError(where);
  }

  /** @internal */
  checkSeeded(where: string): void {
    if (this.seeding !== undefined)
      throw new InvalidInputError(where, 'a seed with "writes" has not finished; await fake.seed(…) first');
  }

  /** Returns the error for a call to a disposed fake, or `undefined` if the fake was not disposed. */
  refusal(where: string): InvalidInputError | undefined {
    return this.#over ? disposedError(where) : undefined;
  }

  /** Calls `listener` when the fake is disposed. Returns a function that unsubscribes it. */
  onEnd(listener: (why: DisposedErrorFactory) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  end(): void {
    if (this.#over) return;
    this.#over = true;
    for (const listener of [...this.#listeners]) listener(disposedError);
    this.#listeners.clear();
  }
}

function disposedError(where: string): InvalidInputError {
  return new InvalidInputError(where, 'this fake was disposed; create a new one');
}
