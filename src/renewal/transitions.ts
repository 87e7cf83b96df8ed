import type { Context, EventOf } from './event.ts';
import {
  backoffMs,
  dueMs,
  earlyLimitMs,
  interimRenewalDelayMs,
  loginDeadlineMs,
  nextDelayMs,
  planLogin,
  planNext,
  retryLeftMsAfter,
  shortestHalfMs,
} from './plan.ts';
import { discardPresumedExpired, settlePresumedExpiry } from './presumed-expiry.ts';
import {
  type Failure,
  type Grant,
  type HeldToken,
  loginsSuspended,
  mayLookUp,
  never,
  usable,
} from './state.ts';

// The state transitions, with one function for each event of event.ts.

/** While requests are waiting, the source of rejected credentials is read again at most this often. */
const sourceRereadMs = 1000;

/** Logins are delayed from the second token in a row that becomes invalid within this time. */
const earlyLossMs = 30_000;

/** Servers round TTLs to whole seconds, so two readings of one expiry can differ by this much. */
const roundingMs = 2000;

const longestRetryAfterMs = 15 * 60_000;

export function loginDone(context: Context, event: EventOf<'loginDone'>): void {
  const { draft, effects, nowMs } = context;
  if (draft.work?.id !== event.work || draft.work.kind !== 'login') {
    effects.push({ type: 'discard' });
    return;
  }
  const grant = adjustForSuspend(event.grant, draft.work.sleptMs);
  const { uses = 0 } = grant;
  const { reason } = draft.work;
  const replaced = draft.token;
  const expiresMs = grant.ttlMs === 0 ? never : grant.sentMs + grant.ttlMs;
  // Nothing outlives its issuer or its batch token. Replacing it early again would gain no time either.
  const gainsNoTime =
    reason === 'expiring' && replaced !== undefined && expiresMs < replaced.expiresMs + roundingMs;
  draft.work = undefined;
  draft.lastSerial++;
  draft.token = {
    ...grant,
    serial: draft.lastSerial,
    obtainedMs: nowMs,
    fullTtlMs: grant.ttlMs,
    expiresMs,
    ttlState: 'full',
    earlyLimitMs: gainsNoTime ? never : earlyLimitMs(context),
    firstUses: uses,
    reserve: grant.replaceable && uses > 1 ? 1 : 0,
  };
  draft.loginsRejected = false;
  draft.notBeforeMs = 0;
  recordSuccess(context);
  draft.denials = 0;
  draft.lost = false;
  endProbe(context, false); // Requests that got a 403 are retried with the new token.
  effects.push({ type: 'adopt', serial: draft.lastSerial, reason });
  discardPresumedExpired(context);
  if (replaced !== undefined) {
    // The old token lasted until it was replaced, which ends a series of early losses.
    draft.earlyLosses = 0;
    effects.push({ type: 'retire', serial: replaced.serial, alive: replaced.uses !== 0 });
  }
  planNext(context, draft.token);
}

export function loginFailed(context: Context, event: EventOf<'loginFailed'>): void {
  const { draft, config, nowMs } = context;
  if (draft.work?.id !== event.work || draft.work.kind !== 'login') return;
  const { work } = draft;
  const { failure } = event;
  draft.work = undefined;
  draft.renewAtMs = never;
  recordFailure(context, failure);
  draft.withheldUntilMs = failure.withheldMs === undefined ? undefined : nowMs + failure.withheldMs;
  draft.loginsRejected = failure.kind !== 'transient' && failure.kind !== 'refused';
  withoutLogin(context);
  // `asked` makes a method send rejected credentials, so retries with that reason would cause a lockout.
  const reason = work.reason === 'asked' && draft.loginsRejected ? 'expired' : work.reason;
  const { maxDelayMs, baseDelayMs, deniedMinMs, deniedMaxMs } = config;
  switch (failure.kind) {
    case 'hopeless':
      break;
    case 'denied': {
      const bound = Math.min(deniedMaxMs, deniedMinMs * 2 ** Math.min(draft.denials++, 20));
      draft.notBeforeMs = nowMs + bound * (0.5 + event.jitter / 2);
      planLogin(context, draft.notBeforeMs, reason);
      break;
    }
    case 'rejected':
    case 'unchanged': {
      // The retry reads the source of the credentials. The method decides whether there is anything to send.
      draft.wantedAtMs = nowMs + sourceRereadMs;
      const delayMs = backoffMs(draft.failures, baseDelayMs, maxDelayMs, event.jitter);
      planLogin(context, nowMs + Math.min(delayMs, failure.withheldMs || never), reason);
      break;
    }
    default:
      planLogin(context, nowMs + nextDelayMs(context), reason);
  }
  // Such a login is not retried, so the current token goes back to its normal renewal schedule.
  const noRetry = failure.kind === 'hopeless' || work.reason === 'asked';
  if (noRetry && usable(draft.token, nowMs)) planNext(context, draft.token, nowMs + nextDelayMs(context));
}

