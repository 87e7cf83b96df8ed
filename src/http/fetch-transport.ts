import { InvalidInputError } from '../core/errors.ts';
import { pulledStream, streamWithTimeout } from './pulled-stream.ts';
import { RequestTimer } from './request-timer.ts';
import { RedirectRefusedError } from './routing/redirects.ts';
import { type Transport, type TransportResponse, TransportTooLarge } from './transport.ts';

/**
 * Returns a transport that sends requests with a `fetch` function, by default the global one. It does not
 * support private CAs, mTLS and unix sockets; the transport for Node does.
 *
 * @example
 * ```ts
 * const client = new VaultClient({ address: 'https://vault.example:8200', transport: fetchTransport(fetch) });
 * ```
 */
export function fetchTransport(fetch: typeof globalThis.fetch = globalThis.fetch): Transport {
  return async request => {
    const { method, origin, path, headers, body, signal } = request;
    if (origin.startsWith('unix:')) {
      throw new InvalidInputError('address', 'fetch does not support unix sockets; use the Node transport');
    }
    signal?.throwIfAborted();
    const controller = new AbortController();
    const timer = new RequestTimer({
      timeoutMs: request.timeoutMs,
      totalTimeoutMs: request.totalTimeoutMs,
      signal,
      onStall: request.onStall,
      firstStallMs: request.firstStallMs,
      abort: reason => controller.abort(reason),
    });
    timer.refresh();
    const streaming = typeof body === 'object' && !(body instanceof Uint8Array);
    const init: RequestInit & { duplex?: 'half' } = {
      method,
      headers: headers as Record<string, string>,
      redirect: 'manual',
      signal: controller.signal,
      body: body === undefined ? null : streaming ? toStream(body, timer) : (body as BodyInit),
    };
    if (streaming) init.duplex = 'half';
    try {
      const response = await fetch(origin + path, init);
      timer.refresh();
      return responseOf(response, timer, request.maxTextBytes);
    } catch (error) {
      timer.stop();
      throw timer.reason ?? error;
    }
  };
}

function responseOf(
  response: Response,
  timer: RequestTimer,
  maxBytes = Number.POSITIVE_INFINITY,
): TransportResponse {
  if (response.type === 'opaqueredirect') {
    throw new RedirectRefusedError(
      'this platform hides the target of a redirect; connect to the active node',
    );
  }
  const reader = response.body?.getReader();
  const header = (name: string) => response.headers.get(name) ?? undefined;
  const next = async () => (await reader?.read()) ?? ({ done: true, value: undefined } as const);
  return {
    status: response.status,
    header,
    async text() {
      const decoder = new TextDecoder();
      let bytes = 0;
      let text = '';
      try {
        // A `Content-Length` that is too large is rejected before the body is read.
        if (reader !== undefined && Number(header('content-length')) > maxBytes) tooLarge(timer, maxBytes);
        for (;;) {
          const { done, value } = await next();
          if (done) return text + decoder.decode();
          timer.refresh();
          bytes += value.length;
          if (bytes > maxBytes) tooLarge(timer, maxBytes);
          text += decoder.decode(value, { stream: true });
        }
      } catch (error) {
        throw timer.reason ?? error;
      } finally {
        timer.stop();
      }
    },
    stream: () => streamWithTimeout(timer, next, reason => reader?.cancel(reason)),
  };
}

function tooLarge(timer: RequestTimer, maxTextBytes: number): never {
  const reason = new TransportTooLarge(maxTextBytes);
  timer.end(reason);
  throw reason;
}

function toStream(body: AsyncIterable<Uint8Array>, timer: RequestTimer): ReadableStream<Uint8Array> {
  const iterator = body[Symbol.asyncIterator]();
  const close = async (): Promise<unknown> => iterator.return?.();
  return pulledStream(async () => {
    if (timer.refresh()) return await iterator.next();
    // Otherwise `fetch` would read the body to its end.
    await close();
    throw timer.reason;
  }, close);
}
