import { InvalidInputError } from '../core/errors.ts';
import type { RenewalConfig } from './config.ts';
import type { Context } from './event.ts';
import {
  type Failure,
  type HeldToken,
  type LoginReason,
  loginsSuspended,
  mayLookUp,
  never,
  noPlan,
  type RenewalState,
  usable,
} from './state.ts';
import { passwordDelayMs } from './wrong-password.ts';

const defaultFraction = 2 / 3;

/**
 * Returns the fraction of its TTL after which a token is renewed: within a tenth of `mean`, so by default 60 to 73
 * percent. Each process has its own `phase`, so that many of them do not renew at the same moment.
 */
export function renewalFraction(phase: number, mean: number = defaultFraction): number {
  return (0.6 + phase * (2 / 15)) * (mean / defaultFraction);
}

/** Validates the option. With jitter, a higher value would reach `loginDeadlineMs`, so nothing would be renewed. */
export function checkRenewalFraction(value: unknown): number | undefined {
  if (value === undefined || (typeof value === 'number' && value >= 0.1 && value <= 0.75)) return value;
  throw new InvalidInputError('renewalFraction', 'must be a number from 0.1 to 0.75');
}

/** Returns a time 5 to 6 s after a response, so that a short TTL or a slow server causes no renewal loop. */
export function earlyLimitMs({ nowMs, config }: Context): number {
  return nowMs + 5000 + config.phase * 1000;
}

/** Returns when to stop retrying a renewal and log in instead: after 85 percent of the token's TTL. */
export function loginDeadlineMs({ sentMs, ttlMs }: HeldToken): number {
  return sentMs + ttlMs * 0.85;
}

export function dueMs({ config }: Context, token: HeldToken, earliestMs = 0): number {
  const after = (mean?: number): number => token.sentMs + token.ttlMs * renewalFraction(config.phase, mean);
  return Math.max(
    after(config.renewalFraction),
    Math.min(after(defaultFraction), token.earlyLimitMs),
    earliestMs,
  );
}

function mayRenew({ renewalNeedsApproval }: RenewalState, token: HeldToken): boolean {
  return token.renewable && mayLookUp(token) && !renewalNeedsApproval;
}

/**
 * Returns when a renewal finds out whether a shortened TTL is the maximum. That is before the token would have to be
 * replaced, and over a second after the last renewal, because servers count in seconds.
 */
function confirmationMs({ ttlState, sentMs, ttlMs }: HeldToken): number {
  return ttlState === 'full' ? never : sentMs + Math.max(ttlMs * 0.4, 1100);
}

/** Returns when to replace a token whose shortened TTL may be the maximum, if renewals fail or hang until then. */
export function confirmationDeadlineMs({ sentMs, ttlMs }: HeldToken): number {
  return sentMs + ttlMs * defaultFraction;
}

/** Plans the next renewal of a token, or the login that replaces it if it cannot be renewed. */
export function planNext(context: Context, token: HeldToken, earliestMs = 0): void {
  const { draft } = context;
  const plan = { atMs: dueMs(context, token, earliestMs), reason: 'expiring' } as const;
  draft.plan = noPlan;
  draft.renewAtMs = never;
  if (token.expiresMs === never) return;
  if (mayRenew(draft, token) && token.retryLeftMs === undefined) {
    const atMs = Math.max(Math.min(plan.atMs, confirmationMs(token)), earliestMs);
    draft.plan = { ...plan, atMs, action: 'renew' };
  } else if (token.replaceable) planLogin(context, plan.atMs, plan.reason);
}

/** Schedules a login for `atMs`, unless one is already running. */
export function planLogin(context: Context, atMs: number, reason: LoginReason): void {
  const { draft } = context;
  if (draft.work?.kind === 'login') return;
  draft.plan = loginsSuspended(draft) ? noPlan : { atMs, action: 'login', reason };
}