/** Requests fail at once while logins are rejected, unless a lookup may still restore the last token. */
function withoutLogin({ draft, effects, nowMs }: Context): void {
  if (draft.presumedExpired !== undefined)
    draft.presumedExpired = { ...draft.presumedExpired, lookupAtMs: nowMs };
  else if (draft.loginsRejected) effects.push({ type: 'refuseCallers' });
}

export function renewDone(context: Context, event: EventOf<'renewDone'>): void {
  const { draft, config, nowMs } = context;
  const { token, work } = draft;
  if (token === undefined || work?.id !== event.work || work.kind !== 'renew') return;
  const grant = adjustForSuspend(event.grant, work.sleptMs);
  draft.work = undefined;
  draft.earlyLosses = 0;
  // A TTL of 0 means "never expires" after a login, but "the maximum TTL is reached" after a renewal.
  const expiresMs = grant.sentMs + Math.max(grant.ttlMs, 1);
  const isLastSecond = grant.ttlMs <= 1000;
  const shortened =
    grant.ttlMs < Math.min(token.fullTtlMs, token.renewedTtlMs ?? never, config.incrementMs ?? never);
  // An administrator can shorten the TTL too, and by chance so that the expiry stays the same once.
  const isConfirmed =
    token.ttlState !== 'full' && Math.abs(expiresMs - token.expiresMs) < roundingMs + nowMs - grant.sentMs;
  const capped = shortened && (grant.warnsOfMaximum === true || isConfirmed || isLastSecond);
  draft.token = {
    ...token,
    sentMs: grant.sentMs,
    ttlMs: grant.ttlMs,
    renewable: grant.renewable && !(capped && isLastSecond),
    expiresMs,
    renewedTtlMs: grant.ttlMs,
    ttlState: capped ? 'capped' : shortened ? 'shortened' : 'full',
    retryLeftMs: capped ? grant.ttlMs / 4 : undefined,
    passwordRejections: 0,
    earlyLimitMs: shortened && token.earlyLimitMs === never ? never : earlyLimitMs(context),
    unconfirmedSuspendMs: 0,
    assumedSuspendMs: grant.assumedSuspendMs,
  };
  // An interim renewal must not cancel the scheduled login with the new credentials.
  if (work.interim && draft.plan.reason === 'changed') return;
  // A renewal that gains no time does not make up for rejected logins.
  if (!(capped && token.ttlState === 'capped' && draft.loginsRejected)) recordSuccess(context);
  planNext(context, draft.token);
  // Nor does it postpone the replacement.
  if (capped && (isConfirmed || token.passwordRejections) && token.replaceable)
    planLogin(context, dueMs(context, token), 'expiring');
}

