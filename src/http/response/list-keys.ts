/** For methods that return the names of a list, and `[]` if there are none. */
import { checkInteger } from '../../core/check-number.ts';
import { VaultError } from '../../core/errors.ts';
import type { CallOptions } from '../request/route.ts';
import {
  ignoresPaging,
  isEmptyList,
  type ListResponse,
  type PagingSupport,
  paginate,
  type RequestPage,
} from './paginate.ts';

/**
 * The part of a list to return. OpenBao sends only that part. Vault sends everything, and the client returns the
 * part.
 */
export interface ListOptions extends CallOptions {
  /** Return only names after this one. It need not exist. */
  readonly after?: string | undefined;
  /** Return at most this many names. Default: all. */
  readonly limit?: number | undefined;
}

/** Returns the names from a list without pages. */
export async function listKeys(response: Promise<ListResponse>): Promise<readonly string[]> {
  return (await withNames(response)).data?.keys ?? [];
}

const supportByClient = new WeakMap<object, Map<string, PagingSupport>>();

/**
 * Returns the names from a list with pages: all of them, or the part asked for.
 *
 * @param client - Remembers for this client whether its server has pages.
 * @param kind - What is listed. One server has pages for some lists and not for others. `unordered` is a list that is
 *   not sorted by the names that it returns.
 */
export async function listPages(
  client: object,
  requestPage: RequestPage,
  { after, limit }: ListOptions = {},
  kind = '',
): Promise<readonly string[]> {
  if (limit !== undefined) checkInteger('limit', limit, { min: 1 });
  const kinds = supportByClient.get(client) ?? new Map<string, PagingSupport>();
  const support = kinds.get(kind) ?? {};
  supportByClient.set(client, kinds.set(kind, support));
  const sorted = kind !== 'unordered';
  const { data } = await paginate(query => withNames(requestPage(query)), { after, limit, sorted, support });
  return (data?.keys ?? []).slice(0, limit);
}

/** Returns a page without names for the empty 404 of a server. Throws if the response is not a list. */
async function withNames(response: Promise<ListResponse>): Promise<ListResponse> {
  try {
    const page = await response;
    const keys = page?.data?.keys;
    // With a warning, an empty list comes with status 200.
    if (Array.isArray(keys) || (keys === undefined && ignoresPaging(page))) return page;
  } catch (error) {
    if (isEmptyList(error)) return { data: null } as ListResponse;
    throw error;
  }
  throw new VaultError(
    'PROTOCOL',
    'the answer has no "data.keys"; is there another service at this address?',
  );
}
