import { type Clock, systemClock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { sleep } from '../../core/wait.ts';
import { compareKeys } from './compare-keys.ts';
import { type ClusterKeys, isKeyStore, type KeyStore } from './key-store.ts';

export interface RetryOptions {
  readonly clock: Clock;
  /** Cuts the backoff short. One last attempt is still made, because this is the only copy of the keys. */
  readonly signal?: AbortSignal | undefined;
}

type Destination = Pick<KeyStore, 'save' | 'load' | 'keepsRootToken'>;

const pausesMs = [500, 1000, 2000, 4000, 8000];

/** No retry begins after this time, because some stores retry each of their own requests too. */
const retryForMs = 60_000;

/** The Node.js error codes of transient disk and connection failures. */
const transientCode =
  /^(?:E(?:AGAIN|AI_AGAIN|BUSY|CONN(?:ABORTED|REFUSED|RESET)|(?:HOST|NET)UNREACH|INTR|IO|[MN]FILE|PIPE|STALE|TIMEDOUT)|UND_ERR_(?:SOCKET|\w+_TIMEOUT))$/;

/** Saves the only copy of the keys, and retries transient errors. */
export async function saveKeys(store: Destination, keys: ClusterKeys, options: RetryOptions): Promise<void> {
  let failure: unknown;
  try {
    return await store.save(keys);
  } catch (error) {
    if (!isTransient(error)) throw error;
    failure = error;
  }
  for await (const _ of retries(options)) {
    try {
      return await retrySave(store, keys);
    } catch (error) {
      if (!isTransient(error)) throw error;
      failure = error;
    }
  }
  throw failure;
}

/** Calls `onKeys`. It is retried only if it is a key store: other functions need not be idempotent. */
export async function callOnKeys<Keys extends ClusterKeys>(
  owner: { readonly onKeys?: ((keys: Keys) => void | Promise<void>) | undefined },
  keys: Keys,
  options: RetryOptions,
): Promise<void> {
  const { onKeys } = owner;
  const save = async (): Promise<void> => await owner.onKeys?.(keys);
  if (!isKeyStore(onKeys)) return await save();
  await saveKeys({ save, load: () => onKeys.load(), keepsRootToken: onKeys.keepsRootToken }, keys, options);
}

/** Yields once for each retry, after its pause. */
export async function* retries({ clock, signal }: RetryOptions): AsyncGenerator<void, void, undefined> {
  const deadlineMs = clock.monotonicMs() + retryForMs;
  let isFrozen = false;
  // Real time ends a pause too: keys that are only in memory must not wait for a test clock that nobody advances.
  const schedule: Clock['schedule'] = (delayMs, callback) => {
    const startMs = clock.monotonicMs();
    const cancel = clock.schedule(delayMs, callback);
    const cancelReal = systemClock.schedule(delayMs, () => {
      isFrozen = clock.monotonicMs() === startMs;
      callback();
    });
    return () => {
      cancel();
      cancelReal();
    };
  };
  for (const pauseMs of pausesMs) {
    await sleep({ ...systemClock, schedule }, pauseMs, { signal }).catch((error: unknown) => {
      if (!isVaultError(error, 'ABORTED')) throw error;
    });
    yield;
    if (isFrozen || signal?.aborted || clock.monotonicMs() >= deadlineMs) return;
  }
}

/**
 * Retries a save. A store may reject the retry because the attempt that seemed to fail was in fact applied,
 * so a rejection is checked against what the store holds.
 */
export async function retrySave(store: Destination, keys: ClusterKeys): Promise<void> {
  try {
    await store.save(keys);
  } catch (error) {
    if (isTransient(error)) throw error;
    const [loaded] = await Promise.allSettled([store.load()]);
    const stored = loaded.status === 'fulfilled' ? loaded.value : undefined;
    if (stored === undefined || compareKeys(keys, stored) !== undefined) throw error;
    if (store.keepsRootToken !== false && stored.root_token !== keys.root_token) throw error;
  }
}

/** Returns whether the error, or one of its causes, says that another attempt may succeed. */
export function isTransient(error: unknown, depth = 0): boolean {
  if (isVaultError(error)) return error.retryable;
  if (typeof error !== 'object' || error === null || depth > 4) return false;
  const { retryable, name, code, statusCode, status = statusCode, cause } = error as Record<string, unknown>;
  if (typeof retryable === 'boolean') return retryable;
  return (
    name === 'TimeoutError' ||
    (typeof code === 'string' && transientCode.test(code)) ||
    [408, 429, 500, 502, 503, 504].includes(status as number) ||
    isTransient(cause, depth + 1)
  );
}
