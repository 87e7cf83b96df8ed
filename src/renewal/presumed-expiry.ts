/**
 * A clock that is set forward looks like a suspend, so the token is presumed expired and a login replaces it. If that
 * fails, a lookup shows whether the server still accepts the token.
 */
import type { Context, EventOf } from './event.ts';
import { backoffMs, planNext } from './plan.ts';
import { type HeldToken, loginsSuspended, never, usable } from './state.ts';

/** Keeps an expired token for a lookup if only an assumed suspend has ended it. Returns whether it did. */
export function presumeExpired({ draft, effects, nowMs }: Context, expired: HeldToken): boolean {
  const { assumedSuspendMs = 0, sentMs, expiresMs, uses } = expired;
  const token: HeldToken = {
    ...expired,
    sentMs: sentMs + assumedSuspendMs,
    expiresMs: expiresMs + assumedSuspendMs,
    assumedSuspendMs: 0,
    // The lookup consumes a use.
    uses: uses === undefined ? undefined : uses - 1,
  };
  if (!token.replaceable || !usable(token, nowMs)) return false;
  draft.presumedExpired = {
    token,
    lookupAtMs: draft.loginsRejected ? nowMs : never,
    failedLookups: 0,
    wereLoginsSuspended: loginsSuspended(draft),
  };
  effects.push({ type: 'withdraw' });
  return true;
}

/** Restores the token, gives it up, or plans another lookup. `alive` is `undefined` if this one failed. */
export function settlePresumedExpiry(
  context: Context,
  { alive, grant }: Partial<Pick<EventOf<'probeDone'>, 'alive' | 'grant'>>,
): void {
  const { draft, effects, config, event, nowMs } = context;
  const { presumedExpired } = draft;
  if (presumedExpired === undefined) return;
  const token = {
    ...presumedExpired.token,
    ...(grant && { ...grant, expiresMs: grant.sentMs + grant.ttlMs }),
  };
  if (alive === false || nowMs >= token.expiresMs) {
    discardPresumedExpired(context);
  } else if (alive) {
    restore(context, token, presumedExpired.wereLoginsSuspended);
    return;
  } else {
    const failedLookups = presumedExpired.failedLookups + 1;
    const lookupAtMs = nowMs + backoffMs(failedLookups, config.baseDelayMs, config.maxDelayMs, event.jitter);
    draft.presumedExpired = { ...presumedExpired, failedLookups, lookupAtMs };
  }
  if (draft.loginsRejected) effects.push({ type: 'refuseCallers' });
}

export function discardPresumedExpired({ draft, effects }: Context): void {
  if (draft.presumedExpired === undefined) return;
  effects.push({ type: 'retire', serial: draft.presumedExpired.token.serial, alive: false });
  draft.presumedExpired = undefined;
}

function restore(context: Context, token: HeldToken, wereLoginsSuspended: boolean): void {
  const { draft, effects } = context;
  draft.token = token;
  draft.presumedExpired = undefined;
  draft.failures = 0;
  // No login was needed after all, so its failure must not leave the session degraded.
  if (!wereLoginsSuspended) {
    draft.lastFailure = undefined;
    draft.loginsRejected = false;
  }
  effects.push({ type: 'restore', serial: token.serial });
  if (draft.work === undefined) planNext(context, token);
}
