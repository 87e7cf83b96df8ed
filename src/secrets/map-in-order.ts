import { eitherSignal } from '../core/either-signal.ts';

/**
 * Runs `work` for up to `concurrency` items at a time, and yields the results in the order of the items. It
 * reads no further ahead than that. If the loop ends early, the work that still runs is aborted and awaited.
 */
export async function* mapInOrder<Item, Result>(
  items: Iterable<Item> | AsyncIterable<Item>,
  options: { readonly concurrency: number; readonly signal?: AbortSignal | undefined },
  work: (item: Item, signal: AbortSignal) => Promise<Result>,
): AsyncGenerator<Result, void, undefined> {
  const ended = new AbortController();
  const { signal, unsubscribe } = eitherSignal(ended.signal, options.signal);
  const running: Promise<Result>[] = [];
  try {
    for await (const item of items) {
      const result = work(item, signal);
      result.catch(() => {}); // The error is thrown later, when this result is awaited in order.
      running.push(result);
      if (running.length >= options.concurrency) yield await (running.shift() as Promise<Result>);
    }
    for (const result of running) yield await result;
  } finally {
    ended.abort();
    unsubscribe();
    await Promise.allSettled(running);
  }
}
