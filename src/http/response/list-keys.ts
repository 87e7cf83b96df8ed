import { checkInteger } from '../../core/check-number.ts';
import type { Envelope, KeyList } from '../../core/envelope.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import type { CallOptions } from '../request/route.ts';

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

/** The query of a list route with pages. */
export interface PageQuery {
  readonly after?: string | undefined;
  /** No limit if less than 1. */
  readonly limit?: number | undefined;
}

/**
 * Returns the names from a list without pages, and `[]` if there are none: Vault answers with an empty 404 then. Any
 * other 404 is an error.
 */
export async function listKeys(answer: Promise<Envelope<KeyList>>): Promise<readonly string[]> {
  return (await readList(answer)).keys;
}

type Ask = (query: PageQuery) => Promise<Envelope<KeyList>>;

/**
 * Returns the names from a list with pages: all of them, or the part asked for.
 *
 * A policy of OpenBao can have a `pagination_limit`. The server then silently shortens lists, but refuses a request
 * for more names than the limit. So this asks for more, and reads page by page if that is refused.
 *
 * @param client - Remembers for this client whether its server has pages.
 * @param kind - What is listed. One server has pages for some lists and not for others.
 */
export async function listPages(
  client: object,
  ask: Ask,
  { after, limit }: ListOptions = {},
  kind = '',
): Promise<readonly string[]> {
  if (limit !== undefined) checkInteger('limit', limit, { min: 1 });
  const known = knownOf(client, kind);
  const atOnce = await listAtOnce(known, ask, { after, limit });
  if (atOnce !== undefined) return atOnce.slice(0, limit);
  const found: string[] = [];
  while (limit === undefined || found.length < limit) {
    const keys = await readPage(known, ask, { after: found.at(-1) ?? after });
    known.limited = true;
    if (keys.length === 0) break;
    found.push(...keys);
  }
  return found.slice(0, limit);
}

/**
 * Returns the names from a list that cannot be read page by page, because its order is unknown. Throws
 * `PERMISSION_DENIED` if a `pagination_limit` may hide some of them.
 */
export async function listWhole(client: object, ask: Ask): Promise<readonly string[]> {
  const atOnce = await listAtOnce(knownOf(client, 'unordered'), ask, {});
  if (atOnce !== undefined) return atOnce;
  const { keys } = await readList(ask({}));
  return (await readList(ask({ limit: keys.length + 1 }))).keys;
}

/** What earlier answers showed: the server has no pages for this kind of list, or a policy limits them. */
interface Known {
  pageless?: boolean;
  limited?: boolean;
}

const byClient = new WeakMap<object, Map<string, Known>>();

function knownOf(client: object, kind: string): Known {
  const kinds = byClient.get(client) ?? new Map<string, Known>();
  const known = kinds.get(kind) ?? {};
  byClient.set(client, kinds.set(kind, known));
  return known;
}

/** Returns `undefined` if the request is denied, by a page limit or altogether. */
async function listAtOnce(
  known: Known,
  ask: Ask,
  { after, limit = -1 }: PageQuery,
): Promise<readonly string[] | undefined> {
  if (known.limited) return undefined;
  try {
    return await readPage(known, ask, { after, limit });
  } catch (error) {
    if (isVaultError(error, 'PERMISSION_DENIED')) return undefined;
    throw error;
  }
}

/** Reads one page. Servers without pages send the whole list. */
async function readPage(known: Known, ask: Ask, query: PageQuery): Promise<readonly string[]> {
  const { keys, whole } = await readList(ask(known.pageless ? {} : query));
  if (whole) known.pageless = true;
  const { after } = query;
  return after === undefined ? keys : keys.filter(key => isAfter(key, after));
}

/** `whole` is true if the server ignored the request for a part of the list. */
async function readList(
  answer: Promise<Envelope<KeyList>>,
): Promise<{ readonly keys: readonly string[]; readonly whole: boolean }> {
  try {
    const { data, warnings } = ((await answer) ?? {}) as Partial<Envelope<Partial<KeyList>>>;
    const whole = warnings?.some(text => /ignored.*\[.*\b(after|limit)\b/.test(text)) ?? false;
    if (Array.isArray(data?.keys)) return { keys: data.keys, whole };
    // With a warning, an empty list comes with status 200.
    if (whole && data?.keys === undefined) return { keys: [], whole };
  } catch (error) {
    if (isEmptyList(error)) return { keys: [], whole: false };
    throw error;
  }
  throw new VaultError(
    'PROTOCOL',
    'the answer has no "data.keys"; is there another service at this address?',
  );
}

/** Servers answer a list of nothing with a 404 that has no message. Every other 404 has a reason. */
export function isEmptyList(error: unknown): boolean {
  if (!isVaultError(error, 'NOT_FOUND')) return false;
  const { errors, warnings } = error as { errors?: readonly string[]; warnings?: readonly string[] };
  return errors?.length === 0 && !warnings?.length;
}

/** Compares by code points, as servers sort. */
function isAfter(key: string, other: string): boolean {
  const [one, two] = [[...key], [...other]];
  const at = one.findIndex((char, index) => char !== two[index]);
  return at >= 0 && (one[at]?.codePointAt(0) ?? 0) > (two[at]?.codePointAt(0) ?? -1);
}
