import type { VaultError } from './errors.ts';

/**
 * Returns a copy with a different message and fields. The original is not modified, because it may be shared
 * by several callers.
 */
export function amendError<Failure extends VaultError>(
  error: Failure,
  changes: { readonly message: string; readonly unsent?: boolean },
): Failure {
  const { stack: _, ...fields } = Object.getOwnPropertyDescriptors<Error>(error);
  const copy: Failure = Object.setPrototypeOf(new Error(changes.message), Object.getPrototypeOf(error));
  const stack = error.stack?.replace(error.message, () => changes.message);
  return Object.assign(Object.defineProperties(copy, fields), changes, { stack });
}

/** Appends the failure that held up a wait or a request, unless the message names it already. */
export function withFailure(message: string, failure: VaultError | undefined): string {
  if (failure === undefined || message.includes(failure.message)) return message;
  return `${message}; the last failure was: ${failure.message}`;
}
