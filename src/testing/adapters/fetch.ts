import { annotateError } from '../../core/annotate-error.ts';
import { startInterval, stopInterval } from '../../core/timers.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';

const max = 20;
const noBody = new Uint8Array();
const bodiless = new Set([101, 103, 204, 205, 304]);

/**
 * A `fetch` that reaches the nodes of one fake and nothing else. A path without a host goes to `home`; with
 * `anyHost`, every address that is not a node's own does so too. Redirects, signals and errors work as in the
 * platform's `fetch`.
 */
export function fakeFetch(
  harness: Harness,
  home: FakeNode | (() => FakeNode),
  { anyHost = false }: { readonly anyHost?: boolean } = {},
): typeof globalThis.fetch {
  return async (input, init) => {
    harness.life.checkNotDisposed('fetch');
    const node = typeof home === 'function' ? home() : home;
    const request = await readRequest(input, init, node.url);
    return await send(harness, request, 0, anyHost ? { origin: request.url.origin, node } : undefined);
  };
}

/** An address that routes to a node but is not the node's own, such as a load balancer's. */
interface Front {
  readonly origin: string;
  readonly node: FakeNode;
}

interface FetchRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly redirect: RequestRedirect;
  readonly signal: AbortSignal | undefined;
}

async function send(
  harness: Harness,
  request: FetchRequest,
  redirects: number,
  front: Front | undefined,
): Promise<Response> {
  const { url, signal } = request;
  if (signal?.aborted) throw signal.reason;
  const node = harness.nodeAt(url.origin) ?? (url.origin === front?.origin ? front.node : undefined);
  if (node === undefined) throw failed(networkError('ECONNREFUSED', url));
  const outcome = await keepAliveUntil(harness.exchange(node, toWire(request), signal), signal);
  if (outcome.kind === 'cut') {
    const { partial, code, chance } = outcome;
    if (partial)
      return toResponse(harness, partial.response, request, redirects, { bytes: partial.bytes, chance });
    throw failed(networkError(code, url, chance));
  }
  const { response } = outcome;
  const location = response.headers.find(([name]) => name.toLowerCase() === 'location')?.[1];
  const moves = [301, 302, 303, 307, 308].includes(response.status) && location !== undefined;
  if (!moves || request.redirect === 'manual') return toResponse(harness, response, request, redirects);
  if (request.redirect === 'error') throw failed(new Error('unexpected redirect'));
  if (redirects >= max) throw failed(new Error('redirect count exceeded'));
  return await send(
    harness,
    redirected(request, response.status, new URL(location, url)),
    redirects + 1,
    front,
  );
}

/**
 * Keeps the process alive while an abortable request is pending, as an open connection would. The timer of
 * `AbortSignal.timeout` alone does not.
 */
async function keepAliveUntil<T>(outcome: T | Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined || !(outcome instanceof Promise)) return outcome;
  const connection = startInterval(() => {}, 60_000);
  try {
    return await outcome;
  } finally {
    stopInterval(connection);
  }
}

function redirected(request: FetchRequest, status: number, url: URL): FetchRequest {
  const becomesGet =
    status === 303
      ? request.method !== 'HEAD'
      : (status === 301 || status === 302) && request.method === 'POST';
  const headers: Record<string, string> = { ...request.headers };
  if (url.origin !== request.url.origin) {
    delete headers['authorization'];
    delete headers['cookie'];
  }
  return becomesGet
    ? { ...request, url, headers, method: 'GET', body: noBody }
    : { ...request, url, headers };
}

async function readRequest(
  input: string | URL | Request,
  init: RequestInit | undefined,
  base: string,
): Promise<FetchRequest> {
  if (input instanceof Request) {
    const merged = init === undefined ? input : new Request(input, init);
    return {
      url: new URL(merged.url),
      method: merged.method,
      headers: Object.fromEntries(merged.headers),
      body: merged.body === null ? noBody : new Uint8Array(await merged.arrayBuffer()),
      redirect: merged.redirect,
      signal: merged.signal,
    };
  }
  // Only a string may be a relative path.
  const url = typeof input === 'string' ? new URL(input, base) : new URL(String(input));
  if (url.username !== '' || url.password !== '') {
    throw new TypeError(`Request cannot be constructed from a URL that includes credentials`);
  }
  const method = normalMethod(init?.method ?? 'GET');
  const headers = readHeaders(init?.headers);
  const given = init?.body ?? undefined;
  if (given !== undefined && (method === 'GET' || method === 'HEAD')) {
    throw new TypeError('Request with GET/HEAD method cannot have body.');
  }
  return {
    url,
    method,
    headers,
    body: given === undefined ? noBody : await readBody(given, headers),
    redirect: init?.redirect ?? 'follow',
    signal: init?.signal ?? undefined,
  };
}

