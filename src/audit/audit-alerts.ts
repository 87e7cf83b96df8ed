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
  const judge = new Judge(options);
  const counts = new Map(Object.keys(kinds).map(type => [type as AlertType, 0]));
  let seen = 0;
  let last: AuditLogEntry | undefined;

  async function* alerts(): AsyncGenerator<AuditAlert, void, undefined> {
    for await (const entry of entries) {
      checkEntry(entry);
      seen += 1;
      last = entry;
      for (const alert of counted(judge.push(entry, 'resumed' in entries && entries.resumed === true)))
        yield alert;
    }
    yield* counted(judge.end());
  }

  function* counted(verdicts: readonly Verdict[]): Generator<AuditAlert> {
    for (const [entry, types] of verdicts) {
      const alert = alertOf(entry, types, options.clusterId ?? null);
      if (alert === undefined) continue;
      for (const type of alert.types) counts.set(type, (counts.get(type) ?? 0) + 1);
      yield alert;
    }
  }

  const status = (): AuditAlertStatus => ({
    entries: seen,
    lastEntryAt: last && new Date(timeMsOf(last)).toISOString(),
    alerts: [...counts].map(([type, count]) => ({ type, severity: kinds[type].severity, count })),
  });
  return Object.assign(alerts(), { status });
}

/** Judges a request by its first line. A seal has no second one, nor has the removal of the device itself. */
class Judge {
  readonly #isSensitive: EntryTest;
  readonly #beginsBurst: EntryTest;
  readonly #isNew = oncePerRequest();
  readonly #forwarded = new ForwardedRequests('first');

  constructor({ sensitivePaths = [], denials }: AuditAlertOptions) {
    if (!Array.isArray(sensitivePaths))
      throw new InvalidInputError('sensitivePaths', 'must be an array of paths');
    const filters = sensitivePaths.map((path, index) => pathFilter(`sensitivePaths[${index}]`, path));
    this.#isSensitive = entry => filters.some(covers => covers(entry));
    this.#beginsBurst = burstFinder(denials);
  }

  push(entry: AuditLogEntry, isResumed: boolean): Verdict[] {
    const lines = this.#forwarded.overdueAt(entry);
    // The request line may have been reported before the restart.
    const isOld = (line: AuditLogEntry): boolean => isResumed && line.type === 'response' && !mayBeNews(line);
    const isDenial = isDenied(entry) || isFailedLogin(entry);
    // A backend can deny a request that a policy has allowed. Its response then releases a request line that waits.
    if (entry.auth?.policy_results?.allowed === true || isAllowed(entry))
      if (actsOf(entry, this.#isSensitive).length > 0) lines.push(...this.#forwarded.push(entry));
    const verdicts = this.#judge(lines.filter(line => !isOld(line)));
    if (isDenial && this.#isNew(entry) && this.#beginsBurst(entry)) verdicts.push([entry, ['denial-burst']]);
    return verdicts;
  }

  end(): Verdict[] {
    return this.#judge(this.#forwarded.end());
  }

  #judge(lines: readonly AuditLogEntry[]): Verdict[] {
    return lines
      .filter(line => isAllowed(line) && !isFailedLogin(line) && this.#isNew(line))
      .map(line => [line, actsOf(line, this.#isSensitive)]);
  }
}

type Verdict = readonly [entry: AuditLogEntry, types: readonly AlertType[]];
