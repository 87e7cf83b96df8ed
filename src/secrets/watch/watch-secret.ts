import { checkNumber } from '../../core/check-number.ts';
import type { Random } from '../../core/clock.ts';
import { eitherSignal } from '../../core/either-signal.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { sleep } from '../../core/wait.ts';
import type { CallOptions } from '../../routes.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import { asFolder } from '../kv/walk-folders.ts';
import type { LeaderReader } from '../leader-reader.ts';
import type { SecretData } from '../routes.ts';
import { SecretChanges } from './secret-changes.ts';

/** The client that a watch needs. `VaultClient` satisfies it. */
export interface WatchSecretClient extends LeaderReader {
  readonly random: Random;
}

export interface WatchSecretOptions extends CallOptions {
  /** The time between two looks, less up to a tenth at random. Default 10 000. */
  readonly intervalMs?: number | undefined;
  /** If several versions were written between two looks, report only the newest. */
  readonly latestOnly?: boolean | undefined;
  /** Is called when a look fails or `onChange` throws. The watch continues. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** A running watch, from {@link watchSecret}. */
export interface SecretWatch<Data = SecretData> {
  /** The last state that was seen; `undefined` while the secret is missing or deleted. */
  readonly current: AnyKvSecret<Data> | undefined;
  /** Looks now, and resolves after `onChange` has handled what it found. Do not await it inside `onChange`. */
  check(): Promise<void>;
  /** Stops the watch. `onChange` is not called again. */
  close(): void;
}

/**
 * Reads a KV secret, then calls `onChange` once for each change, in order, with `undefined` for a deletion. It waits for
 * each call, and catches up after an outage. The first state is `current` of the result, not a change.
 *
 * The watch keeps the process alive until you close it, its signal fires, or its session closes.
 *
 * Wire: `GET /{kv2}/metadata/{path}` for each look, and the data only after a change. Token: read on both. In version 1,
 * or if the metadata is denied, each look reads the data and sees only the newest state. Retried: yes, and at the next
 * look.
 *
 * @param source - A session or a client.
 * @throws {@link VaultError} if the first read fails. A secret that does not exist yet is no failure.
 * @example
 * ```ts
 * const watch = await watchSecret(session, 'secret', 'app/db', secret => console.log(secret?.metadata?.version));
 * watch.close();
 * ```
 */
export async function watchSecret<Data extends object = SecretData>(
  source: WatchSecretClient | { readonly vault: WatchSecretClient; readonly signal: AbortSignal },
  mount: string,
  path: string,
  onChange: (secret: AnyKvSecret<Data> | undefined) => unknown,
  options: WatchSecretOptions = {},
): Promise<SecretWatch<Data>> {
  const { intervalMs = 10_000, latestOnly = false, onError, timeoutMs } = options;
  checkNumber('intervalMs', intervalMs, { unit: 'milliseconds' });
  if (asFolder('path', path) === '') throw new InvalidInputError('path', 'must not be empty');
  if (typeof onChange !== 'function') throw new InvalidInputError('onChange', 'must be a function');
  const vault = 'vault' in source ? source.vault : source;
  const closed = new AbortController();
  const own = eitherSignal(closed.signal, options.signal);
  const { signal, forget } = eitherSignal(own.signal, 'vault' in source ? source.signal : undefined);
  const close = (): void => {
    closed.abort();
    forget();
    own.forget();
  };
  // An old answer from a standby would look like a change back.
  const changes = new SecretChanges({
    vault: vault.withReads('leader'),
    mount,
    path,
    call: { signal, timeoutMs },
  });
  let current: AnyKvSecret<Data> | undefined;
  try {
    for await (const secret of changes.next(true)) current = secret as typeof current;
  } catch (error) {
    close();
    throw error;
  }

  const look = async (): Promise<void> => {
    for await (const secret of changes.next(latestOnly)) {
      if (signal.aborted) return;
      current = secret as typeof current;
      try {
        await onChange(current);
      } catch (error) {
        notify(onError, error);
      }
    }
  };
  let last = Promise.resolve();
  const check = (): Promise<void> => {
    last = last.then(look, look);
    return last;
  };
  const poll = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await sleep(vault.clock, intervalMs * (1 - vault.random() / 10), { signal });
        await check();
      } catch (error) {
        if (!signal.aborted) notify(onError, error);
      }
    }
    close();
  };
  void poll();
  return {
    get current() {
      return current;
    },
    check,
    close,
  };
}
