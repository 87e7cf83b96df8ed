import { VaultError, type VaultErrorCode } from '../core/errors.ts';

/** What a login or a renewal granted. */
export interface Grant {
  /**
   * When the request was sent. The server starts the TTL a little later, so counting from here never
   * overestimates it.
   */
  readonly sentMs: number;
  /** 0 for a token that does not expire. */
  readonly ttlMs: number;
  readonly renewable: boolean;
  /** Whether the server warned that the maximum TTL has cut this one short. A gateway may drop that warning. */
  readonly warnsOfMaximum?: boolean;
  /** The number of remaining uses, or `undefined` if there is no limit. */
  readonly uses: number | undefined;
  /** Batch tokens are never renewed, looked up or revoked. */
  readonly batch: boolean;
  /**
   * False for a token that the caller supplied: another login returns the same one until its source changes.
   */
  readonly replaceable: boolean;
}

/**
 * Returns the lifetime that a response grants to a token or a lease. It is validated, so that a wrong
 * response from a proxy or a login method cannot cause a timer that never fires, or that fires continuously.
 *
 * @throws {@link VaultError} `PROTOCOL`.
 */
export function lifetimeOf(
  where: string,
  response: { readonly lease_duration?: number | bigint; readonly renewable?: boolean },
  sentMs: number,
): Pick<Grant, 'sentMs' | 'ttlMs' | 'renewable'> {
  const { lease_duration, renewable } = response;
  const seconds = typeof lease_duration === 'bigint' ? Number(lease_duration) : lease_duration;
  if (typeof seconds !== 'number' || !Number.isFinite(seconds) || seconds < 0) {
    throw new VaultError('PROTOCOL', `${where}: the response has no lease_duration of 0 or more seconds`);
  }
  return { sentMs, ttlMs: seconds * 1000, renewable: renewable === true };
}

/** Servers use other words when they cap a period, which sets no limit on renewals. */
export function warnsOfMaximum({ warnings }: { readonly warnings?: unknown }): boolean {
  return Array.isArray(warnings) && warnings.some(text => /TTL value is capped/.test(text));
}

/** What renewals have shown about the maximum TTL of a token. */
type TtlState =
  /** The last login or renewal granted as much as expected. */
  | 'full'
  /** The last renewal granted less than before: the maximum TTL is near, or the role has changed. */
  | 'shortened'
  /** A renewal has been sent to find out which, and has not succeeded yet. */
  | 'confirming'
  /** The token is known to expire at its maximum TTL. */
  | 'capped';

/** The times and use count of the current token. The state machine never sees the token itself. */
export interface HeldToken extends Grant {
  readonly serial: number;
  readonly obtainedMs: number;
  /** The initial TTL. */
  readonly fullTtlMs: number;
  /** The TTL of the last renewal. A lookup changes only `ttlMs`. */
  readonly renewedTtlMs?: number;
  readonly expiresMs: number;
  readonly ttlState: TtlState;
  /**
   * Set while a renewal is unlikely to help. If no login can replace the token, a renewal is still attempted this
   * long before the expiry, because a limit may be raised, a policy corrected or a directory back by then.
   */
  readonly retryLeftMs?: number | undefined;
  /** How often the directory has rejected the token's password since the last successful renewal. */
  readonly passwordRejections?: number;
  /** A low `renewalFraction` cannot bring the next renewal or replacement forward beyond this time. */
  readonly earlyLimitMs: number;
  /**
   * For a token that cannot be replaced: how long the machine may have been suspended since the server last
   * confirmed the token.
   */
  readonly unconfirmedSuspendMs?: number;
  /** How much of its TTL was deducted for suspends that may have been steps of the clock. */
  readonly assumedSuspendMs?: number;
  readonly firstUses: number;
  /**
   * Uses that no request may consume, because the server immediately revokes a lease created with the last
   * use.
   */
  readonly reserve: number;
}

/** A token that has expired if the machine was suspended, but is valid if its clock was set forward. */
interface PresumedExpired {
  /** Its times assume that the clock was set. */
  readonly token: HeldToken;
  readonly lookupAtMs: number;
  readonly failedLookups: number;
  readonly wereLoginsSuspended: boolean;
}

/** Why a login or a renewal failed, as far as it decides what to do next. */
export interface Failure {
  /** The auth method has no user lockout, so other credentials may be tried at once. */
  readonly noLockout?: boolean;
  /**
   * The engine or auth method rejected a renewal. That may be permanent, while a login may still work. It may
   * also be an outage of a service that the server queries, so the renewal is retried while logins fail.
   */
  readonly declined?: boolean;
  /** An LDAP or RADIUS renewal failed as for a wrong password, which an outage of the directory also causes. */
  readonly wrongPassword?: boolean;
  /** How long the login method withholds the rejected credentials: `never` if only new ones can help. */
  readonly withheldMs?: number | undefined;
  readonly kind: /** Sealed, no leader, rate limit, network: the same request may work later. */
    | 'transient'
    /** The server rejected the renewal. That is final, unless `declined` is set. */
    | 'refused'
    /** The server rejected the credentials. The login method decides whether to send them again. */
    | 'rejected'
    /** The credentials are still those that were rejected. Nothing was sent. */
    | 'unchanged'
    /**
     * Logins are denied: a lockout, a wrong mount, an address that is not allowed. Retried after a long
     * delay.
     */
    | 'denied'
    /** Only new credentials or a call of `login()` can help, so no login is attempted until then. */
    | 'hopeless';
  readonly code: VaultErrorCode;
  readonly retryAfterMs?: number | undefined;
}

