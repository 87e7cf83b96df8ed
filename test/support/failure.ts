import { isVaultError, type VaultError } from '../../src/core/errors.ts';

/** What a piece of work fails with; undefined when it does not. */
export async function failureOf(work: Promise<unknown>): Promise<unknown> {
  return await work.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
}

/** The error of this package that a piece of work fails with. Fails when it does not. */
export async function failure(work: Promise<unknown>): Promise<VaultError> {
  const error = await failureOf(work);
  if (!isVaultError(error)) throw new Error('it did not fail as it should', { cause: error });
  return error;
}
