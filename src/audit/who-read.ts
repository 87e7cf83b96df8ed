import { rejectExtra } from '../core/options/read-options.ts';
import { type Caller, callerOf, redactedPathOf } from './caller.ts';
import { type AuditLogEntry, checkEntries, checkEntry, type Entries } from './entry.ts';
import {
  fullPath,
  hasFailed,
  isAllowed,
  isDenied,
  isForwarded,
  isRead,
  timeMsOf,
} from './entry-predicates.ts';
import { pathFilter } from './path-filter.ts';
import { RecentMap } from './recent-map.ts';

/** A summary of the reads of one path by one token from one address. It is plain JSON and safe to print. */
export interface PathReader {
  /** The request path, prefixed with its namespace. */
  readonly path: string;
  readonly caller: Caller;
  /** The number of requests that the server allowed, including those that found nothing. */
  readonly reads: number;
  /**
   * The number of requests that were rejected by a policy, for an invalid token, or by a rate limit if the
   * server logs those.
   */
  readonly denied: number;
  /** The time of the first request, in ISO 8601. */
  readonly firstAt: string;
  readonly lastAt: string;
}

/**
 * Returns who read or listed a path, or attempted to. There is one row for each combination of path, token
 * and address, the earliest first. The rows contain no tokens and no secret values. `reads` includes allowed
 * requests that found nothing. It sends no requests.
 *
 * @param path - A pattern as in a policy, prefixed with the namespace. If you omit the `data/` of KV v2, it
 *   also matches lists and metadata.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * console.log(await whoRead(readAuditLog(createReadStream('audit.log')), 'secret/data/pay/*'));
 * ```
 */
export async function whoRead(entries: Entries, path: string): Promise<readonly PathReader[]> {
  rejectExtra('whoRead', arguments[2]);
  checkEntries(entries);
  const covers = pathFilter('path', path);
  const rows = new Map<string, PathReader>();
  const seen = new RecentMap<Outcome>();
  for await (const entry of entries) {
    checkEntry(entry);
    if (!isRead(entry) || !covers(entry)) continue;
    const { id } = entry.request;
    const [outcome, before] = [outcomeOf(entry), id ? seen.get(id) : undefined];
    if (outcome === undefined || (!id && entry.type === 'response')) continue;
    // The first entry of a request decides its outcome, unless the response shows that it was forwarded. The
    // active node has then logged it too, and only that copy must count.
    if (before !== undefined && (before === 'forwarded' || outcome !== 'forwarded')) continue;
    if (id) seen.set(id, outcome);
    const key = JSON.stringify([fullPath(entry), entry.request.client_token, entry.request.remote_address]);
    const row = rows.get(key);
    if (outcome !== 'forwarded') rows.set(key, withRequest(row, entry, outcome));
    else if (row !== undefined && before === 'reads') rows.set(key, { ...row, reads: row.reads - 1 });
  }
  return [...rows.values()]
    .filter(({ reads, denied }) => reads + denied > 0)
    .sort((one, other) => Date.parse(one.firstAt) - Date.parse(other.firstAt));
}

type Outcome = 'reads' | 'denied' | 'forwarded';

/** Returns `undefined` if only the other entry of the request shows the outcome. */
function outcomeOf(entry: AuditLogEntry): Outcome | undefined {
  if (isForwarded(entry)) return 'forwarded';
  if (isAllowed(entry)) return 'reads';
  return isDenied(entry) || hasFailed(entry) ? 'denied' : undefined;
}

function withRequest(
  before: PathReader | undefined,
  entry: AuditLogEntry,
  outcome: 'reads' | 'denied',
): PathReader {
  const at = new Date(timeMsOf(entry)).toISOString();
  const row = before ?? {
    path: redactedPathOf(entry),
    caller: callerOf(entry),
    reads: 0,
    denied: 0,
    firstAt: at,
    lastAt: at,
  };
  return {
    ...row,
    // The caller is taken from the first allowed read, because the log does not say who owned an expired or
    // revoked token, and files may be read in any order.
    ...(row.reads === 0 && outcome === 'reads' && { caller: callerOf(entry) }),
    [outcome]: row[outcome] + 1,
    ...(at < row.firstAt && { firstAt: at }),
    ...(at > row.lastAt && { lastAt: at }),
  };
}
