import type { VaultErrorCode } from '../../core/errors.ts';
import type { PendingApproval } from '../../http/errors/approval-pending.ts';
import type { RenewalConfig } from '../../renewal/config.ts';
import type { TokenTie } from '../../renewal/token-follower.ts';
import type { LeaseClient, LeaseEvent, LeaseIssue } from './lease.ts';
import type { LiveLease } from './live-lease.ts';

/** What a lease needs of the `LeaseSet` that it is in. */
export interface LeaseHost {
  readonly vault: LeaseClient;
  readonly config: RenewalConfig;
  readonly revokeAfterMs: number;
  /** The time that leases go by. It includes the time for which the machine slept. */
  nowMs(): number;
  dateOf(atMs: number): Date | undefined;
  /** Does what is overdue after a freeze or a suspend, without waiting for a timer. */
  catchUp(): void;
  /** Returns a tie to the token that `issue` is about to use. */
  tie(issue: LeaseIssue<unknown>): TokenTie;
  /** Calls `wake` of the lease at this time. */
  plan(lease: LiveLease<unknown>, wakeMs: number): void;
  remove(lease: LiveLease<unknown>): void;
  /** Runs `work` as soon as fewer requests are running than allowed. */
  run(work: () => Promise<void>): void;
  emit(type: LeaseEvent['type'], name: string, expiresMs: number, failure?: LeaseFailure): void;
}

/** What an event says about a failure. */
export interface LeaseFailure {
  readonly code?: VaultErrorCode;
  readonly stale?: boolean;
  readonly approval?: PendingApproval | undefined;
}
