import type { PreparedRequest } from '../request/prepare.ts';
import { describeRequest, type Exchange } from './describe-request.ts';
import { RequestFailedError } from './failures.ts';
import type { Received } from './intermediary.ts';

/**
 * If the leader panics during a forwarded request, the standby responds with a 200 that has `Cache-Control`, but neither
 * a type nor a body. Only ACME's `HEAD` and the bootstrap of raft succeed in that way. A listener can replace the value
 * of that header, and a stub's empty 200 lacks it.
 */
export function isForwardedPanic({ method, path }: PreparedRequest, received: Received): boolean {
  const { response, text, responder } = received;
  return (
    (text === undefined ? response.header('content-length') === '0' : text === '') &&
    response.status === 200 &&
    responder === 'vault' &&
    !response.header('content-type') &&
    response.header('cache-control') !== undefined &&
    method !== 'HEAD' &&
    !/\/sys\/storage\/raft\/bootstrap(?:\?|$)/.test(path)
  );
}

/** The code is `NETWORK`, because the same panic breaks the connection of a request that was not forwarded. */
export function forwardedPanicError(exchange: Exchange): RequestFailedError {
  const outcome = exchange.isRead ? '' : ', which may have applied it';
  return new RequestFailedError(
    'NETWORK',
    `${describeRequest(exchange)}: ${exchange.node} got no response from the active node${outcome}; search that node's log for "panic serving forwarded request"`,
    { ...exchange, unsent: false, retryable: true },
  );
}
