import { checkInteger } from '../../core/check-number.ts';
import { checkStorable } from '../../core/check-storable.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import type { Kv2Secret, Kv2VersionInfo, SecretInput } from '../routes.ts';
import { findLostWrite, type LostWrite } from './find-lost-write.ts';

interface WriteCall {
  readonly body: {
    readonly data: SecretInput;
    readonly options?: { readonly cas: number };
  };
  /** See `Call.findLost`. */
  readonly findLost: () => Promise<{ readonly data: Kv2VersionInfo } | undefined>;
}

/**
 * Checks what is to be written, and returns the body of the request. If its answer is lost, `findLost` reads the secret
 * to find out whether it was written.
 */
export function writeCall(write: LostWrite, read: () => Promise<Kv2Secret<object>>): WriteCall {
  const { data, cas } = write;
  if (typeof data !== 'object' || data === null || Array.isArray(data)) {
    throw new InvalidInputError('data', 'must be an object of names and values');
  }
  checkStorable('data', data, true);
  return {
    body: cas === undefined ? { data } : { data, options: { cas: checkInteger('cas', cas, { min: 0 }) } },
    findLost: async () => {
      const found = findLostWrite(write, await newest(read));
      return found && { data: found };
    },
  };
}

async function newest(read: () => Promise<Kv2Secret<object>>): Promise<Kv2Secret<object> | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isVaultError(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}
