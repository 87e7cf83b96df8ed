import { rejectExtra } from '../../core/options/read-options.ts';

/** The part of MSW's `http` object that `mswHandlers` uses. */
export interface MswHttp<Handler> {
  /** Creates a handler for requests to `path` with any HTTP method. */
  all(path: string, resolver: (info: { readonly request: Request }) => Promise<Response>): Handler;
}

/** A fake server, or one node of a fake cluster. */
export interface MswNode {
  readonly url: string;
  readonly fetch: typeof globalThis.fetch;
}

/**
 * Returns handlers for MSW's `setupServer` that pass every request for the fake's URLs to the fake. Pass
 * `http` from your own copy of `msw`.
 *
 * MSW passes LIST and SCAN requests on to the real address, so give a client that sends them `fake.agent()` or
 * `fake.fetch`. This package's client lists with GET.
 *
 * @param origin - The origin at which the code under test expects the server, such as
 *   `https://vault.internal:8200`. In a cluster, it maps to the first node, and the nodes keep their own
 *   URLs.
 *
 * @example
 * ```ts
 * import { mswHandlers } from '@org/vault-lifecycle/testing/msw';
 *
 * declare const http: Parameters<typeof mswHandlers>[1]; // from 'msw'
 *
 * const handlers = mswHandlers(createFakeVault(), http, 'https://vault.internal');
 * ```
 */
export function mswHandlers<Handler>(
  fake: MswNode | { readonly nodes: readonly MswNode[] },
  http: MswHttp<Handler>,
  origin?: string,
): Handler[] {
  rejectExtra('mswHandlers', arguments[3]);
  const nodes = 'nodes' in fake ? fake.nodes : [fake];
  const places = nodes.map(node => [new URL(node.url).origin, node] as const);
  const [first] = nodes;
  if (origin !== undefined && first !== undefined) places.unshift([new URL(origin).origin, first]);
  return places.map(([place, node]) => http.all(`${place}/*`, ({ request }) => respond(node, request)));
}

async function respond(node: MswNode, request: Request): Promise<Response> {
  const { pathname, search } = new URL(request.url);
  const body = request.body === null ? undefined : await request.arrayBuffer();
  try {
    // The path is not resolved against the URL, because one that starts with two slashes would name a host.
    return await node.fetch(new URL(node.url).origin + pathname + search, {
      method: request.method,
      // MSW's own `Headers` lose entries when the constructor copies them.
      headers: Object.fromEntries(request.headers),
      // The client decides whether to follow redirects.
      redirect: 'manual',
      signal: request.signal,
      ...(body !== undefined && body.byteLength > 0 && { body }),
    });
  } catch (error) {
    // A network error is reported to MSW. Other errors are rethrown for the author of the test.
    if (error instanceof TypeError && error.message === 'fetch failed') return Response.error();
    throw error;
  }
}
