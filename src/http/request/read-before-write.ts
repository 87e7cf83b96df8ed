import { isVaultError } from '../../core/errors.ts';
import { addedCheck } from './added-check.ts';

/**
 * Reads from the leader what a write is about to change. A token or a mock that allows only the write must keep
 * working, so the result of a failure is `undefined`.
 */
export async function readBeforeWrite<const Options extends object, Result>(
  options: Options,
  read: (options: Options) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await read(addedCheck({ ...options, repeat: 'unsent', fromLeader: true }));
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'TIMEOUT') throw error;
    return undefined;
  }
}
