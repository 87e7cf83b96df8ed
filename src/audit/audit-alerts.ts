import { InvalidInputError } from '../core/errors.ts';
import { actsOf, mayBeNews } from './acts.ts';
import { type AlertType, type AuditAlert, type AuditAlertStatus, alertOf, kinds } from './alert.ts';
import { burstFinder, type DenialLimit } from './denial-bursts.ts';
import { type AuditLogEntry, checkEntries, checkEntry, type Entries } from './entry.ts';
import { ForwardedRequests } from './forwarded-requests.ts';
import { type EntryTest, pathFilter } from './path-filter.ts';
import { oncePerRequest } from './recent.ts';
import { isAllowed, isDenied, isFailedLogin, timeMsOf } from './request-facts.ts';

export interface AuditAlertOptions {
  /** Reading, listing, writing, deleting or destroying these is an alert. Patterns as in a policy, with the namespace in front. */
  readonly sensitivePaths?: readonly string[] | undefined;
  /** How many denied requests and failed logins from one address are a burst. */
  readonly denials?: DenialLimit | undefined;
  /** Copied into every alert. */
  readonly clusterId?: string | undefined;
}

interface Alerts extends AsyncGenerator<AuditAlert, void, undefined> {
  /** Returns what was seen so far, for `formatPrometheus`. */
  status(): AuditAlertStatus;
}

/**
 * Yields one alert for each request that uses or makes a root token, changes policies, auth methods, audit devices or
 * keys, takes or restores a snapshot, or accesses a sensitive path; and one for each burst of denials. It ends when
 * `entries` ends, so pass your `signal` to their reader. Sends nothing.
 *
 * An alert says that the server let the request in, not that it succeeded. It holds no token and no value, also from a
 * device with `log_raw`.
 *
 * @example
 * ```ts
 * const log = followAuditLog('audit.log', { positionFile: 'position.json' });
 * const alerts = auditAlerts(log, { sensitivePaths: ['secret/data/pay/*'] });
 * for await (const alert of alerts) console.log(alert.message);
 * ```
 */
export function auditAlerts(entries: Entries, options: AuditAlertOptions = {}): Alerts {
  checkEntries(entries);
  if ('signal' in options && options.signal !== undefined)
    throw new InvalidInputError('signal', 'has no effect here; pass it to readAuditLog or followAuditLog');
  const { sensitivePaths = [], denials, clusterId = null } = options;
  const isSensitive = anyOf(sensitivePaths);
  const beginsBurst = burstFinder(denials);
  const isNew = oncePerRequest();
  const forwarded = new ForwardedRequests(entries, 'first');
  const counts = new Map(Object.keys(kinds).map(type => [type as AlertType, 0]));
  let seen = 0;
  let last: AuditLogEntry | undefined;

  async function* alerts(): AsyncGenerator<AuditAlert, void, undefined> {
    try {
      for await (const entry of entries) {
        checkEntry(entry);
        seen += 1;
        last = entry;
        const lines = forwarded.overdueAt(entry);
        if (isNotable(entry)) lines.push(...forwarded.push(entry));
        if (lines.length > 0) yield* alertsOf(lines);
        if ((isDenied(entry) || isFailedLogin(entry)) && isNew(entry) && beginsBurst(entry))
          yield* counted(entry, ['denial-burst']);
      }
    } catch (error) {
      // What was read before the failure is still evidence.
      yield* alertsOf(forwarded.end());
      throw error;
    }
    yield* alertsOf(forwarded.end());
  }

  function isNotable(entry: AuditLogEntry): boolean {
    // The request line may have been reported before the restart.
    if (entry.type === 'response' && 'resumed' in entries && entries.resumed === true && !mayBeNews(entry))
      return false;
    // A backend can deny a request that a policy has allowed. Its response then releases a request line that waits.
    const wasLetIn = entry.auth?.policy_results?.allowed === true || isAllowed(entry);
    return wasLetIn && actsOf(entry, isSensitive).length > 0;
  }

  /** Judges a request by its first line. A seal has no second one, nor has the removal of the device itself. */
  function* alertsOf(lines: readonly AuditLogEntry[]): Generator<AuditAlert> {
    for (const line of lines)
      if (isAllowed(line) && !isFailedLogin(line) && isNew(line))
        yield* counted(line, actsOf(line, isSensitive));
  }

  function* counted(entry: AuditLogEntry, types: readonly AlertType[]): Generator<AuditAlert> {
    const alert = alertOf(entry, types, clusterId);
    if (alert === undefined) return;
    for (const type of alert.types) counts.set(type, (counts.get(type) ?? 0) + 1);
    yield alert;
  }

  const status = (): AuditAlertStatus => ({
    entries: seen,
    lastEntryAt: last && new Date(timeMsOf(last)).toISOString(),
    alerts: [...counts].map(([type, count]) => ({ type, severity: kinds[type].severity, count })),
  });
  return Object.assign(alerts(), { status });
}

function anyOf(sensitivePaths: readonly string[]): EntryTest {
  if (!Array.isArray(sensitivePaths))
    throw new InvalidInputError('sensitivePaths', 'must be an array of paths');
  const filters = sensitivePaths.map((path, index) => pathFilter(`sensitivePaths[${index}]`, path));
  return entry => filters.some(covers => covers(entry));
}
