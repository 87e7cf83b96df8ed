import type { VaultError, VaultErrorCode } from '../../core/errors.ts';
import { isGatewayFailure, isUnmocked } from '../errors/intermediary.ts';

/** The error of an attempt, with the fields that some of its subclasses have. */
export type AttemptError = VaultError & {
  readonly status?: number;
  readonly errors?: readonly string[];
  readonly unsent?: boolean;
  readonly retryAfterMs?: number | undefined;
};

/**
 * One failed attempt. It is classified once, and everything else in the pipeline relies on that
 * classification.
 */
export interface Attempt {
  /**
   * Whether a server can have applied the request.
   *
   * `unlikely`: a standby did not find a working leader. It reports the same for a request that it was
   * forwarding when the leader died, and that request may have been committed. Such an attempt is retried
   * like a `no`, and reported like a `maybe`.
   */
  readonly applied: 'no' | 'unlikely' | 'maybe';
  readonly cause: Cause;
  readonly error: AttemptError;
}

type Cause =
  /** No connection could be established. */
  | 'unreachable'
  | 'sealed'
  /** The cluster has no active node. */
  | 'election'
  /** A rate limit, or an engine that is not ready yet. */
  | 'busy'
  /** A standby is behind the index that the request asked for. */
  | 'stale'
  /** A proxy got no response from the node. */
  | 'gateway'
  /** A broken connection, a timeout or a 5xx. */
  | 'interrupted'
  | 'denied'
  /** The server does not allow the header that asks a standby to forward the request. */
  | 'forwarding-disabled'
  /** The mock of a test has no handler for the request. */
  | 'unmocked'
  /** A retry would fail in the same way. */
  | 'final';

/** The evidence for whether a standby may have forwarded the attempt. */
export interface Forwarding {
  /** False if the request told standbys not to forward it. */
  readonly mayBeForwarded: boolean;
  /** True after a 307, which is how a standby redirects. */
  readonly wasRedirected: boolean;
}

/**
 * With these codes it is unknown whether the request was applied, unless the error is `unsent`. Any other
 * code is a rejection.
 */
const inconclusive: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'NETWORK',
  'TIMEOUT',
  'ABORTED',
  'PROTOCOL',
  'SERVER_ERROR',
  'NO_ACTIVE_NODE',
  'SEALED',
]);

/** @param forwarding - Missing if the attempt failed before it was sent. */
export function classifyAttempt(error: AttemptError, forwarding?: Forwarding): Attempt {
  return {
    applied: forwarding === undefined ? 'no' : wasApplied(error, forwarding),
    cause: causeOf(error),
    error,
  };
}

function wasApplied(error: AttemptError, { mayBeForwarded, wasRedirected }: Forwarding): Attempt['applied'] {
  // A node that is sealed in the middle of a request responds with another status than 503.
  const wasSealedBefore = error.code === 'SEALED' && error.status === 503;
  if (inconclusive.has(error.code) && error.unsent !== true && !wasSealedBefore) return 'maybe';
  // A standby sends this message instead of a redirect when it no longer knows a leader.
  const lostLeader = mentions(error, 'no active Vault instance found');
  return mayBeForwarded && (wasRedirected || lostLeader) ? 'unlikely' : 'no';
}

function causeOf(error: AttemptError): Cause {
  const { code } = error;
  if (isUnmocked(error)) return 'unmocked';
  if (isGatewayFailure(error)) return 'gateway';
  if (code === 'SEALED') return 'sealed';
  if (code === 'PERMISSION_DENIED') return 'denied';
  if (code === 'INVALID_REQUEST' && mentions(error, 'header X-Vault-Forward disabled'))
    return 'forwarding-disabled';
  if (!error.retryable) return 'final';
  if (code === 'STALE_INDEX') return 'stale';
  if (code === 'NO_ACTIVE_NODE') return 'election';
  if (error.unsent !== true) return 'interrupted';
  return code === 'NETWORK' || code === 'TIMEOUT' ? 'unreachable' : 'busy';
}

function mentions({ errors = [] }: AttemptError, part: string): boolean {
  return errors.some(text => text.includes(part));
}