/** Schedules an interim renewal of the current token between failing logins, so that it does not expire. */
export function planInterimRenewal(context: Context): void {
  const { draft, nowMs } = context;
  const { token, plan, work, renewAtMs } = draft;
  if (work !== undefined || plan.action === 'renew' || renewAtMs < never) return;
  if (!usable(token, nowMs) || token.expiresMs === never || !mayRenew(draft, token)) return;
  if (token.retryLeftMs === undefined) {
    draft.renewAtMs = dueMs(context, token, nowMs + interimRenewalDelayMs(context));
  } else if (draft.loginsRejected || !token.replaceable) {
    const retryMs = token.expiresMs - token.retryLeftMs;
    draft.renewAtMs = retryMs > nowMs ? retryMs : nowMs + interimRenewalDelayMs(context);
  }
}

const lastProbeMs = 2000;
/** A probe of the directory at this time before the expiry leaves room for a failover, and for replacing leases. */
const timelyProbeMs = 4 * 60_000;
const minProbeGapMs = 10 * 60_000;

/** Returns how long before the expiry, which is `leftMs` away, to retry a rejected renewal. 0 means never. */
export function retryLeftMsAfter(
  { code, declined }: Failure,
  leftMs: number,
  passwordRejections: number,
): number {
  if (passwordRejections > 0) {
    // The server does not count these failures, but the directory may. Only the last one decides about the token.
    if (leftMs - timelyProbeMs >= minProbeGapMs)
      return Math.max(leftMs - passwordDelayMs(passwordRejections), timelyProbeMs);
    return leftMs > 1.5 * lastProbeMs ? lastProbeMs : 0;
  }
  return (code === 'PERMISSION_DENIED' || declined) && leftMs / 2 >= shortestHalfMs ? leftMs / 2 : 0;
}

const shortestDelayMs = 25;

/** Returns an exponential backoff with jitter: a random delay below a limit that doubles up to `maxMs`. */
export function backoffMs(failures: number, baseMs: number, maxMs: number, jitter: number): number {
  const bound = Math.min(maxMs, baseMs * 2 ** Math.min(failures - 1, 30));
  return Math.max(Math.min(shortestDelayMs, bound), jitter * bound);
}

/**
 * Returns the delay after a transient failure. It is shorter while requests are waiting, but never shorter
 * than the server's `Retry-After`.
 */
export function nextDelayMs(context: Context): number {
  const { draft, config, event, nowMs } = context;
  const { baseDelayMs, maxDelayMs, maxDelayWantedMs } = config;
  const upTo = (maxMs: number): number => backoffMs(draft.failures, baseDelayMs, maxMs, event.jitter);
  const wantedMs = upTo(Math.min(maxDelayMs, maxDelayWantedMs));
  const idleMs = upTo(maxDelayMs);
  draft.wantedAtMs = nowMs + wantedMs;
  const wanted = event.waiting && !usable(draft.token, nowMs);
  return Math.max(wanted ? wantedMs : idleMs, draft.notBeforeMs - nowMs);
}

/** Halving the time that is left for renewals stops at this delay. */
export const shortestHalfMs = 500;

/**
 * Returns the delay before an interim renewal. It ignores a lockout, which affects only logins, and takes
 * at most half of the token's remaining time, because the next login may come too late.
 */
export function interimRenewalDelayMs(context: Context): number {
  const { draft, config, event, nowMs } = context;
  const { lastFailure, token, failures } = draft;
  const isRateLimited = draft.notBeforeMs > nowMs && lastFailure?.kind !== 'denied' && !lastFailure?.declined;
  if (isRateLimited) return nextDelayMs(context);
  const halfMs = Math.max(((token?.expiresMs ?? never) - nowMs) / 2, shortestHalfMs);
  return Math.min(halfMs, backoffMs(failures, config.baseDelayMs, config.maxDelayMs, event.jitter));
}

/** Returns how long a login or a renewal may take. */
export function timeoutMsOf(
  kind: 'login' | 'renew',
  { operationMs, loginMs = operationMs }: RenewalConfig,
): number {
  return kind === 'login' ? loginMs : operationMs;
}
