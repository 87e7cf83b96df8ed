import { InvalidInputError } from '../core/errors.ts';
import { rejectExtra } from '../core/options/read-options.ts';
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
  rejectExtra('fetchTransport', arguments[1]);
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
    const send = (content: RequestInit): Promise<Response> =>
      fetch(origin + path, {
        method,
        headers,
        redirect: 'manual',
        signal: controller.signal,
        ...uncachedByHost(),
        ...content,
      });
    try {
      const response = await (streaming
        ? upload(send, body, timer)
        : send({ body: (body ?? null) as BodyInit | null }));
      timer.refresh();
      return responseOf(response, controller, timer, request.maxTextBytes);
    } catch (error) {
      timer.stop();
      throw timer.reason ?? error;
    }
  };
}

/**
 * Next.js 14 stores responses on disk in spite of their `Cache-Control`, even those to a POST. The standard
 * `cache: 'no-store'` is no option, because Workers with an older compatibility date throw on it.
 * `revalidate: 0` alone would make a static page dynamic, or fail its build. With `internal`, Next.js passes the
 * request on untouched, so a page renders as it does with the Node transport. `revalidate` remains for a host that
 * ignores `internal`, because a stored secret is worse than a dynamic page.
 */
function uncachedByHost(): object {
  return { next: { revalidate: 0, internal: true } };
}

function responseOf(
  response: Response,
  controller: AbortController,
  timer: RequestTimer,
  maxBytes = Number.POSITIVE_INFINITY,
): TransportResponse {
  if (response.type === 'opaqueredirect') {
    throw new RedirectRefusedError(
      'this platform hides the target of a redirect; connect to the active node',
    );
  }
  const reader = readerOf(response, controller);
  const header = (name: string) => response.headers.get(name) ?? undefined;
  const next = () => reader.read();
  return {
    status: response.status,
    header,
    async text() {
      const decoder = new TextDecoder();
      let bytes = 0;
      let text = '';
      try {
        // A `Content-Length` that is too large is rejected before the body is read.
        if (response.body && Number(header('content-length')) > maxBytes) tooLarge(timer, maxBytes);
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
    stream: () => streamWithTimeout(timer, next, reason => reader.cancel(reason)),
  };
}

interface BodyReader {
  read(): Promise<IteratorResult<Uint8Array, undefined> | ReadableStreamReadResult<Uint8Array>>;
  cancel(reason: unknown): unknown;
}

/** The body is a Node stream in node-fetch, and is missing in polyfills that use XMLHttpRequest. */
function readerOf(response: Response, controller: AbortController): BodyReader {
  if (response.body?.getReader) return response.body.getReader();
  const body: NodeBody = response.body ?? {};
  const chunks: AsyncIterator<Uint8Array> = body[Symbol.asyncIterator]?.() ?? bufferedBody(response);
  // node-fetch 2 emits an error without ending the stream, so a later read would never settle.
  body.on?.('error', (error: Error) => body.destroy?.(error));
  return { read: () => chunks.next(), cancel: reason => controller.abort(reason) };
}

async function* bufferedBody(response: Partial<Response>): AsyncGenerator<Uint8Array> {
  const bytes = response.arrayBuffer
    ? new Uint8Array(await response.arrayBuffer())
    : new TextEncoder().encode(await response.text?.());
  if (bytes.length > 0) yield bytes;
}

function tooLarge(timer: RequestTimer, maxTextBytes: number): never {
  const reason = new TransportTooLarge(maxTextBytes);
  timer.end(reason);
  throw reason;
}

/**
 * Sends a body as a web stream. node-fetch does not know those, and would send "[object ReadableStream]". That
 * conversion is made to fail before anything is sent.
 */
async function upload(
  send: (content: RequestInit & { duplex: 'half' }) => Promise<Response>,
  body: AsyncIterable<Uint8Array>,
  timer: RequestTimer,
): Promise<Response> {
  const iterator = body[Symbol.asyncIterator]();
  const close = async (): Promise<unknown> => iterator.return?.();
  let isRead = false;
  const stream = pulledStream(async () => {
    isRead = true;
    if (timer.refresh()) return await iterator.next();
    // Otherwise `fetch` would read the body to its end.
    await close();
    throw timer.reason;
  }, close);
  stream.toString = () => {
    if (isRead || stream.locked) return '[object ReadableStream]';
    close().catch(() => {});
    throw new InvalidInputError(
      'fetch',
      'cannot upload a stream; pass a Uint8Array, as in raft.restore(bytes), or use the global fetch or that of undici',
    );
  };
  return await send({ body: stream, duplex: 'half' });
}

/** The body of a node-fetch response is a Node stream. That of other implementations has none of these methods. */
interface NodeBody extends Partial<AsyncIterable<Uint8Array>> {
  on?(event: 'error', listener: (error: Error) => void): unknown;
  destroy?(error: Error): unknown;
}
