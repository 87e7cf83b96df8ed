import { amendError } from '../../core/amend-error.ts';
import type { VaultError } from '../../core/errors.ts';
import { isUnmocked, isUnrouted } from './intermediary.ts';

/** Errors call a list `LIST`, and other clients send that method, so a mock or a gateway may expect it. */
export function explainList(error: VaultError, path: string): VaultError {
  if (!isUnmocked(error) && (!isUnrouted(error) || error.retryable)) return error;
  const flag = /[?&]((?:list|scan)=true)(?:&|$)/.exec(path)?.[1];
  if (flag === undefined) return error;
  return amendError(error, { message: `${error.message}. It was sent as GET with the query "${flag}"` });
}
