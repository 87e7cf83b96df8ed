import { isVaultError } from '../core/errors.ts';
import { type Context, emit } from './context.ts';
import { abortedBeforeSending, failureFromTransport, RequestFailedError } from './errors/failures.ts';
import type { Reply } from './request/call.ts';
import { mergeHeaders } from './request/headers.ts';
import { exchangeOf, headersOf, type PreparedRequest, transportRequest } from './request/prepare.ts';
import { readResponse } from './response/read-response.ts';
import { type Attempt, classifyAttempt } from './retry/attempt.ts';
import { noForwarding, type Target } from './routing/consistency.ts';
import {
  explainFailedRedirect,
  followRedirect,
  isRedirect,
  type Location,
  RedirectRefusedError,
} from './routing/redirects.ts';

/** Sends a request to one node, and follows its redirects. Returns the reply, or the classified failure. */
export async function sendAttempt(
  { options, router }: Context,
  request: PreparedRequest,
  token: string | undefined,
  count: number,
): Promise<Reply | Attempt> {
  const { call, route } = request;
  const { signal } = call;
  const { turn } = router;
  const first = request.origins[turn % request.origins.length] as string;
  const isObserved = options.onEvent !== undefined;
  let target: Target | undefined;
  let headers: Readonly<Record<string, string>> | undefined;
  let location: Location = { origin: first, path: request.path, hops: 0 };
  let wasRedirected = false;
  let startedMs = 0;
  let inTransport = false;

  try {
    if (router.needsTarget(request))
      target = await router.findTarget(request, exchangeOf(request, first, count));
    if (target !== undefined) location = { ...location, origin: target.origin };
    headers = mergeHeaders(options.headers, headersOf(request, token, target?.headers));
    for (;;) {
      const node = location.origin;
      const exchange = exchangeOf(request, node, count);
      if (isObserved) startedMs = options.clock.monotonicMs();
      if (signal?.aborted) throw abortedBeforeSending(signal, exchange);
      const sent = transportRequest(request, location, headers);
      inTransport = true;
      const response = await options.transport(sent);
      const { status } = response;
      const isSuccess = status >= 200 && status < 300;
      const text = isSuccess && call.expect === 'stream' ? undefined : await response.text();
      inTransport = false;
      router.hasResponded = true;
      if (isRedirect(status)) {
        wasRedirected ||= status === 307;
        router.redirected(target);
        location = followRedirect(exchange, location, response.header('location'), options.origins);
        emit(options, { type: 'redirect', route, from: node, to: location.origin });
        continue;
      }
      const { body, warnings, result } = readResponse(
        request,
        { response, text, exchange, headers },
        options.clock,
      );
      if (isSuccess) router.succeeded(request, { node, target, response, body });
      if (isObserved) {
        const durationMs = options.clock.monotonicMs() - startedMs;
        emit(options, { type: 'response', route, node, attempt: count, durationMs, status, warnings });
      }
      if (result instanceof Error) throw result;
      return result;
    }
  } catch (thrown) {
    const exchange = exchangeOf(request, location.origin, count);
    const failure = inTransport ? failureFromTransport(thrown, exchange, signal) : thrown;
    if (!isVaultError(failure)) throw failure;
    if (headers === undefined) {
      router.foundNoTarget(request, failure, turn);
      return classifyAttempt(failure);
    }
    const start = target?.origin ?? first;
    const expectsForwarding =
      wasRedirected && (target?.headers !== undefined || router.mayBeBalancer(request));
    const error = explainFailedRedirect(failure, exchange, { start, hops: location.hops, expectsForwarding });
    if (isObserved && (error instanceof RequestFailedError || error instanceof RedirectRefusedError)) {
      const durationMs = options.clock.monotonicMs() - startedMs;
      emit(options, {
        type: 'failure',
        route,
        node: exchange.node,
        attempt: count,
        durationMs,
        code: error.code,
      });
    }
    const attempt = classifyAttempt(error, { wasRedirected, mayBeForwarded: !(noForwarding in headers) });
    router.failed(request, attempt, { start, node: exchange.node, target, turn });
    return attempt;
  } finally {
    if (token !== undefined) request.authority?.settled?.(token);
  }
}