function normalMethod(method: string): string {
  if (!/^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/.test(method))
    throw new TypeError(`'${method}' is not a valid HTTP method.`);
  const upper = method.toUpperCase();
  if (['CONNECT', 'TRACE', 'TRACK'].includes(upper))
    throw new TypeError(`'${method}' HTTP method is unsupported.`);
  return ['DELETE', 'GET', 'HEAD', 'OPTIONS', 'POST', 'PUT'].includes(upper) ? upper : method;
}

function readHeaders(given: RequestInit['headers'] | undefined): Record<string, string> {
  const headers: Record<string, string> = {};
  if (given === undefined) return headers;
  // `Headers` validates names and values as the platform's `fetch` does.
  for (const [name, value] of new Headers(given)) headers[name] = value;
  return headers;
}

async function readBody(body: BodyInit, headers: Record<string, string>): Promise<Uint8Array> {
  if (typeof body === 'string') {
    headers['content-type'] ??= 'text/plain;charset=UTF-8';
    return new TextEncoder().encode(body);
  }
  if (body instanceof Uint8Array) return body;
  const response = new Response(body);
  const type = response.headers.get('content-type');
  if (type !== null) headers['content-type'] ??= type;
  return new Uint8Array(await response.arrayBuffer());
}

function toWire({ url, method, headers, body }: FetchRequest): WireRequest {
  return {
    method,
    target: url.pathname + url.search,
    headers,
    body,
    remoteAddress: '127.0.0.1',
    remotePort: 49_152,
  };
}

/** Where a body is truncated, and whether `buggify` caused it. */
interface BodyCut {
  readonly bytes: number;
  readonly chance: string | undefined;
}

function toResponse(
  { clock }: Harness,
  wire: WireResponse,
  request: FetchRequest,
  redirects: number,
  upTo?: BodyCut,
): Response {
  const headers = new Headers(wire.headers as [string, string][]);
  headers.set('Date', new Date(clock.now()).toUTCString());
  const unsized = request.method === 'HEAD' && wire.body.length === 0;
  if (!wire.chunked && !bodiless.has(wire.status) && !unsized)
    headers.set('Content-Length', String(wire.body.length));
  const empty = bodiless.has(wire.status) || request.method === 'HEAD';
  const body = empty
    ? null
    : upTo === undefined
      ? (wire.body as Uint8Array<ArrayBuffer>)
      : cutStream(wire.body, upTo);
  const response = new Response(body, { status: wire.status, headers });
  Object.defineProperties(response, {
    url: { value: request.url.href },
    redirected: { value: redirects > 0 },
  });
  return response;
}

/** A body stream that fails after this many bytes. */
function cutStream(body: Uint8Array, { bytes, chance }: BodyCut): ReadableStream<Uint8Array> {
  let sent = false;
  return new ReadableStream<Uint8Array>({
    pull(controller) {
      if (!sent && bytes > 0) controller.enqueue(body.subarray(0, bytes));
      else
        controller.error(
          new TypeError('terminated', { cause: networkError('ECONNRESET', undefined, chance) }),
        );
      sent = true;
    },
  });
}

function failed(cause: Error): TypeError {
  return new TypeError('fetch failed', { cause });
}

/** The error that Node reports for a failed connection. If `buggify` caused it, its cause names the seed. */
export function networkError(
  code: 'ECONNREFUSED' | 'ECONNRESET',
  url: URL | undefined,
  chance?: string,
): Error {
  const text =
    code === 'ECONNREFUSED' ? `connect ECONNREFUSED ${url?.host ?? ''}`.trimEnd() : 'socket hang up';
  const error = chance === undefined ? new Error(text) : new Error(text, { cause: new Error(chance) });
  return annotateError(error, { code, syscall: code === 'ECONNREFUSED' ? 'connect' : 'read' });
}
