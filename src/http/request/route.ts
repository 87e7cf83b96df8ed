import { InvalidInputError } from '../../core/errors.ts';
import { hideCredentials } from '../errors/describe-request.ts';

/**
 * The names of the parameters in a route.
 *
 * A route is a method and a path as Vault's API documentation writes them. `{name}` is one path segment, `{+path}` is
 * one or more. The parameter for a mount has the name of the engine: `/{+kv2}/data/{+path}`.
 */
export type RouteParams<Route extends string> = Route extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `+${infer Plain}` ? Plain : Name) | RouteParams<Rest>
  : never;

/** The query, body and answer of a route. */
export interface RouteShape {
  readonly query?: object;
  readonly body?: unknown;
  readonly reply: unknown;
}

/**
 * Whether a failed request may be sent again. `safe`: always. `unsent`: only if the server did not carry it out.
 * `never`: not at all.
 */
export type Repeat = 'safe' | 'unsent' | 'never';

/** Options that every request has. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /**
   * Longest wait in milliseconds for the start of the answer, then for each part of it. Default: the client's
   * `timeoutMs`.
   */
  readonly timeoutMs?: number | undefined;
}

/** Options of {@link VaultClient.request}. */
export interface RequestOptions extends CallOptions {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Requests the answer in a wrapping token that lives this long, for example `5m`. */
  readonly wrapTtl?: string | undefined;
  /** Default: `safe` for GET, LIST and SCAN, else `unsent`. */
  readonly repeat?: Repeat | undefined;
  /** Largest answer in bytes. Default: 1 MiB for the status of a node, otherwise 64 MiB. */
  readonly maxAnswerBytes?: number | undefined;
  /**
   * Longest time in milliseconds until the answer is complete. Default: `timeoutMs` for the status of a node,
   * otherwise five times that. Streams have no limit.
   */
  readonly answerTimeoutMs?: number | undefined;
  /** Fields that the answer must have, for example `data.keys`. Otherwise the request fails with `PROTOCOL`. */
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
  /** For errors and events: a credential that the caller wrote into the route itself is hidden. */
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

/** Parses a route, with or without `/v1`. Throws for a path that a server or proxy would read as another one. */
export function parseRoute(route: string): ParsedRoute {
  if (typeof route !== 'string') throw new InvalidInputError('route', 'must be a string');
  const known = parsed.get(route);
  if (known !== undefined) return known;
  const space = route.indexOf(' ');
  const verb = route.slice(0, space);
  // Users copy paths from curl examples, which contain it.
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
  const made: ParsedRoute = {
    route: hideCredentials(route),
    method: verb === 'LIST' || verb === 'SCAN' ? 'GET' : verb,
    flag: verb === 'LIST' ? 'list=true' : verb === 'SCAN' ? 'scan=true' : undefined,
    parts,
  };
  // A program that puts values into its routes must not fill the memory.
  if (parsed.size < 1000) parsed.set(route, made);
  return made;
}

/** Returns whether requests with this method can write. */
export function changes(method: string): boolean {
  return method !== 'GET' && method !== 'HEAD';
}
