import { type Caller, callerOf, shownPathOf } from './caller.ts';
import { type AuditLogEntry, checkEntries, checkEntry, type Entries } from './entry.ts';
import { pathFilter } from './path-filter.ts';
import { RecentMap } from './recent.ts';
import { fullPath, hasFailed, isAllowed, isDenied, isForwarded, isRead, timeMsOf } from './request-facts.ts';

/** The reads of one path by one token from one address. Plain JSON, safe to print. */
export interface PathReader {
  /** With the namespace in front. */
  readonly path: string;
  readonly caller: Caller;
  /** Requests that the server allowed, also if they found nothing. */
  readonly reads: number;
  /** Requests that it rejected: by a policy, for an invalid token, or by a rate limit if the server logs those. */
  readonly denied: number;
  /** In ISO 8601. */
  readonly firstAt: string;
  readonly lastAt: string;
}

/**
 * Returns who read or listed a path, or tried to: a row for each path, token and address, the earliest first. The rows
 * hold no token and no value. Sends nothing.
 *
 * @param path - A pattern as in a policy, with the namespace in front. Without the `data/` of KV version 2, it also
 * covers lists and metadata.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * console.log(await whoRead(readAuditLog(createReadStream('audit.log')), 'secret/data/pay/*'));
 * ```
 */
export async function whoRead(entries: Entries, path: string): Promise<readonly PathReader[]> {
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
    // The first line of a request decides, unless the other says that the active node has logged it too.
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

/** `undefined` if only the other line of the request can tell. */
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
    path: shownPathOf(entry),
    caller: callerOf(entry),
    reads: 0,
    denied: 0,
    firstAt: at,
    lastAt: at,
  };
  return {
    ...row,
    // The log does not say whose a dead token was, and files may be read in any order.
    ...(row.reads === 0 && outcome === 'reads' && { caller: callerOf(entry) }),
    [outcome]: row[outcome] + 1,
    ...(at < row.firstAt && { firstAt: at }),
    ...(at > row.lastAt && { lastAt: at }),
  };
}