export function renewFailed(context: Context, event: EventOf<'renewFailed'>): void {
  const { draft, nowMs } = context;
  const { token, work, plan } = draft;
  if (token === undefined || work?.id !== event.work || work.kind !== 'renew') return;
  const { failure } = event;
  const { interim } = work;
  draft.work = undefined;
  // A failed interim renewal must not overwrite `lastFailure`, which says why the logins fail. The next login
  // also runs before the renewal is retried.
  if (!interim) recordFailure(context, failure);
  // Denied or suspended logins are too rare to increase the backoff of the renewals between them.
  else if (draft.notBeforeMs > nowMs || plan.atMs === never) draft.failures++;
  const isDeclined = failure.declined && token.replaceable;
  if (isDeclined && !interim) {
    planLogin(context, nowMs, 'renewal-refused'); // If the login fails too, interim renewals continue.
    return;
  }
  if (failure.kind !== 'refused' || isDeclined) {
    let atMs = nowMs + interimRenewalDelayMs(context);
    const lateMs = loginDeadlineMs(token);
    // Leave enough time for a login before the token expires. Each delay takes at most half of the time until
    // then, so that a long backoff does not give up a token that the cluster could renew again.
    const halfwayMs = Math.min(lateMs, nowMs + Math.max((lateMs - nowMs) / 2, shortestHalfMs));
    if (nowMs < lateMs) atMs = Math.min(atMs, Math.max(halfwayMs, draft.notBeforeMs));
    draft.plan = interim
      ? { ...plan, atMs: Math.max(plan.atMs, atMs) }
      : { atMs, action: 'renew', reason: 'renewal-failing' };
    if (interim) draft.renewAtMs = atMs + 1;
    return;
  }
  const passwordRejections = failure.wrongPassword ? (token.passwordRejections ?? 0) + 1 : 0;
  const retryLeftMs = retryLeftMsAfter(failure, token.expiresMs - nowMs, passwordRejections);
  draft.token = { ...token, renewable: retryLeftMs > 0, retryLeftMs, passwordRejections };
  if (failure.code === 'APPROVAL_PENDING') draft.renewalNeedsApproval = true;
  if (token.replaceable) {
    if (!interim) planLogin(context, nowMs, 'renewal-refused');
    return;
  }
  if (!interim && retryLeftMs > 0)
    draft.plan = { atMs: token.expiresMs - retryLeftMs, action: 'renew', reason: 'renewal-failing' };
  if (mayLookUp(token)) startProbe(context, token, false);
}

export function refused(context: Context, event: EventOf<'refused'>): void {
  const { token } = context.draft;
  if (token?.serial === event.serial && mayLookUp(token)) startProbe(context, token, false);
}

export function startProbe(context: Context, token: HeldToken, becauseJumped: boolean): void {
  const { draft, effects, config, nowMs } = context;
  if (draft.probe?.serial === token.serial) {
    if (becauseJumped) draft.probe = { ...draft.probe, jumped: true };
    return;
  }
  draft.probe = { serial: token.serial, untilMs: nowMs + config.operationMs, jumped: becauseJumped };
  effects.push({ type: 'probe', serial: token.serial });
}

export function probeDone(context: Context, event: EventOf<'probeDone'>): void {
  const { draft } = context;
  const { probe, token } = draft;
  if (probe?.serial !== event.serial) return;
  endProbe(context, event.alive);
  if (draft.presumedExpired !== undefined) {
    settlePresumedExpiry(context, event);
  } else if (event.alive === false) {
    lose(context, event.serial);
  } else if (event.alive && probe.jumped && event.grant !== undefined && token?.serial === event.serial) {
    const { sentMs, ttlMs } = event.grant;
    draft.token = {
      ...token,
      sentMs,
      ttlMs,
      expiresMs: sentMs + ttlMs,
      unconfirmedSuspendMs: 0,
      assumedSuspendMs: 0,
    };
    if (draft.work === undefined) planNext(context, draft.token);
  }
}

export function spent(context: Context, event: EventOf<'spent'>): void {
  const { draft, nowMs } = context;
  const { token } = draft;
  if (token?.serial !== event.serial || token.uses === undefined) return;
  draft.token = { ...token, uses: Math.max(0, event.uses) };
  // Log in when a fifth of the uses is left.
  const low = Math.max(token.reserve + 1, Math.ceil(token.firstUses * 0.2));
  if (event.uses <= low && token.replaceable && draft.failures === 0) planLogin(context, nowMs, 'uses');
}

export function wanted(context: Context): void {
  const { draft, nowMs } = context;
  if (usable(draft.token, nowMs)) return;
  if (draft.loginsRejected) withoutLogin(context);
  if (draft.work === undefined && draft.plan.atMs < never) {
    const soonest = Math.max(draft.wantedAtMs, draft.notBeforeMs);
    if (soonest < draft.plan.atMs) draft.plan = { ...draft.plan, atMs: soonest };
  }
}

