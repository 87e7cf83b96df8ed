import { InvalidInputError } from '../../core/errors.ts';
import { hideCredentials } from '../errors/describe-request.ts';

/**
 * The names of the parameters in a route.
 *
 * A route is a method and a path as Vault's API documentation writes them. `{name}` is one path segment,
 * `{+path}` is one or more. The parameter for a mount has the name of the engine: `/{+kv2}/data/{+path}`.
 */
type RouteParams<Route extends string> = Route extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `+${infer Plain}` ? Plain : Name) | RouteParams<Rest>
  : never;

/**
 * Whether a failed request may be retried. `safe`: always, because it is idempotent. `unsent`: only if the
 * server did not apply it. `never`: not at all.
 */
export type Repeat = 'safe' | 'unsent' | 'never';

/** Options that every request has. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /**
   * The timeout in milliseconds for the start of the response, and then for each chunk of its body. Default:
   * the client's `timeoutMs`.
   */
  readonly timeoutMs?: number | undefined;
}

/** Options of {@link VaultClient.request}. */
export interface RequestOptions extends CallOptions {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Wraps the response in a wrapping token with this TTL, for example `5m`. A wrapped response has no `data`
   * and no `auth`, so a request whose {@link needs} lists a field of either is rejected with `INVALID_INPUT`.
   */
  readonly wrapTtl?: string | undefined;
  /** Whether a failed request may be retried. Default: `safe` for GET, LIST and SCAN, otherwise `unsent`. */
  readonly repeat?: Repeat | undefined;
  /** The maximum size of the response in bytes. Default: 1 MiB for the status of a node, otherwise 64 MiB. */
  readonly maxAnswerBytes?: number | undefined;
  /**
   * The timeout in milliseconds for the complete response. Default: `timeoutMs` for the status of a node,
   * otherwise five times that. Streams have no limit.
   */
  readonly answerTimeoutMs?: number | undefined;
  /**
   * Fields that the response must have, for example `data.keys`. Otherwise the request fails with `PROTOCOL`.
   */
  readonly needs?: readonly string[] | undefined;
}

type Empty = Record<never, never>;

/** One part of a request: missing if the route has none, optional if it has no required fields. */
type PartOf<Shape, Key extends 'query' | 'body'> = Key extends keyof Shape
  ? Empty extends Shape[Key]
    ? { readonly [K in Key]?: Shape[Key] | undefined }
    : { readonly [K in Key]: Shape[Key] }
  : Empty;

/** The arguments of a route: `params`, `query` and `body`, each only if the route has it. */
export type RouteCall<Routes, Route extends keyof Routes & string> = RequestOptions &
  ([RouteParams<Route>] extends [never]
    ? Empty
    : { readonly params: { readonly [K in RouteParams<Route>]: string } }) &
  PartOf<Routes[Route], 'query'> &
  PartOf<Routes[Route], 'body'> &
  (Routes[Route] extends { readonly reply: ReadableStream<Uint8Array> }
    ? { readonly expect: 'stream' }
    : Empty);

export type RouteReply<Routes, Route extends keyof Routes> = Routes[Route] extends {
  readonly reply: infer Reply;
}
  ? Reply
  : never;

type Part =
  | { readonly text: string; readonly name?: undefined }
  | { readonly name: string; readonly many: boolean; readonly text?: undefined };

/** A parsed route. */
export interface ParsedRoute {
  /**
   * The route for errors and events. A credential that the caller wrote directly into the route is redacted.
   */
  readonly route: string;
  /** The HTTP method. LIST and SCAN are sent as GET, which every proxy supports. */
  readonly method: string;
  readonly flag: 'list=true' | 'scan=true' | undefined;
  readonly parts: readonly Part[];
}

/** Segments after slashes. A parameter can be a whole segment or a part of one. */
const routePath = /^(?:\/(?:\{\+?\w+\}|[A-Za-z0-9_~!$&'()*+,;=:@-]|\.(?!\.?(?:\/|$)))+)+$/;

const verbs = new Set(['GET', 'HEAD', 'LIST', 'SCAN', 'POST', 'PUT', 'PATCH', 'DELETE']);
const parsed = new Map<string, ParsedRoute>();

/**
 * Parses a route, with or without `/v1`. Throws for a path that a server or proxy would read as another one.
 */
export function parseRoute(route: string): ParsedRoute {
  if (typeof route !== 'string') throw new InvalidInputError('route', 'must be a string');
  const known = parsed.get(route);
  if (known !== undefined) return known;
  const space = route.indexOf(' ');
  const verb = route.slice(0, space);
  // Users copy paths from curl examples, which begin with `/v1`.
  const path = route.slice(space + 1).replace(/^\/v1(?=\/)/, '');
  if (!verbs.has(verb) || !routePath.test(path)) {
    throw new InvalidInputError(
      'route',
      'must be a method and a path such as "GET /secret/data/{+path}", without a query, empty or dot segments; ' +
        'values belong in "params"',
    );
  }
  const parts: Part[] = path.split(/(\{[^}]*\})/).map(text => {
    if (!text.startsWith('{')) return { text };
    const many = text[1] === '+';
    return { name: text.slice(many ? 2 : 1, -1), many };
  });
  const result: ParsedRoute = {
    route: hideCredentials(route),
    method: verb === 'LIST' || verb === 'SCAN' ? 'GET' : verb,
    flag: verb === 'LIST' ? 'list=true' : verb === 'SCAN' ? 'scan=true' : undefined,
    parts,
  };
  // The cache is bounded, because a program that interpolates values into its routes would otherwise fill the
  // memory.
  if (parsed.size < 1000) parsed.set(route, result);
  return result;
}

/** Returns whether requests with this method can write. */
export function isWriteMethod(method: string): boolean {
  return method !== 'GET' && method !== 'HEAD';
}
