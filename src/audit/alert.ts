import { type Caller, callerOf, printable, redactedPathOf } from './caller.ts';
import type { AuditLogEntry } from './entry.ts';
import { isWrite, timeMsOf } from './entry-predicates.ts';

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

/**
 * An alert about a security-relevant request, in the same form as a `WatchEvent`. It is plain JSON and safe
 * to print.
 */
export interface AuditAlert {
  readonly format: 1;
  /** When the server logged the request, in ISO 8601. */
  readonly at: string;
  /** The `clusterId` option. An audit log does not identify its cluster. */
  readonly clusterId: string | null;
  readonly severity: 'warning' | 'critical';
  readonly phase: 'notice';
  /** The most severe of `types`. */
  readonly type: AlertType;
  /** All alert types that apply. For example, a policy write with a root token has two. */
  readonly types: readonly AlertType[];
  /**
   * The id of the request, or its time if it has no id. Use it to find the log entries and to deduplicate
   * alerts.
   */
  readonly key: string;
  readonly operation: string;
  /** The request path, prefixed with its namespace. */
  readonly path: string;
  readonly caller: Caller;
  /** A human-readable summary. Its wording may change between releases. */
  readonly message: string;
}

/** The counters of `auditAlerts` so far. Pass them to `formatPrometheus` to export them as metrics. */
export interface AuditAlertStatus {
  readonly entries: number;
  /** The time of the last entry, in ISO 8601. */
  readonly lastEntryAt: string | undefined;
  /** The number of alerts of each type. An alert is counted once for each of its `types`. */
  readonly alerts: readonly (Pick<AuditAlert, 'type' | 'severity'> & { readonly count: number })[];
}

export const alertTypeInfo: Readonly<
  Record<AlertType, { readonly severity: AuditAlert['severity']; readonly label: string }>
> = {
  'root-token': { severity: 'critical', label: 'root token' },
  'audit-change': { severity: 'critical', label: 'change of auditing' },
  rekey: { severity: 'critical', label: 'change of keys' },
  restore: { severity: 'critical', label: 'restore' },
  snapshot: { severity: 'warning', label: 'snapshot' },
  'policy-change': { severity: 'warning', label: 'change of policies' },
  'auth-change': { severity: 'warning', label: 'change of an auth method' },
  'sensitive-read': { severity: 'warning', label: 'sensitive read' },
  'denial-burst': { severity: 'warning', label: 'burst of denials' },
};

/**
 * Builds the alert for an entry, or returns `undefined` if `types` is empty. It copies no token and nothing
 * from `data`, `headers` or `error`, because those can contain secrets.
 */
export function alertOf(
  entry: AuditLogEntry,
  types: readonly AlertType[],
  clusterId: string | null,
): AuditAlert | undefined {
  const [type] = types;
  if (type === undefined) return undefined;
  const [operation, path, caller] = [
    printable(entry.request.operation),
    redactedPathOf(entry),
    callerOf(entry),
  ];
  return {
    format: 1,
    at: new Date(timeMsOf(entry)).toISOString(),
    clusterId,
    severity: alertTypeInfo[type].severity,
    phase: 'notice',
    type,
    types,
    key: printable(entry.request.id || entry.time),
    operation,
    path,
    caller,
    message: `${types.map(one => labelOf(one, entry)).join(', ')}: ${operation} ${path} ${describeCaller(caller)}`,
  };
}

function labelOf(type: AlertType, entry: AuditLogEntry): string {
  return type === 'sensitive-read' && isWrite(entry) ? 'sensitive write' : alertTypeInfo[type].label;
}

function describeCaller({ display_name = 'an unnamed caller', role, remote_address }: Caller): string {
  return `by ${display_name}${role ? ` (${role})` : ''}${remote_address ? ` from ${remote_address}` : ''}`;
}
