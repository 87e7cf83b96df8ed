import { eitherSignal } from './either-signal.ts';
import { isVaultError } from './errors.ts';

export type ClosableLoop<Item> = AsyncGenerator<Item, void, undefined> &
  AsyncDisposable & {
    /** Ends the iteration, even while it is waiting for an item. */
    close(): Promise<void>;
  };

/**
 * Runs a generator until `close()` is called or `outer` is aborted. Both abort the generator's signal, and
 * end the iteration without an error.
 */
export function closableLoop<Item>(
  outer: AbortSignal | undefined,
  run: (signal: AbortSignal) => AsyncGenerator<Item, void, undefined>,
): ClosableLoop<Item> {
  const closing = new AbortController();
  async function* untilClosed(): AsyncGenerator<Item, void, undefined> {
    const { signal, unsubscribe } = eitherSignal(closing.signal, outer);
    try {
      yield* run(signal);
    } catch (error) {
      if (!isVaultError(error, 'ABORTED') || !signal.aborted) throw error;
    } finally {
      unsubscribe();
    }
  }
  const items = untilClosed();
  const close = async (): Promise<void> => {
    closing.abort();
    await items.return();
  };
  return Object.assign(items, { close, [Symbol.asyncDispose]: close });
}