export function changed(context: Context): void {
  const { draft, nowMs } = context;
  const { token } = draft;
  const healthy = usable(token, nowMs) && draft.lastFailure === undefined && token.replaceable;
  if (healthy) return;
  abortRenewal(context);
  draft.loginsRejected = false;
  if (draft.lastFailure?.noLockout) draft.notBeforeMs = 0;
  planLogin(context, Math.max(nowMs, draft.notBeforeMs), 'changed');
}

export function jumped(context: Context, { byMs }: EventOf<'jumped'>): void {
  const { draft } = context;
  const { token, work } = draft;
  if (work !== undefined) draft.work = { ...work, sleptMs: (work.sleptMs ?? 0) + byMs };
  if (token === undefined || token.expiresMs === never) return;
  // Either the machine was suspended or its clock was set. Assume a suspend, but do not drop a token that
  // cannot be replaced on that assumption alone.
  draft.token = token.replaceable
    ? {
        ...token,
        sentMs: token.sentMs - byMs,
        expiresMs: token.expiresMs - byMs,
        assumedSuspendMs: (token.assumedSuspendMs ?? 0) + byMs,
      }
    : { ...token, unconfirmedSuspendMs: (token.unconfirmedSuspendMs ?? 0) + byMs };
  draft.plan = { ...draft.plan, atMs: draft.plan.atMs - byMs };
  draft.renewAtMs -= byMs;
  if (mayLookUp(token) && draft.token !== undefined && context.nowMs < draft.token.expiresMs) {
    startProbe(context, draft.token, true);
  }
}

export function lose(context: Context, serial: number): void {
  const { draft, effects, config, nowMs, event } = context;
  const { token } = draft;
  if (token?.serial !== serial) return;
  dropToken(context);
  effects.push({ type: 'retire', serial, alive: false });
  draft.lost = true;
  draft.lastFailure ??= { kind: 'refused', code: 'PERMISSION_DENIED' };
  effects.push({ type: 'lost' });
  draft.earlyLosses = nowMs - token.obtainedMs < earlyLossMs ? draft.earlyLosses + 1 : 0;
  if (draft.earlyLosses > 1) {
    const delayMs = backoffMs(draft.earlyLosses - 1, config.baseDelayMs, config.maxDelayMs, event.jitter);
    draft.notBeforeMs = Math.max(draft.notBeforeMs, nowMs + delayMs);
  }
  planLogin(context, Math.max(nowMs, draft.notBeforeMs), 'lost');
}

function adjustForSuspend(grant: Grant, sleptMs = 0): Grant & { readonly assumedSuspendMs: number } {
  return { ...grant, sentMs: grant.sentMs - sleptMs, assumedSuspendMs: sleptMs };
}

function recordFailure({ draft, nowMs }: Context, failure: Failure): void {
  draft.failures++;
  if (!loginsSuspended(draft)) draft.lastFailure = failure;
  if (failure.retryAfterMs !== undefined) {
    const waitMs = Math.min(failure.retryAfterMs, longestRetryAfterMs);
    draft.notBeforeMs = Math.max(draft.notBeforeMs, nowMs + waitMs);
  }
}

function recordSuccess({ draft }: Context): void {
  draft.failures = 0;
  if (loginsSuspended(draft)) return;
  draft.lastFailure = undefined;
  draft.loginsRejected = false;
}

/** Drops the current token, and cancels its renewal and its lookup. */
export function dropToken(context: Context): void {
  const { draft } = context;
  draft.token = undefined;
  draft.renewAtMs = never;
  endProbe(context, false);
  abortRenewal(context);
}

/** Ends the lookup of the current token, if there is one, and reports its result. */
export function endProbe({ draft, effects }: Context, alive: boolean | undefined): void {
  if (draft.probe !== undefined) effects.push({ type: 'verdict', serial: draft.probe.serial, alive });
  draft.probe = undefined;
}

/** Aborts a running renewal, so that a login can start. */
export function abortRenewal({ draft, effects }: Context): void {
  if (draft.work?.kind !== 'renew') return;
  effects.push({ type: 'abort', work: draft.work.id });
  draft.work = undefined;
}
