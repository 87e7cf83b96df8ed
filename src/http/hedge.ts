import { isVaultError } from '../core/errors.ts';
import { onAbort } from '../core/on-abort.ts';
import { controllerLike } from '../core/priority.ts';
import type { Reply } from './request/call.ts';
import type { PreparedRequest } from './request/prepare.ts';

/** The remaining attempts of a request, which run beside one that is overdue. The first response counts. */
export interface Hedge {
  readonly reply: Promise<Reply>;
  cancel(): void;
}

/** @param abandon - Ends the overdue attempt. */
export function startHedge(
  request: PreparedRequest,
  makeAttempts: (request: PreparedRequest) => Promise<Reply>,
  abandon: () => void,
): Hedge {
  const { signal } = request.call;
  const controller = controllerLike(signal);
  const unsubscribe = signal && onAbort(signal, () => controller.abort(signal.reason));
  const call = { ...request.call, signal: controller.signal };
  const reply = makeAttempts({ ...request, call }).finally(unsubscribe);
  // If the other nodes fail, the overdue attempt may still succeed.
  reply.then(abandon, (error: unknown) => (isVaultError(error) && error.retryable) || abandon());
  return { reply, cancel: () => controller.abort() };
}
