import { isVaultError } from '../core/errors.ts';

/**
 * Returns `undefined` if nothing is at the path. A 404 with a reason, such as an unknown namespace, stays an
 * error.
 */
export async function unlessMissing<Value>(response: Promise<Value>): Promise<Value | undefined> {
  try {
    return await response;
  } catch (error) {
    if (isVaultError(error, 'NOT_FOUND') && !(error as { errors?: readonly string[] }).errors?.length)
      return undefined;
    throw error;
  }
}
