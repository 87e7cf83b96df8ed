import { amendError } from '../../core/amend-error.ts';
import type { Envelope } from '../../core/envelope.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import type { ResponseError } from '../errors/error-from-response.ts';
import { isGatewayFailure, isUnmocked } from '../errors/intermediary.ts';
import { isBlocked } from '../ignore-failure.ts';

export type ListResponse = Envelope<{ readonly keys?: readonly string[]; readonly key_info?: object } | null>;

/** The query of a paginated list route. */
export interface PageQuery {
  readonly after?: string | undefined;
  /** No limit if less than 1. */
  readonly limit?: number | undefined;
}

export type RequestPage = (query: PageQuery) => Promise<ListResponse>;

/** Returns `undefined` if the request is rejected, or the page is empty. */
type ReadIfAllowed = (query: PageQuery) => Promise<ListResponse | undefined>;

/** What earlier responses showed about one kind of list. It saves later calls a request. */
export interface PagingSupport {
  /** The server ignores `after` and `limit`, and always sends the complete list. */
  isIgnored?: boolean;
  /** A policy limits the size of a page. */
  isLimited?: boolean;
}

export interface PaginateOptions extends PageQuery {
  /**
   * True if the server sorts the list by the names that it returns. Only such a list takes `after` and
   * `limit`.
   */
  readonly sorted?: boolean;
  readonly support?: PagingSupport;
}

/**
 * Returns a complete list, or the part that `after` and `limit` select.
 *
 * Under a `pagination_limit`, OpenBao silently shortens a list, but denies a request for all names. So this
 * function requests all names, and reads page by page if that is rejected. It throws that rejection if it
 * cannot prove that the pages are complete. A page whose keys a policy's filter hides looks like the end.
 */
export async function paginate(
  requestPage: RequestPage,
  options: PaginateOptions = {},
): Promise<ListResponse> {
  const { after, limit, sorted = false, support = {} } = options;
  const read: RequestPage = async query => {
    const page = await requestPage(support.isIgnored ? {} : query);
    if (ignoresPaging(page)) support.isIgnored = true;
    const from = sorted ? query.after : undefined;
    return from === undefined
      ? page
      : withKeys(
          page,
          keysOf(page).filter(key => isAfter(key, from)),
        );
  };
  const start = after === undefined ? {} : { after };

  let rejection: VaultError | undefined;
  try {
    if (!support.isLimited) return withoutOurWarning(await read({ ...start, limit: limit ?? -1 }));
  } catch (error) {
    if (!mayRejectPaging(error)) throw error;
    rejection = error;
  }
  const first = await read(start);
  if (rejection !== undefined && isUnmocked(rejection)) return first;
  if (sorted && rejection?.code === 'PERMISSION_DENIED') support.isLimited = true;
  const readIfAllowed: ReadIfAllowed = query =>
    read(query).catch((error: unknown): undefined => {
      if (!mayRejectPaging(error) && !isEmptyList(error)) throw error;
    });
  const completeList = first?.wrap_info
    ? undefined
    : await completeFrom(readIfAllowed, first, { ...start, limit, sorted, support });
  if (completeList !== undefined) return withoutOurWarning(completeList);
  support.isLimited = false;
  if (rejection === undefined) return await paginate(requestPage, options);
  const advice = 'a pagination_limit may hide names. Raise it, or pass "limit" to get a part of the list';
  throw amendError(rejection, { message: `${rejection.message}; ${advice}` });
}

/** Returns the list that begins with `first`, or `undefined` if it may be incomplete. */
async function completeFrom(
  read: ReadIfAllowed,
  first: ListResponse,
  options: PaginateOptions,
): Promise<ListResponse | undefined> {
  const { after, sorted, support } = options;
  const { length } = keysOf(first);
  if (length === 0 || support?.isIgnored) return first;
  const joined = sorted ? await joinPages(read, first, options) : undefined;
  if (joined !== undefined) return joined;
  const probe = (limit: number) => read({ ...(after !== undefined && { after }), limit });
  const longer = await probe(length + 1);
  if (longer !== undefined)
    return keysOf(longer).length <= length ? longer : await joinPages(read, longer, options);
  // If even a `limit` equal to the number of names received is rejected, the parameter itself is blocked, and
  // a page limit cannot be detected.
  return (await probe(length)) === undefined ? first : await joinPages(read, first, options);
}

