import type { Clock, Random } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultErrorCode } from '../../core/errors.ts';
import type { PendingApproval } from '../../http/errors/approval-pending.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import type { SecretData } from '../routes.ts';

/** The client that a `LeaseSet` needs. `VaultClient` satisfies it. */
export interface LeaseClient extends Requester {
  readonly clock: Clock;
  readonly random: Random;
}

/** The session that a `LeaseSet` needs. `Session` satisfies it. Leases die with the token they were made with. */
export interface LeaseHolder {
  readonly vault: LeaseClient;
  readonly signal: AbortSignal;
  /** Keeps the token in use alive until the returned function is called. */
  hold(): () => void;
  /** Calls `listener` for every event of the session. Returns a function that unsubscribes it. */
  onEvent(listener: (event: { readonly type: string; readonly byMs?: number }) => void): () => void;
}

/**
 * Requests new credentials and returns the server's answer, which must have a `lease_id`. Pass `call` on as the options of
 * the request: it also gets the request past the cache of an agent.
 */
export type LeaseIssue<Data> = (call: CallOptions) => Promise<Envelope<Data>>;

/** Credentials with a lease that a {@link LeaseSet} keeps alive. */
export interface Lease<Data = SecretData> {
  /** The newest credentials. Secret. */
  readonly data: Data;
  readonly leaseId: string;
  /** When they expire unless they are renewed; `undefined` for never. */
  readonly expiresAt: Date | undefined;
  /**
   * Whether they work now, as far as this process can know. False once they or their token have ended, and while a
   * listener that fails or takes over a second is left with credentials that have ended.
   */
  readonly usable: boolean;
  /**
   * The last error, if the last renewal, request for new credentials or call of a listener failed.
   * An `ApprovalPendingError` has the
   * token to unwrap after the approval. The lease is then not requested again, since each request would need an approval
   * of its own: call `LeaseSet.issue` instead.
   */
  readonly problem: unknown;
  /**
   * Calls `listener` with new credentials. Calls never overlap, and the old credentials are not revoked until one has
   * succeeded. A call that fails is reported, and repeated with the newest credentials.
   * Returns a function that unsubscribes the listener.
   */
  onChange(listener: (data: Data) => void | Promise<void>): () => void;
  /** Revokes the credentials and stops renewing them. */
  revoke(): Promise<void>;
}

/** The {@link Lease} that `LeaseSet.issue` returns. */
export interface RenewingLease<Data = SecretData> extends Lease<Data> {
  /**
   * Returns credentials that work: at once if there are some, or else when new ones have arrived. Await it for each new
   * connection. It does not wait for listeners.
   *
   * @throws {@link VaultError} `TIMEOUT`; `SESSION_CLOSED` after `revoke()`; the server's error if it refuses new ones.
   */
  ready(options?: {
    readonly signal?: AbortSignal | undefined;
    /** The longest wait. Default 30 000. */
    readonly timeoutMs?: number | undefined;
    /** Asks the server first whether somebody has revoked them. Use it after they were rejected. */
    readonly verify?: boolean | undefined;
  }): Promise<Data>;
  /** Keeps the credentials in `data` from being revoked when they are replaced, until you call the returned function. */
  hold(): () => void;
  /** See {@link Lease.onChange}. `onError` gets each failure of the listener. Default: a warning on the console. */
  onChange(
    listener: (data: Data) => void | Promise<void>,
    options?: { readonly onError?: ((error: unknown) => void) | undefined },
  ): () => void;
}

/** What happens to a lease, for logs and metrics. Has the path of the credentials, never the credentials. */
export interface LeaseEvent {
  readonly type:
    | 'issued'
    | 'renewed'
    | 'renewal-failed'
    | 'issue-failed'
    | 'expired'
    | 'lost'
    | 'revoked'
    | 'revoke-failed';
  readonly at: Date;
  /** The path, or the name that was passed to `issue`. */
  readonly name: string;
  readonly expiresAt: Date | undefined;
  readonly code: VaultErrorCode | undefined;
  /** Set if a control group has to approve the request. `Lease.problem` is then the error itself. */
  readonly approval: PendingApproval | undefined;
  /**
   * Set on `expired`, `lost` and `issue-failed` while the credentials have ended and there are no newer ones. Whoever
   * still uses them, as `pgPool` does, runs on old credentials until the next `issued`.
   */
  readonly stale?: true;
}
