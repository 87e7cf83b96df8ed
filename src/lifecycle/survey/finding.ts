import type { BackupList } from '../backups/list-backups.ts';

/** How bad a finding is, from `critical` down to `info`. */
export type FindingSeverity = 'critical' | 'high' | 'medium' | 'low' | 'info';

/** The result of one check. */
export interface Finding {
  /** Such as `AUD-1`. An id keeps its meaning; later versions add new ones. */
  readonly id: string;
  /** What the check expects. */
  readonly title: string;
  readonly severity: FindingSeverity;
  /** `unknown`: nothing wrong was seen, but not everything was seen. `manual`: no API tells. */
  readonly result: 'pass' | 'fail' | 'unknown' | 'manual';
  /** What is wrong, then what could not be seen. One line each, without control characters. */
  readonly evidence: readonly string[];
  /**
   * For `fail`: lines for a POSIX shell. What a person must do is a `#` comment, and so is a command that could lock an
   * administrator out. Read them before you run them.
   */
  readonly fix: string | undefined;
  /** The place in the manual that explains it. */
  readonly docs: string;
  /** Set while an entry of `ignore` covers it. `result` stays as it is. */
  readonly ignored: { readonly reason: string; readonly until: string } | undefined;
}

/** A finding that you accept for a time. */
export interface IgnoredFinding {
  readonly id: string;
  readonly reason: string;
  /** A `Date`, or the last day in UTC, such as `2027-03-31`. */
  readonly until: Date | string;
}

/** The thresholds of the checks. */
export interface AuditLimits {
  /** TLS-3: a certificate must be valid for this long. Default 30. */
  readonly certificateDays: number;
  /** TIM-1. Default 5. */
  readonly clockSkewSeconds: number;
  /** KEY-4. Default 365. */
  readonly keyAgeDays: number;
  /** TOK-3. Default 90. */
  readonly tokenAgeDays: number;
  /** APR-4 and AUT-3: how long the token of a login may last, with all renewals. Default 24. */
  readonly loginHours?: number;
  /** LEA-1. Default 256000, where the servers begin to warn. */
  readonly leases: number;
  /** HST-1. Default 15. */
  readonly diskFreePercent: number;
  /** BKP-1. Default 48. */
  readonly backupAgeHours: number;
  /** BKP-2. Default 90. */
  readonly drillAgeDays: number;
}

/** Options of `auditCluster`: what a survey cannot know. */
export interface AuditOptions {
  readonly ignore?: readonly IgnoredFinding[] | undefined;
  /** The `node_id` of every raft member that there should be. */
  readonly expectedMembers?: readonly string[] | undefined;
  /** The policies that are meant to have an administrator's power. In a namespace: `shop/admin`. */
  readonly adminPolicies?: readonly string[] | undefined;
  /** The result of `listBackups`. */
  readonly backups?: Pick<BackupList, 'backups'> | undefined;
  /** When a restore drill last succeeded. */
  readonly lastDrillAt?: Date | string | undefined;
  readonly limits?: Partial<AuditLimits> | undefined;
}
