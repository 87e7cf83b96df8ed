import { checkInteger } from '../../core/check-number.ts';
import { checkStorable } from '../../core/check-storable.ts';
import { InvalidInputError, isVaultError, type VaultError } from '../../core/errors.ts';
import { mayHaveArrived } from '../../http/retry/backoff.ts';
import type { Kv2Secret, Kv2VersionInfo, SecretInput } from '../routes.ts';
import { findLostWrite, type LostWrite } from './find-lost-write.ts';

interface WriteCall {
  readonly body: {
    readonly data: SecretInput;
    readonly options?: { readonly cas: number };
  };
  /** See `Call.findLost`. */
  readonly findLost: (failure?: VaultError) => Promise<{ readonly data: Kv2VersionInfo } | undefined>;
}

/** When a write began, and the last version that this client had made of its secret. */
interface WriteStart {
  readonly atMs: number;
  readonly version: number;
}

/**
 * Checks what is to be written, and returns the body of the request. If its answer is lost, `findLost` reads the secret
 * to find out whether it was written.
 */
export function writeCall(
  write: LostWrite,
  read: () => Promise<Kv2Secret<object>>,
  start: WriteStart,
): WriteCall {
  const { data, cas } = write;
  if (typeof data !== 'object' || data === null || Array.isArray(data)) {
    throw new InvalidInputError('data', 'must be an object of names and values');
  }
  checkStorable('data', data, true);
  let onlyRedirected = true;
  return {
    body: cas === undefined ? { data } : { data, options: { cas: checkInteger('cas', cas, { min: 0 }) } },
    findLost: async failure => {
      // A write that has timed out may still be running, and a read can overtake it. Only `cas` would stop a second one.
      const mayDouble = cas === undefined && failure !== undefined && isTimeout(failure);
      onlyRedirected &&= failure !== undefined && !mayHaveArrived(failure);
      for (let reads = mayDouble ? readsAfterTimeout : 1; reads > 0; reads--) {
        const found = findLostWrite(write, await newest(read));
        if (found === undefined) continue;
        // Every write is redirected in an election. One that repeats older data must still make its version.
        const isOlder =
          found.version <= start.version || Date.parse(found.created_time) < start.atMs - clockSkewMs;
        return onlyRedirected && isOlder ? undefined : { data: found };
      }
      if (mayDouble) throw failure;
      return undefined;
    },
  };
}

const readsAfterTimeout = 3;
const clockSkewMs = 1000;

/** Returns whether the client or a proxy has stopped waiting for a request that it had sent. */
function isTimeout({
  code,
  status,
  unsent,
}: VaultError & { readonly status?: number; readonly unsent?: boolean }): boolean {
  return (code === 'TIMEOUT' && !unsent) || status === 408 || status === 504;
}

async function newest(read: () => Promise<Kv2Secret<object>>): Promise<Kv2Secret<object> | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isVaultError(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}
