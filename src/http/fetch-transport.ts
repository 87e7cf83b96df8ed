import { InvalidInputError } from '../core/errors.ts';
import { pulledStream, watchedStream } from './pulled-stream.ts';
import { RedirectRefusedError } from './redirects.ts';
import { RequestTimer } from './request-timer.ts';
import { type Transport, type TransportResponse, TransportTooLarge } from './transport.ts';

/**
 * Returns a transport that sends requests with a `fetch` function, by default the global one. It does not support
 * private CAs, mTLS and unix sockets; the transport for Node does.
 */
export function fetchTransport(fetch: typeof globalThis.fetch = globalThis.fetch): Transport {
  return async request => {
    const { method, origin, path, headers, body, signal } = request;
    if (origin.startsWith('unix:')) {
      throw new InvalidInputError('address', 'fetch does not support unix sockets; use the Node transport');
    }
    signal?.throwIfAborted();
    const controller = new AbortController();
    const watch = new RequestTimer({
      timeoutMs: request.timeoutMs,
      totalTimeoutMs: request.totalTimeoutMs,
      signal,
      breakOff: reason => controller.abort(reason),
    });
    watch.again();
    const streaming = typeof body === 'object' && !(body instanceof Uint8Array);
    const init: RequestInit & { duplex?: 'half' } = {
      method,
      headers: headers as Record<string, string>,
      redirect: 'manual',
      signal: controller.signal,
      body: body === undefined ? null : streaming ? toStream(body, watch) : (body as BodyInit),
    };
    if (streaming) init.duplex = 'half';
    try {
      const response = await fetch(origin + path, init);
      watch.again();
      return responseOf(response, watch, request.maxTextBytes);
    } catch (error) {
      watch.stop();
      throw watch.reason ?? error;
    }
  };
}

function responseOf(
  response: Response,
  watch: RequestTimer,
  most = Number.POSITIVE_INFINITY,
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
        // A length that is too large is refused before the body is read.
        if (reader !== undefined && Number(header('content-length')) > most) tooLarge(watch, most);
        for (;;) {
          const { done, value } = await next();
          if (done) return text + decoder.decode();
          watch.again();
          bytes += value.length;
          if (bytes > most) tooLarge(watch, most);
          text += decoder.decode(value, { stream: true });
        }
      } catch (error) {
        throw watch.reason ?? error;
      } finally {
        watch.stop();
      }
    },
    stream: () => watchedStream(watch, next, reason => reader?.cancel(reason)),
  };
}

function tooLarge(watch: RequestTimer, maxTextBytes: number): never {
  const reason = new TransportTooLarge(maxTextBytes);
  watch.end(reason);
  throw reason;
}

function toStream(body: AsyncIterable<Uint8Array>, watch: RequestTimer): ReadableStream<Uint8Array> {
  const iterator = body[Symbol.asyncIterator]();
  const close = async (): Promise<unknown> => iterator.return?.();
  return pulledStream(async () => {
    if (watch.again()) return await iterator.next();
    // Otherwise `fetch` would read the body to its end.
    await close();
    throw watch.reason;
  }, close);
}