/**
 * Reads the pages after `first`. Unless the list is known to be sorted, each page must begin with the last
 * name of the previous page, which proves that no name was skipped. That is necessary because some lists
 * compare `after` with other names than they return, such as the accessors of secret IDs.
 */
async function joinPages(
  read: ReadIfAllowed,
  first: ListResponse,
  { sorted, limit = Number.POSITIVE_INFINITY }: PaginateOptions,
): Promise<ListResponse | undefined> {
  const keys = [...keysOf(first)];
  const key_info = first.data?.key_info && { ...first.data.key_info };
  const seen = new Set(keys);
  while (keys.length < limit) {
    const after = sorted ? keys.at(-1) : asStored(keys.at(-2));
    const page = after === undefined ? undefined : await read({ after });
    if (page === undefined || (!sorted && keysOf(page)[0] !== keys.at(-1))) return undefined;
    const more = keysOf(page).slice(sorted ? 0 : 1);
    if (more.some(key => seen.has(key))) return undefined;
    if (more.length === 0) break;
    for (const key of more) {
      seen.add(key);
      keys.push(key);
    }
    if (key_info) Object.assign(key_info, page.data?.key_info);
  }
  return { ...first, data: { ...first.data, keys, ...(key_info && { key_info }) } };
}

/** Returns whether a policy, a gateway or a mock may have rejected a request for its `after` or `limit`. */
function mayRejectPaging(error: unknown): error is VaultError {
  if (!isVaultError(error) || isGatewayFailure(error)) return false;
  if (error.code === 'PERMISSION_DENIED' || isUnmocked(error)) return true;
  if (error.code === 'PROTOCOL' || error.code === 'REDIRECT_REFUSED') return true;
  if (error.code !== 'INVALID_REQUEST' && !isBlocked(error)) return false;
  const { errors = [], warnings = [], hasServerEncoding } = error as Partial<ResponseError>;
  // A server gives a reason for a 400.
  if (error.code === 'INVALID_REQUEST' && errors.length === 0) return true;
  // A server's own rejection is final, and a second request would take another use of the token.
  return hasServerEncoding === false && warnings.length === 0;
}

/** Servers report an empty list as a 404 without a message. Every other 404 gives a reason. */
export function isEmptyList(error: unknown): boolean {
  if (!isVaultError(error, 'NOT_FOUND')) return false;
  const { errors, warnings } = error as { errors?: readonly string[]; warnings?: readonly string[] };
  return errors?.length === 0 && !warnings?.length;
}

/** Returns whether the server warns that it does not paginate this list. */
export function ignoresPaging(page: ListResponse | undefined): boolean {
  return page?.warnings?.some(text => /ignored.*\[.*\b(?:after|limit)\b/.test(text)) ?? false;
}

/**
 * Removes the warning about the `limit` that the client added. With a warning, an empty list comes with
 * status 200 and without `keys`, so those are filled in.
 */
function withoutOurWarning(page: ListResponse): ListResponse {
  const ours = 'Endpoint ignored these unrecognized parameters: [limit]';
  if (!page?.warnings?.includes(ours)) return page;
  const warnings = page.warnings.filter(text => text !== ours);
  return {
    ...(page.wrap_info ? page : withKeys(page, keysOf(page))),
    warnings: warnings.length > 0 ? warnings : null,
  };
}

function keysOf(page: ListResponse | undefined): readonly string[] {
  return page?.data?.keys ?? [];
}

function withKeys(page: ListResponse, keys: readonly string[]): ListResponse {
  return { ...page, data: { ...page.data, keys } };
}

/** PKI returns serial numbers with colons, and stores them with hyphens. */
function asStored(key: string | undefined): string | undefined {
  return key !== undefined && /^[0-9a-f]{2}(?::[0-9a-f]{2}){15,}$/.test(key) ? key.replaceAll(':', '-') : key;
}

/** Compares by code points, which is how servers sort. */
function isAfter(key: string, other: string): boolean {
  const [one, two] = [[...key], [...other]];
  const at = one.findIndex((char, index) => char !== two[index]);
  return at >= 0 && (one[at]?.codePointAt(0) ?? 0) > (two[at]?.codePointAt(0) ?? -1);
}

/** Returns whether this is a route of `vault.request` that OpenBao may paginate. */
export function isPaginated(route: string): boolean {
  return /^LIST \/(?:\{\+kv2\}|auth\/\{\+approle\})\//.test(route);
}
