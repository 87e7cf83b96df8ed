import type { Random } from '../../core/clock.ts';
import type { VaultError } from '../../core/errors.ts';
import type { Repeat } from '../request/route.ts';
import { type Attempt, mayHaveLostResponse } from './attempt.ts';
import { type RetryOptions, retryDelayMs } from './backoff.ts';

/** The inputs that determine how one request is retried. */
export interface RetryPolicy {
  readonly retry: RetryOptions;
  readonly repeat: Repeat;
  /** True if the request has a lookup that finds out whether an attempt was applied. */
  readonly canVerify: boolean;
  /** True if the server rejects the request if an earlier attempt was applied. */
  readonly hasCas: boolean;
  /** The number of addresses. */
  readonly nodes: number;
  /** True if the only address has just served requests, and may be that of a load balancer. */
  readonly mayBeBalancer: boolean;
  /** If false, the request is retried three times at most, whatever `retry.forMs` says. */
  readonly outlastsOutages: boolean;
  /** If false, the request only fails over. */
  readonly backsOff: boolean;
  readonly random: Random;
}

/**
 * With `verify`, the lookup runs before the retry or the error, and ends the request if it finds the write.
 */
export type Step =
  /** Asks for a new token, and sends the request with it. This does not count as a retry. */
  | { readonly do: 'reauthenticate' }
  /** Sends the request without a header that the client had added. This does not count as a retry. */
  | { readonly do: 'resend' }
  /** Follows a redirect. This does not count as a retry. */
  | { readonly do: 'follow'; readonly verify: boolean }
  | { readonly do: 'fail-over' | 'back-off'; readonly delayMs: number; readonly verify: boolean }
  | { readonly do: 'throw'; readonly error: VaultError; readonly verify: boolean };

/** An earlier attempt, with the step that followed it and the monotonic time of that decision. */
export interface PastAttempt extends Attempt {
  readonly step: Step['do'];
  readonly atMs: number;
}

/** The maximum number of attempts for a request that may have been applied, or whose node may not exist. */
const maxCountedAttempts = 4;

/**
 * A load balancer keeps choosing a sealed node until its health check notices, but is unlikely to do so this
 * often in a row.
 */
const maxSealedAttempts = 12;

/** Decides what follows a failed attempt. The table of retries in the manual describes this function. */
export function nextStep(
  history: readonly PastAttempt[],
  attempt: Attempt,
  policy: RetryPolicy,
  nowMs: number,
): Step {
  const { cause, error } = attempt;
  if (cause === 'denied' && history.every(past => past.step !== 'reauthenticate'))
    return { do: 'reauthenticate' };
  const isOfAddedHeader = cause === 'forwarding-disabled' || cause === 'not-active';
  if (isOfAddedHeader && history.every(past => past.cause !== cause)) return { do: 'resend' };
  if (cause === 'redirected')
    return { do: 'follow', verify: policy.canVerify && attempt.applied !== 'no' && !policy.hasCas };
  if (cause === 'abandoned') return { do: 'fail-over', delayMs: 0, verify: false };

  const retries = retriesIn(history);
  const failovers = retries.slice(retries.findLastIndex(({ step }) => step === 'back-off') + 1);
  const sealed = [...failovers, attempt].find(one => one.cause === 'sealed');
  const all = [...retries, attempt];
  const verify = policy.canVerify && mayHaveLostResponse([...history, attempt]);
  const giveUp = (last: Attempt): Step => ({ do: 'throw', error: last.error, verify: false });

  // A test that mocks a single "sealed" response does not expect the extra attempts that are meant for a load
  // balancer.
  if (cause === 'unmocked' && sealed !== undefined) return giveUp(sealed);
  const isFinal =
    (!error.retryable && cause !== 'sealed') || (cause === 'unmocked' && all.length >= policy.nodes);
  // A retry can be rejected because an earlier attempt was applied, as with check-and-set.
  const isInDoubt = error.code === 'CHECK_AND_SET_FAILED' && history.some(({ applied }) => applied !== 'no');
  if (isFinal)
    return { do: 'throw', error, verify: isInDoubt ? policy.canVerify : verify && retries.length > 0 };
  if (all.length >= policy.retry.attempts) return giveUp(attempt);

  const isVerified = policy.canVerify && all.some(({ applied }) => applied === 'maybe');
  const isSafe = policy.repeat === 'safe' || isVerified;
  const mayRetry = isSafe || (policy.repeat === 'unsent' && attempt.applied !== 'maybe');
  const isNodeDown =
    cause === 'unreachable' || cause === 'sealed' || (cause === 'gateway' && policy.repeat === 'safe');
  if (mayRetry && isNodeDown) {
    const maxAttempts = cause === 'sealed' && policy.mayBeBalancer ? maxSealedAttempts : policy.nodes;
    if (failovers.length + 1 < maxAttempts) return { do: 'fail-over', delayMs: 0, verify };
    // A sealed node stays sealed, however long we wait.
    if (sealed !== undefined && policy.nodes > 1) return giveUp(sealed);
  }
  // A stale attempt can always be retried: a standby checks the index before it processes the request, so not
  // even a one-time response can be lost.
  if (cause === 'sealed' || !policy.backsOff || !(mayRetry || cause === 'stale')) return giveUp(attempt);
  const delayMs = backoffMs(retries, attempt, policy, nowMs);
  return delayMs === undefined ? giveUp(attempt) : { do: 'back-off', delayMs, verify };
}

/**
 * Returns whether an attempt may be ended before its timeout, in favour of another node. A request that is not
 * idempotent keeps waiting once it was sent, because its response may still come.
 */
export function mayAbandonAttempt(
  history: readonly PastAttempt[],
  policy: RetryPolicy,
  isUnsent: boolean,
): boolean {
  const abandoned = history.filter(({ cause }) => cause === 'abandoned').length;
  const hasRetry = retriesIn(history).length + 1 < policy.retry.attempts;
  const mayRetry = policy.repeat === 'safe' || (policy.repeat === 'unsent' && isUnsent);
  return mayRetry && hasRetry && abandoned < policy.nodes;
}

function retriesIn(history: readonly PastAttempt[]): readonly PastAttempt[] {
  return history.filter(({ step }) => step === 'fail-over' || step === 'back-off');
}

/** Returns the delay before the next attempt, or `undefined` if the retries are used up. */
function backoffMs(
  retries: readonly PastAttempt[],
  attempt: Attempt,
  { retry, repeat, outlastsOutages, random }: RetryPolicy,
  nowMs: number,
): number | undefined {
  const { cause, error } = attempt;
  if (retry.forMs === undefined) return retryDelayMs(retries.length + 1, retry, random, error.retryAfterMs);

  const backoffs = retries.filter(({ step }) => step === 'back-off');
  // Attempts that were not applied, or that are idempotent and failed at a gateway, are limited only by time.
  const isUncounted = (one: Attempt): boolean =>
    outlastsOutages && (one.applied !== 'maybe' || (one.cause === 'gateway' && repeat === 'safe'));
  const counted = [...backoffs, attempt].filter(one => !isUncounted(one)).length;
  const leftMs = (backoffs[0]?.atMs ?? nowMs) + retry.forMs - nowMs;
  if (counted >= maxCountedAttempts || leftMs <= 0) return undefined;
  // The backoff is capped during an outage, because longer delays would last beyond the end of an election.
  const isOutage = cause === 'election' || cause === 'unreachable' || cause === 'gateway';
  const exponent = isOutage ? Math.min(backoffs.length + 1, 3) : backoffs.length + 1;
  return Math.min(retryDelayMs(exponent, retry, random, error.retryAfterMs), leftMs);
}
