import { InvalidInputError } from '../../core/errors.ts';
import { parseGoBool } from '../wire/weak-decode.ts';
import { aString, checkMembers, either, type Rule, type Rules } from './check-argument.ts';

/** Selects requests. An omitted field matches every request. */
export interface RequestMatch {
  /** An HTTP method. `PUT` and `POST` are the same. `LIST` and `SCAN` also match a GET with `list=true` or `scan=true`. */
  readonly method?: string;
  /**
   * The path, with or without `/v1/`. A string must match the whole path: `*` matches any text, and a `+`
   * segment matches one segment. It can name a KV v2 secret as `seed` does, so `secret/app/db` matches
   * `secret/data/app/db`. A regular expression sees only the path that was sent. See
   * `docs/reference/fake.md#path-patterns`.
   */
  readonly path?: string | RegExp;
  /** The ID of the node that receives the request. */
  readonly node?: string;
}

export interface MatchedRequest {
  readonly method: string;
  readonly path: string;
  readonly query?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly node: string;
}

const aPattern: Rule = { must: 'a regular expression', accepts: value => value instanceof RegExp };

const rules: Rules<RequestMatch> = { method: aString, path: either(aString, aPattern), node: aString };

/** Throws for wrong members, and for those that match no request. */
export function checkMatch(
  where: string,
  match: RequestMatch,
  nodes?: readonly { readonly id: string }[],
): void {
  checkMembers(where, match, rules);
  const { method, path, node } = match;
  if (method !== undefined && /[^a-z-]|^(?:create|read|update|write)$/i.test(method))
    throw new InvalidInputError(
      `${where}.method`,
      'must be one HTTP method, such as "GET", "POST" or "LIST"; leave it out to match all',
    );
  if (typeof path === 'string' && /^https?:\/\//i.test(path))
    throw new InvalidInputError(`${where}.path`, 'must be a path, not a URL; select a server with "node"');
  if (node !== undefined && nodes !== undefined) checkNode(where, node, nodes);
}

export function checkNode(where: string, id: string, nodes: readonly { readonly id: string }[]): void {
  if (nodes.some(node => node.id === id)) return;
  throw new InvalidInputError(
    `${where}.node`,
    `unknown node; nodes are: ${nodes.map(node => node.id).join(', ')}`,
  );
}

export function requestMatches({ method, path, node }: RequestMatch, request: MatchedRequest): boolean {
  if (node !== undefined && node !== request.node) return false;
  const query = new URLSearchParams(request.query);
  const sent = plainMethod(request.method);
  const listing = ['LIST', 'SCAN'].find(
    name => sent === name || (sent === 'GET' && parseGoBool(query.get(name.toLowerCase()) ?? '')),
  );
  const wanted = method && plainMethod(method);
  if (wanted !== undefined && wanted !== sent && wanted !== listing) return false;
  if (path === undefined) return true;
  // Clients list a folder with or without its last slash, so a rule that is meant for lists matches both.
  const isForLists = wanted === listing || (typeof path === 'string' && path.endsWith('/'));
  const folder = request.path.replace(/\/$/, '');
  return (listing !== undefined && isForLists ? [folder, `${folder}/`] : [request.path]).some(one =>
    typeof path === 'string' ? targetMatches(path, one, query) : regExpMatches(path, one),
  );
}

/** The servers treat PUT and POST alike. */
function plainMethod(method: string): string {
  return method.toUpperCase().replace(/^PUT$/, 'POST');
}

/** Only an expression that begins with a name is tried without `/v1/`: others may be written to exclude that prefix. */
function regExpMatches({ source, flags }: RegExp, path: string): boolean {
  const pattern = new RegExp(source, flags.replace(/[gy]/g, ''));
  const beginsWithName = /^\^(?:\(\?:|\(|\\\/)*\w/.test(source);
  const belowApi = beginsWithName && path.startsWith('/v1/') ? [path.slice(3), path.slice(4)] : [];
  return [path, ...belowApi].some(one => pattern.test(one));
}

/** The name of a secret may contain `%` and `?`, so the pattern is tried both as it is and as part of a URL. */
function targetMatches(pattern: string, path: string, query: URLSearchParams): boolean {
  if (globMatches(pattern, path)) return true;
  const [, encoded = pattern, parameters] = /^(.*?)\?(.+=.*)$/s.exec(pattern) ?? [];
  return (
    globMatches(decodePath(encoded), path) &&
    [...new URLSearchParams(parameters)].every(([name, value]) => query.getAll(name).includes(value))
  );
}

function globMatches(glob: string, path: string): boolean {
  const source = glob
    .replace(/^\//, '')
    .split('/')
    .map(segment =>
      segment === '+' ? '[^/]+' : segment.replace(/[.+?^${}()|[\]\\]/g, '\\$&').replace(/\*+/g, '.*'),
    )
    .join('/');
  const prefix = glob.startsWith('/v1/') ? '/' : /^\/?[\w.-]+(?:\/|$)/.test(glob) ? '(?:/v1)?/' : '/v1/';
  return new RegExp(`^${prefix}${source}$`, 's').test(path);
}

/** A path with a malformed escape stays as it is. */
export function decodePath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch (error) {
    if (error instanceof URIError) return path;
    throw error;
  }
}
