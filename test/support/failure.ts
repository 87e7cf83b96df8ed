import { isVaultError, type VaultError } from '../../src/core/errors.ts';

/** Returns the reason with which a promise rejects, or `undefined` if it resolves. */
export async function failureOf(work: Promise<unknown>): Promise<unknown> {
  return await work.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
}

/** Returns the `VaultError` with which a promise rejects. Throws on any other outcome. */
export async function failure(work: Promise<unknown>): Promise<VaultError> {
  const error = await failureOf(work);
  if (!isVaultError(error)) throw new Error('expected the call to fail with a VaultError', { cause: error });
  return error;
}
