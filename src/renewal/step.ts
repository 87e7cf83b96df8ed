import type { RenewalConfig } from './config.ts';
import type { Context, EventOf, RenewalEvent, Step } from './event.ts';
import {
  confirmationDeadlineMs,
  loginDeadlineMs,
  planInterimRenewal,
  planLogin,
  timeoutMsOf,
} from './plan.ts';
import { discardPresumedExpired, presumeExpired, settlePresumedExpiry } from './presumed-expiry.ts';
import {
  conditionOf,
  type Failure,
  type HeldToken,
  loginsSuspended,
  never,
  noPlan,
  type RenewalState,
  usable,
} from './state.ts';
import {
  abortRenewal,
  changed,
  dropToken,
  endProbe,
  jumped,
  loginDone,
  loginFailed,
  lose,
  probeDone,
  refused,
  renewDone,
  renewFailed,
  spent,
  startProbe,
  wanted,
} from './transitions.ts';

/**
 * Decides what happens to a token next. Returns the new state and the effects that the caller must perform,
 * such as a login. It is a pure function without timers, clock, random numbers or requests. Sessions use it,
 * and so do leases, for which a "login" issues new credentials.
 *
 * Times are milliseconds on a monotonic clock. `Infinity` means never.
 */
export function step(state: RenewalState, event: RenewalEvent, config: RenewalConfig): Step {
  const draft = { ...state };
  const context: Context = { draft, effects: [], config, nowMs: event.atMs, event };
  if (state.closed) {
    if (event.type === 'loginDone') context.effects.push({ type: 'discard' });
    return { state, effects: context.effects };
  }
  postponeTimeouts(context);
  handlers[event.type](context, event as never);
  if (!draft.closed) decide(context);
  updateCondition(context);
  return { state: draft, effects: context.effects };
}

const handlers: {
  readonly [Type in RenewalEvent['type']]: (context: Context, event: EventOf<Type>) => void;
} = {
  open: context => planLogin(context, context.nowMs, 'open'),
  tick: () => {},
  close,
  loginDone,
  loginFailed,
  renewDone,
  renewFailed,
  refused,
  probeDone,
  lost: (context, event) => lose(context, event.serial),
  spent,
  wanted,
  changed,
  ask: (context, event) => {
    // If a running renewal were allowed to finish, it would schedule the next renewal in place of this login.
    abortRenewal(context);
    context.draft.loginsRejected = false;
    context.draft.notBeforeMs = 0;
    planLogin(context, context.nowMs, event.reason ?? 'asked');
  },
  jumped,
};

/** A login that is abandoned early may already have consumed its credential. Tokens expire as planned. */
function postponeTimeouts({ draft, event: { blockedMs = 0 } }: Context): void {
  const byMs = blockedMs - draft.blockedMs;
  if (byMs === 0) return;
  draft.blockedMs = blockedMs;
  draft.work &&= { ...draft.work, untilMs: draft.work.untilMs + byMs };
  draft.probe &&= { ...draft.probe, untilMs: draft.probe.untilMs + byMs };
}

function close(context: Context): void {
  const { draft, effects } = context;
  // A running login is not aborted, because the token that it returns has to be revoked.
  abortRenewal(context);
  if (draft.token !== undefined)
    effects.push({ type: 'retire', serial: draft.token.serial, alive: draft.token.uses !== 0 });
  discardPresumedExpired(context);
  draft.closed = true;
  draft.work = undefined;
  draft.probe = undefined;
  draft.plan = noPlan;
  draft.renewAtMs = never;
  draft.wakeMs = never;
}

