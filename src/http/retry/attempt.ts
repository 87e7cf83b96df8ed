import type { VaultError, VaultErrorCode } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { isGatewayFailure, isUnmocked } from '../errors/intermediary.ts';
import type { Target } from '../routing/target.ts';

/** The error of an attempt, with the fields that some of its subclasses have. */
export type AttemptError = VaultError & {
  readonly node?: string;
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
   * `unlikely`: a standby failed to forward it. It reports the same for a request that the leader had already
   * committed. Such an attempt is retried like a `no`, or no write could outlast an election behind a load
   * balancer. In every other respect it counts as a `maybe`.
   */
  readonly applied: 'no' | 'unlikely' | 'maybe';
  readonly cause: Cause;
  readonly error: AttemptError;
  /** Where the request goes next, if the cause is `redirected`. */
  readonly redirect?: Target | undefined;
}

type Cause =
  /** No connection could be established. */
  | 'unreachable'
  | 'sealed'
  /** A redirect to a known node. */
  | 'redirected'
  /** The node that the client took for the active one redirects to an unknown address, or its gateway rejects a read. */
  | 'not-active'
  /** The client has turned to another node, because the response was overdue. */
  | 'abandoned'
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

/** How an attempt was routed. */
export interface Routing {
  /** False if the request told standbys not to forward it. */
  readonly mayBeForwarded: boolean;
  /** True after a 307, which is how a standby redirects. */
  readonly isFromStandby: boolean;
  /** The target of a redirect that may be followed. */
  readonly redirect?: Target | undefined;
  /** True if the client itself told the node not to forward, and is turned away or cannot follow the redirect. */
  readonly isMisrouted?: boolean;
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

/** @param routing - Missing if the attempt failed before it was sent. */
export function classifyAttempt(error: AttemptError, routing?: Routing): Attempt {
  if (routing === undefined) return { applied: 'no', cause: causeOf(error), error };
  const applied = wasApplied(error, routing);
  const { redirect, isMisrouted } = routing;
  if (redirect !== undefined) return { applied, cause: 'redirected', error, redirect };
  return { applied, cause: isMisrouted ? 'not-active' : causeOf(error), error };
}

/**
 * Returns whether these attempts show a failure that can swallow the response to a write. A redirect to a leader
 * that responds does not: standbys also send it for requests that they have never forwarded.
 */
export function mayHaveLostResponse(attempts: readonly Attempt[]): boolean {
  const firstInDoubt = attempts.findIndex(({ applied }) => applied !== 'no');
  return (
    firstInDoubt >= 0 &&
    attempts.slice(firstInDoubt).some(({ applied, cause }) => applied === 'maybe' || cause === 'election')
  );
}

function wasApplied(error: AttemptError, { mayBeForwarded, isFromStandby }: Routing): Attempt['applied'] {
  // A node that is sealed in the middle of a request responds with another status than 503.
  const wasSealedBefore = error.code === 'SEALED' && error.status === 503;
  if (inconclusive.has(error.code) && error.unsent !== true && !wasSealedBefore) return 'maybe';
  // A standby sends this message instead of a redirect when it no longer knows a leader.
  const lostLeader = mentions(error, 'no active Vault instance found');
  return mayBeForwarded && (isFromStandby || lostLeader) ? 'unlikely' : 'no';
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
  if (code === 'NO_ACTIVE_NODE' || code === 'REDIRECT_REFUSED') return 'election';
  if (code === 'TIMEOUT' && propertiesOf(error.cause).name === 'TransportAbandoned') return 'abandoned';
  if (error.unsent !== true) return 'interrupted';
  return code === 'NETWORK' || code === 'TIMEOUT' ? 'unreachable' : 'busy';
}

function mentions({ errors = [] }: AttemptError, part: string): boolean {
  return errors.some(text => text.includes(part));
}
