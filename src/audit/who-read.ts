import { type Caller, callerOf, shownPathOf } from './caller.ts';
import { checkEntries, checkEntry, type Entries } from './entry.ts';
import { pathFilter } from './path-filter.ts';
import { oncePerRequest } from './recent.ts';
import { fullPath, isDenied, isRead, timeMsOf } from './request-facts.ts';

/** The reads of one path by one token from one address. Plain JSON, safe to print. */
export interface PathReader {
  /** With the namespace in front. */
  readonly path: string;
  readonly caller: Caller;
  /** Requests that the server allowed, also if they found nothing. */
  readonly reads: number;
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
  const isNew = oncePerRequest();
  const rows = new Map<string, PathReader>();
  for await (const entry of entries) {
    checkEntry(entry);
    if (!isRead(entry) || !covers(entry) || !isNew(entry)) continue;
    const key = JSON.stringify([fullPath(entry), entry.request.client_token, entry.request.remote_address]);
    const at = new Date(timeMsOf(entry)).toISOString();
    const row = rows.get(key) ?? {
      path: shownPathOf(entry),
      caller: callerOf(entry),
      reads: 0,
      denied: 0,
      firstAt: at,
      lastAt: at,
    };
    rows.set(key, {
      ...row,
      // The log does not say whose a dead token was, and files may be read in any order.
      ...(row.reads === 0 && !isDenied(entry) && { caller: callerOf(entry) }),
      ...(isDenied(entry) ? { denied: row.denied + 1 } : { reads: row.reads + 1 }),
      ...(at < row.firstAt && { firstAt: at }),
      ...(at > row.lastAt && { lastAt: at }),
    });
  }
  return [...rows.values()].sort((one, other) => Date.parse(one.firstAt) - Date.parse(other.firstAt));
}
