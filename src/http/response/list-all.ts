import type { Envelope } from '../../core/envelope.ts';
import { isVaultError } from '../../core/errors.ts';
import { isEmptyList, type PageQuery } from './list-keys.ts';

export type ListAnswer = Envelope<{ readonly keys?: readonly string[]; readonly key_info?: object } | null>;
type Ask = (query: PageQuery) => Promise<ListAnswer>;

const limitIgnored = 'Endpoint ignored these unrecognized parameters: [limit]';

/**
 * Returns the whole answer of any list, whether or not it has pages, and whatever their order is.
 *
 * Under a `pagination_limit`, OpenBao silently shortens a list, but denies a request for all names. Then this reads page
 * by page. Throws that `PERMISSION_DENIED` if the pages cannot be shown to be complete.
 */
export async function listAll(ask: Ask): Promise<ListAnswer> {
  try {
    return withoutOurWarning(await ask({ limit: -1 }));
  } catch (error) {
    if (!isVaultError(error, 'PERMISSION_DENIED')) throw error;
    const whole = await underLimit(ask);
    if (whole !== undefined) return withoutOurWarning(whole);
    error.message +=
      '; a pagination_limit may hide names. Raise it, or pass "limit" to get a part of the list';
    throw error;
  }
}

async function underLimit(ask: Ask): Promise<ListAnswer | undefined> {
  const first = await ask({});
  if (first.wrap_info) return undefined;
  const { length } = keysOf(first);
  if (length === 0 || first.warnings?.includes(limitIgnored)) return first;
  const longer = await unlessDenied(ask({ limit: length + 1 }));
  if (longer !== undefined) return keysOf(longer).length <= length ? longer : await joinPages(ask, longer);
  // Denied for as many as were sent: the policy forbids the parameter, and limits nothing.
  return (await unlessDenied(ask({ limit: length }))) ? await joinPages(ask, first) : first;
}

/**
 * Each page must begin with the last name of the page before, which proves that nothing lies between them. Some lists
 * compare `after` with other names than they return, such as the accessors of secret IDs.
 */
async function joinPages(ask: Ask, first: ListAnswer): Promise<ListAnswer | undefined> {
  const keys = [...keysOf(first)];
  const key_info = first.data?.key_info && { ...first.data.key_info };
  const known = new Set(keys);
  while (keys.length > 1) {
    const page = await ask({ after: asStored(keys.at(-2) as string) }).catch((error: unknown) => {
      if (!isEmptyList(error)) throw error;
      return undefined;
    });
    const [overlap, ...more] = keysOf(page);
    if (overlap !== keys.at(-1) || more.some(key => known.has(key))) break;
    if (more.length === 0) return { ...first, data: { ...first.data, keys, ...(key_info && { key_info }) } };
    for (const key of more) {
      known.add(key);
      keys.push(key);
    }
    if (key_info) Object.assign(key_info, page?.data?.key_info);
  }
  return undefined;
}

/** PKI returns serial numbers with colons, and stores them with hyphens. */
function asStored(key: string): string {
  return /^[0-9a-f]{2}(?::[0-9a-f]{2}){15,}$/.test(key) ? key.replaceAll(':', '-') : key;
}

function keysOf(answer: ListAnswer | undefined): readonly string[] {
  return answer?.data?.keys ?? [];
}

async function unlessDenied(answer: Promise<ListAnswer>): Promise<ListAnswer | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (isVaultError(error, 'PERMISSION_DENIED')) return undefined;
    throw error;
  }
}

/** With a warning, an empty list comes with status 200 and without `keys`. */
function withoutOurWarning(answer: ListAnswer): ListAnswer {
  if (!answer?.warnings?.includes(limitIgnored)) return answer;
  const warnings = answer.warnings.filter(text => text !== limitIgnored);
  const data = answer.wrap_info ? answer.data : { keys: [], ...answer.data };
  return { ...answer, data, warnings: warnings.length > 0 ? warnings : null };
}

/** Whether this is a route of `vault.request` that OpenBao may cut into pages. */
export function hasPages(route: string): boolean {
  return /^LIST \/(?:\{\+kv2\}|auth\/\{\+approle\})\//.test(route);
}