export type LoginReason =
  | 'open'
  | 'expiring'
  | 'expired'
  | 'lost'
  | 'uses'
  | 'renewal-refused'
  | 'renewal-failing'
  | 'changed'
  | 'asked';

export type Condition = 'opening' | 'fresh' | 'renewing' | 'degraded' | 'expired' | 'revoked' | 'closed';

/** The complete state of the state machine in `step.ts`. */
export interface RenewalState {
  readonly closed: boolean;
  readonly token: HeldToken | undefined;
  /** Set only while there is no `token`. */
  readonly presumedExpired: PresumedExpired | undefined;
  readonly work:
    | {
        readonly id: number;
        readonly kind: 'login' | 'renew';
        readonly reason: LoginReason;
        readonly untilMs: number;
        /** Whether this is an interim renewal between failing logins. The next login stays scheduled. */
        readonly interim: boolean;
        /** How long the machine was suspended since the request was sent. The grant is that much older. */
        readonly sleptMs?: number;
      }
    | undefined;
  readonly probe: { readonly serial: number; readonly untilMs: number; readonly jumped: boolean } | undefined;
  /** The `blockedMs` of the last event. */
  readonly blockedMs: number;
  readonly plan: { readonly atMs: number; readonly action: 'login' | 'renew'; readonly reason: LoginReason };
  /** When the next interim renewal is due. These keep the current token valid while logins fail. */
  readonly renewAtMs: number;
  /**
   * The earliest time for a login after a rate limit, a lockout, or tokens that were lost soon after login.
   */
  readonly notBeforeMs: number;
  /** The earliest time for the next login while requests wait for a token. */
  readonly wantedAtMs: number;
  /** Until this time, a login only checks whether the rejected credentials have changed. */
  readonly withheldUntilMs: number | undefined;
  readonly failures: number;
  readonly denials: number;
  /** How many tokens in a row became invalid soon after their login. */
  readonly earlyLosses: number;
  /** The last failure; `undefined` after a success. */
  readonly lastFailure: Failure | undefined;
  /** True while logins are rejected. Requests then fail at once instead of waiting. */
  readonly loginsRejected: boolean;
  /** True once a renewal has required control group approval. No token is renewed after that. */
  readonly renewalNeedsApproval: boolean;
  readonly lost: boolean;
  readonly condition: Condition;
  readonly sinceMs: number;
  /** When the next `tick` event is due. */
  readonly wakeMs: number;
  readonly lastSerial: number;
  readonly lastWork: number;
}

export const never: number = Number.POSITIVE_INFINITY;
export const noPlan: RenewalState['plan'] = { atMs: never, action: 'login', reason: 'open' };

export const initialRenewal: RenewalState = {
  closed: false,
  token: undefined,
  presumedExpired: undefined,
  work: undefined,
  probe: undefined,
  blockedMs: 0,
  plan: noPlan,
  renewAtMs: never,
  notBeforeMs: 0,
  wantedAtMs: 0,
  withheldUntilMs: undefined,
  failures: 0,
  denials: 0,
  earlyLosses: 0,
  lastFailure: undefined,
  loginsRejected: false,
  renewalNeedsApproval: false,
  lost: false,
  condition: 'opening',
  sinceMs: 0,
  wakeMs: never,
  lastSerial: 0,
  lastWork: 0,
};

/** Whether requests may use this token now. */
export function usable(token: HeldToken | undefined, nowMs: number): token is HeldToken {
  return token !== undefined && nowMs < token.expiresMs && (token.uses ?? never) > token.reserve;
}

/** Whether logins are suspended until there are new credentials or `login()` is called. */
export function loginsSuspended({ loginsRejected, lastFailure }: RenewalState): boolean {
  return loginsRejected && lastFailure?.kind === 'hopeless';
}

/** Returns when the next login is sent, unless the credentials change before that. */
export function nextLoginMs({ plan, notBeforeMs, loginsRejected, withheldUntilMs }: RenewalState): number {
  if (plan.action !== 'login') return never;
  return Math.max(plan.atMs, notBeforeMs, (loginsRejected && withheldUntilMs) || 0);
}

/** Returns when the next login or renewal is sent. */
export function nextRequestMs(state: RenewalState): number {
  return Math.min(state.plan.action === 'renew' ? state.plan.atMs : nextLoginMs(state), state.renewAtMs);
}

/**
 * Whether a lookup of the token is free and informative. It would consume a use of a token with limited uses,
 * and a batch token becomes invalid only by expiring.
 */
export function mayLookUp(token: HeldToken): boolean {
  return !token.batch && token.uses === undefined;
}

export function conditionOf(state: RenewalState, nowMs: number): Condition {
  if (state.closed) return 'closed';
  if (usable(state.token, nowMs)) {
    if (state.lastFailure !== undefined) return 'degraded';
    return state.work === undefined ? 'fresh' : 'renewing';
  }
  if (state.token !== undefined) return state.lastFailure === undefined ? 'renewing' : 'expired';
  if (state.lost) return 'revoked';
  return state.lastSerial === 0 ? 'opening' : 'expired';
}
