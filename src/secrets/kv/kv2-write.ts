import { checkInteger } from '../../core/check-number.ts';
import { checkStorable } from '../../core/check-storable.ts';
import { InvalidInputError, type VaultError } from '../../core/errors.ts';
import type { Kv2VersionInfo, SecretInput } from '../routes.ts';
import { type Evidence, findLostWrite, type LostWrite } from './find-lost-write.ts';

interface WriteBody {
  readonly data: SecretInput;
  readonly options?: { readonly cas: number };
}

/** Checks what is to be written, and returns the body of the request. */
export function writeBody({ data, cas }: LostWrite): WriteBody {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) {
    throw new InvalidInputError('data', 'must be an object of names and values');
  }
  checkStorable('data', data, true);
  return cas === undefined ? { data } : { data, options: { cas: checkInteger('cas', cas, { min: 0 }) } };
}

const lookupsAfterTimeout = 3;

/** Looks up whether a KV write whose response was lost has been applied. See `Call.findLost`. */
export async function findLostResponse(
  write: LostWrite,
  evidence: Evidence,
  failure: VaultError | undefined,
): Promise<{ readonly data: Kv2VersionInfo } | undefined> {
  // A write that timed out may still be running, and a read can overtake it. Without `cas`, a retry could
  // then write a second version.
  const mayDuplicate = write.cas === undefined && failure !== undefined && isTimeout(failure);
  for (let lookups = mayDuplicate ? lookupsAfterTimeout : 1; lookups > 0; lookups--) {
    const data = await findLostWrite(write, evidence, failure?.code === 'CHECK_AND_SET_FAILED');
    if (data !== undefined) return { data };
  }
  if (mayDuplicate) throw failure;
  return undefined;
}

/** Returns whether the client or a proxy has stopped waiting for a request that it had sent. */
function isTimeout({
  code,
  status,
  unsent,
}: VaultError & { readonly status?: number; readonly unsent?: boolean }): boolean {
  return (code === 'TIMEOUT' && !unsent) || status === 408 || status === 504;
}