/** Applies what depends on the time: expiry, timeouts, and the next login or renewal. */
function decide(context: Context): void {
  const { draft, effects, nowMs } = context;
  if (draft.work !== undefined && nowMs >= draft.work.untilMs) timeOutWork(context, draft.work);
  if (draft.probe !== undefined && nowMs >= draft.probe.untilMs) {
    endProbe(context, undefined);
    settlePresumedExpiry(context, { alive: undefined });
  }
  if (draft.token !== undefined && nowMs >= draft.token.expiresMs) {
    const { token } = draft;
    dropToken(context);
    if (!presumeExpired(context, token)) effects.push({ type: 'retire', serial: token.serial, alive: false });
    draft.earlyLosses = 0;
    effects.push({ type: 'expired' });
    draft.lastFailure ??= { kind: 'refused', code: 'SESSION_EXPIRED' };
    if (draft.plan.action === 'renew' || draft.plan.atMs === never) planLogin(context, nowMs, 'expired');
  }
  if (draft.presumedExpired !== undefined && nowMs >= draft.presumedExpired.lookupAtMs)
    startProbe(context, draft.presumedExpired.token, true);
  if (draft.token?.ttlState === 'confirming' && nowMs >= confirmationDeadlineMs(draft.token)) {
    draft.token = { ...draft.token, ttlState: 'shortened' };
    abortRenewal(context);
    planLogin(context, nowMs, 'expiring');
  }
  const idle = draft.work === undefined && draft.plan.atMs === never;
  if (idle && !draft.loginsRejected && !usable(draft.token, nowMs)) {
    planLogin(context, nowMs, draft.token === undefined ? 'expired' : 'uses');
  }
  if (draft.work === undefined && nowMs >= Math.min(draft.plan.atMs, draft.renewAtMs)) startWork(context);
  planInterimRenewal(context);
  draft.wakeMs = Math.min(
    draft.token?.ttlState === 'confirming'
      ? confirmationDeadlineMs(draft.token)
      : (draft.token?.expiresMs ?? never),
    draft.work?.untilMs ?? Math.min(draft.plan.atMs, draft.renewAtMs),
    draft.probe?.untilMs ?? draft.presumedExpired?.lookupAtMs ?? never,
  );
}

function timeOutWork(context: Context, work: NonNullable<RenewalState['work']>): void {
  const { effects, event } = context;
  effects.push({ type: 'abort', work: work.id }, { type: 'timedOut', kind: work.kind, reason: work.reason });
  const failure: Failure = { kind: 'transient', code: 'TIMEOUT' };
  handlers[`${work.kind}Failed`](context, { ...event, work: work.id, failure } as never);
}

function startWork(context: Context): void {
  const { draft, effects, config, nowMs } = context;
  const { token, plan } = draft;
  let { action, reason } = plan;
  const interim = draft.renewAtMs <= Math.min(plan.atMs, nowMs);
  if (interim) {
    draft.renewAtMs = never;
    action = 'renew';
  }
  const late = token?.replaceable && nowMs >= loginDeadlineMs(token);
  if (action === 'renew' && late && !interim && !loginsSuspended(draft)) {
    action = 'login';
    reason = 'renewal-failing';
  }
  if (action === 'renew' && token === undefined) action = 'login';
  if (action === 'login' && nowMs < draft.notBeforeMs) {
    draft.plan = { ...plan, action, reason, atMs: draft.notBeforeMs };
    return;
  }
  if (!interim) draft.plan = noPlan;
  const isUnconfirmed = token?.ttlState === 'shortened' || token?.ttlState === 'confirming';
  if (isUnconfirmed && token.replaceable && !draft.loginsRejected) {
    const confirms = action === 'renew' && !interim && nowMs < confirmationDeadlineMs(token);
    draft.token = { ...token, ttlState: confirms ? 'confirming' : 'shortened' };
  }
  const id = ++draft.lastWork;
  draft.work = { id, kind: action, reason, untilMs: nowMs + timeoutMsOf(action, config), interim };
  if (action === 'login') effects.push({ type: 'login', work: id, reason });
  else effects.push({ type: 'renew', work: id, serial: (token as HeldToken).serial });
}

function updateCondition(context: Context): void {
  const { draft, nowMs } = context;
  const condition = conditionOf(draft, nowMs);
  if (condition === draft.condition) return;
  draft.condition = condition;
  draft.sinceMs = nowMs;
}
