import { onAbort } from '../core/on-abort.ts';
import { controllerLike } from '../core/priority.ts';
import { ResponseError } from './errors/error-from-response.ts';
import { isPolicyDenial } from './errors/required-capability.ts';
import type { Reply } from './request/call.ts';
import type { PreparedRequest } from './request/prepare.ts';

/** The remaining attempts of a request, which run beside one that is overdue. The first response counts. */
export interface Hedge {
  readonly reply: Promise<Reply>;
  hasFailed: boolean;
  cancel(): void;
}

/**
 * @param abandon - Ends the overdue attempt.
 * @param reachesLeader - False if a standby serves the hedge, whose rejection may come from stale data.
 */
export function startHedge(
  request: PreparedRequest,
  runAttempts: (request: PreparedRequest) => Promise<Reply>,
  abandon: () => void,
  reachesLeader: boolean,
): Hedge {
  const { signal } = request.call;
  const controller = controllerLike(signal);
  const unsubscribe = signal && onAbort(signal, () => controller.abort(signal.reason));
  const call = { ...request.call, signal: controller.signal };
  const reply = runAttempts({ ...request, call }).finally(unsubscribe);
  const hedge: Hedge = { reply, hasFailed: false, cancel: () => controller.abort() };
  reply.then(abandon, (error: unknown) => {
    // After any other failure, the overdue attempt may still succeed. It may have taken the last use of the token.
    const isRejected =
      error instanceof ResponseError &&
      !error.retryable &&
      (error.status !== 403 || isPolicyDenial(error.errors));
    if (isRejected && reachesLeader) abandon();
    else hedge.hasFailed = true;
  });
  return hedge;
}
