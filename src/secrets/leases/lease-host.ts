import type { Envelope } from '../../core/envelope.ts';
import type { VaultErrorCode } from '../../core/errors.ts';
import type { PendingApproval } from '../../http/approval-pending.ts';
import type { RenewalConfig } from '../../renewal/config.ts';
import type { CallOptions } from '../../routes.ts';
import type { LeaseClient, LeaseEvent, LeaseIssue } from './lease.ts';
import type { LiveLease } from './live-lease.ts';

/** What a lease needs of the `LeaseSet` that it is in. */
export interface LeaseHost {
  readonly vault: LeaseClient;
  readonly config: RenewalConfig;
  /** How many tokens the session has had so far. */
  readonly tokens: number;
  /** Issues credentials, and keeps the token alive that they were made with. */
  ask<Data>(issue: LeaseIssue<Data>, call: CallOptions): Promise<Issued<Data>>;
  /** Sends the lease an event `tick` at this time. */
  plan(lease: LiveLease<unknown>, wakeMs: number): void;
  remove(lease: LiveLease<unknown>): void;
  /** Runs `work` as soon as fewer requests are running than allowed. */
  run(work: () => Promise<void>): void;
  emit(type: LeaseEvent['type'], name: string, expiresMs: number, failure?: LeaseFailure): void;
}

/** What an event says about a failure. */
export interface LeaseFailure {
  readonly code: VaultErrorCode;
  readonly approval?: PendingApproval | undefined;
}

export interface Issued<Data> {
  readonly answer: Envelope<Data>;
  /** Stops keeping the token alive that the lease was made with. */
  readonly release: () => void;
}
