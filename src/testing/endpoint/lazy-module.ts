/** `loading` settles when all requested parts are loaded. Requests wait for it, so that they are served in order. */
export const lazyParts: { loading: Promise<void> | undefined } = { loading: undefined };

/** Thrown when a request needs a part that is still loading. The request is served again when it has loaded. */
export class PartIsLoading extends Error {
  override readonly name: string = 'PartIsLoading';
}

/** A part of the fake that few tests need. It is loaded on first use, so that `./testing` is quick to import. */
export class LazyPart<T> {
  readonly #load: () => Promise<T>;
  #begun = false;
  #part: T | undefined;

  constructor(load: () => Promise<T>) {
    this.#load = load;
  }

  /** The part if it has loaded. If not, starts loading it. */
  get loaded(): T | undefined {
    if (!this.#begun) this.#begin();
    return this.#part;
  }

  /** The part if it has loaded. Does not start loading it. */
  get ifLoaded(): T | undefined {
    return this.#part;
  }

  /**
   * The part, for a request that has not changed anything yet.
   *
   * @throws {@link PartIsLoading}
   */
  get(): T {
    const part = this.loaded;
    if (part === undefined) throw new PartIsLoading('a part of the fake is still loading');
    return part;
  }

  #begin(): void {
    this.#begun = true;
    // Parts load one at a time, because Jest's ES module loader can fail if concurrent imports share a file.
    const all: Promise<void> = (lazyParts.loading?.then(this.#load) ?? this.#load()).then(part => {
      this.#part = part;
      if (lazyParts.loading === all) lazyParts.loading = undefined;
    });
    lazyParts.loading = all;
  }
}
