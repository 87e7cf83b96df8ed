import { InvalidInputError } from './errors.ts';
import { notify } from './notify.ts';

/**
 * Delivers events to listeners and to any number of async iterators. An iterator that falls behind by more
 * than `limit` events loses the oldest ones, so that a consumer can never block the publisher or make it
 * fail.
 */
export class EventFeed<Event> implements AsyncIterable<Event> {
  readonly #listeners = new Set<(event: Event) => void>();
  readonly #subscribers = new Set<Subscriber<Event>>();
  readonly #limit: number;
  #closed = false;

  constructor(limit = 1000) {
    this.#limit = limit;
  }

  publish(event: Event): void {
    if (this.#closed) return;
    for (const listener of [...this.#listeners]) notify(listener, event);
    for (const subscriber of this.#subscribers) subscriber.push(event);
  }

  /**
   * Calls `listener` for every event. Returns a function that unsubscribes it. Errors that the listener
   * throws are ignored.
   */
  listen(listener: (event: Event) => void): () => void {
    // The listener of `onEvent('renewed', listener)`, as for an EventEmitter, would never be called.
    if (listener && typeof listener !== 'function')
      throw new InvalidInputError(
        'listener',
        'must be a function; it gets every event, as in onEvent(event => …)',
      );
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Closes the feed. Iterators yield the events that were already published, and then end. */
  close(): void {
    this.#closed = true;
    for (const subscriber of this.#subscribers) subscriber.close();
    this.#subscribers.clear();
    this.#listeners.clear();
  }

  [Symbol.asyncIterator](): AsyncIterator<Event> {
    const buffered: Event[] = [];
    const readers: ((result: IteratorResult<Event>) => void)[] = [];
    const done = { done: true, value: undefined } as const;
    let closed = this.#closed;
    const subscriber: Subscriber<Event> = {
      push: event => {
        const reader = readers.shift();
        if (reader !== undefined) reader({ done: false, value: event });
        else if (buffered.push(event) > this.#limit) buffered.shift();
      },
      close: () => {
        closed = true;
        for (const reader of readers.splice(0)) reader(done);
      },
    };
    if (!closed) this.#subscribers.add(subscriber);
    return {
      next: () =>
        new Promise(resolve => {
          if (buffered.length > 0) resolve({ done: false, value: buffered.shift() as Event });
          else if (closed) resolve(done);
          else readers.push(resolve);
        }),
      return: async () => {
        this.#subscribers.delete(subscriber);
        buffered.length = 0;
        subscriber.close();
        return done;
      },
    };
  }
}

interface Subscriber<Event> {
  push(event: Event): void;
  close(): void;
}
