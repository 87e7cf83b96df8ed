import { type Caller, callerOf, printable, shownPathOf } from './caller.ts';
import type { AuditLogEntry } from './entry.ts';
import { isWrite, timeMsOf } from './request-facts.ts';

export type AlertType =
  | 'root-token'
  | 'audit-change'
  | 'rekey'
  | 'restore'
  | 'snapshot'
  | 'policy-change'
  | 'auth-change'
  | 'sensitive-read'
  | 'denial-burst';

/** One request that somebody should know of, in the form of a `WatchEvent`. Plain JSON, safe to print. */
export interface AuditAlert {
  readonly format: 1;
  /** When the server logged the request, in ISO 8601. */
  readonly at: string;
  /** From the options: a log does not name its cluster. */
  readonly clusterId: string | null;
  readonly severity: 'warning' | 'critical';
  readonly phase: 'notice';
  /** The gravest of `types`. */
  readonly type: AlertType;
  /** All that apply. A root token that writes a policy has two. */
  readonly types: readonly AlertType[];
  /** The id of the request, or its time if it has none. Use it to find the entries, and to drop a repeated alert. */
  readonly key: string;
  readonly operation: string;
  /** With the namespace in front. */
  readonly path: string;
  readonly caller: Caller;
  /** One sentence for people. Its wording may change. */
  readonly message: string;
}

/** What `auditAlerts` has seen so far. `formatPrometheus` takes it. */
export interface AuditAlertStatus {
  readonly entries: number;
  /** The time of the last entry, in ISO 8601. */
  readonly lastEntryAt: string | undefined;
  /** An alert counts for each of its `types`. */
  readonly alerts: readonly (Pick<AuditAlert, 'type' | 'severity'> & { readonly count: number })[];
}

export const kinds: Readonly<
  Record<AlertType, { readonly severity: AuditAlert['severity']; readonly words: string }>
> = {
  'root-token': { severity: 'critical', words: 'root token' },
  'audit-change': { severity: 'critical', words: 'change of auditing' },
  rekey: { severity: 'critical', words: 'change of keys' },
  restore: { severity: 'critical', words: 'restore' },
  snapshot: { severity: 'warning', words: 'snapshot' },
  'policy-change': { severity: 'warning', words: 'change of policies' },
  'auth-change': { severity: 'warning', words: 'change of an auth method' },
  'sensitive-read': { severity: 'warning', words: 'sensitive read' },
  'denial-burst': { severity: 'warning', words: 'burst of denials' },
};

/** Takes nothing from `data`, `headers` or `error`, and no token. `undefined` if no type applies. */
export function alertOf(
  entry: AuditLogEntry,
  types: readonly AlertType[],
  clusterId: string | null,
): AuditAlert | undefined {
  const [type] = types;
  if (type === undefined) return undefined;
  const [operation, path, caller] = [printable(entry.request.operation), shownPathOf(entry), callerOf(entry)];
  return {
    format: 1,
    at: new Date(timeMsOf(entry)).toISOString(),
    clusterId,
    severity: kinds[type].severity,
    phase: 'notice',
    type,
    types,
    key: printable(entry.request.id || entry.time),
    operation,
    path,
    caller,
    message: `${types.map(one => wordsOf(one, entry)).join(', ')}: ${operation} ${path} ${describeCaller(caller)}`,
  };
}

function wordsOf(type: AlertType, entry: AuditLogEntry): string {
  return type === 'sensitive-read' && isWrite(entry) ? 'sensitive write' : kinds[type].words;
}

function describeCaller({ display_name = 'an unnamed caller', role, remote_address }: Caller): string {
  return `by ${display_name}${role ? ` (${role})` : ''}${remote_address ? ` from ${remote_address}` : ''}`;
}
