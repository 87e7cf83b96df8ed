import { VaultError, type VaultErrorCode } from '../core/errors.ts';

/** What a login or a renewal granted. */
export interface Grant {
  /** When its request was sent. The server starts counting a little later, so the token never ends earlier than here. */
  readonly sentMs: number;
  /** 0 for a token that does not expire. */
  readonly ttlMs: number;
  readonly renewable: boolean;
  /** How often it can be used; `undefined` for no limit. */
  readonly uses: number | undefined;
  /** Batch tokens are never renewed, looked up or revoked. */
  readonly batch: boolean;
  /** False for a token that somebody else made: asking again returns the same one until its source changes. */
  readonly replaceable: boolean;
}

/**
 * Returns the lifetime that an answer grants to a token or a lease. Checks it, so that a wrong answer of a proxy or of a
 * login method cannot lead to a timer that never fires, or always.
 *
 * @throws {@link VaultError} `PROTOCOL`.
 */
export function lifetimeOf(
  where: string,
  answer: { readonly lease_duration?: number | bigint; readonly renewable?: boolean },
  sentMs: number,
): Pick<Grant, 'sentMs' | 'ttlMs' | 'renewable'> {
  const { lease_duration, renewable } = answer;
  const seconds = typeof lease_duration === 'bigint' ? Number(lease_duration) : lease_duration;
  if (typeof seconds !== 'number' || !Number.isFinite(seconds) || seconds < 0) {
    throw new VaultError('PROTOCOL', `${where}: the answer has no lease_duration of 0 or more seconds`);
  }
  return { sentMs, ttlMs: seconds * 1000, renewable: renewable === true };
}

/** The times and uses of the token in use. The machine never sees the token itself. */
export interface HeldToken extends Grant {
  readonly serial: number;
  readonly obtainedMs: number;
  /** Its first lifetime. A renewal that grants less means that its maximum lifetime is near. */
  readonly fullTtlMs: number;
  readonly expiresMs: number;
  /** The last renewal granted less than asked for: its maximum lifetime is near. */
  readonly capped: boolean;
  /** For a token that cannot be replaced: how long the machine may have slept since the server last confirmed it. */
  readonly doubtMs?: number;
  readonly firstUses: number;
  /** Uses that no request may spend. The server revokes leases made with the last use at once. */
  readonly reserve: number;
}

/** Why a login or a renewal failed, as far as it decides what to do next. */
export interface Failure {
  /** The auth method locks nobody out, so other credentials may be tried at once. */
  readonly noLockout?: boolean;
  /** The engine declined a renewal with status 500. That may be for good, and a login may work. */
  readonly declined?: boolean;
  readonly kind: /** Sealed, no leader, rate limit, network: the same request may work later. */
    | 'transient'
    /** This token cannot be renewed, now or ever. */
    | 'refused'
    /** The server rejected the credentials. The same ones are not sent again. */
    | 'rejected'
    /** The credentials are still those that were rejected. Nothing was sent. */
    | 'unchanged'
    /** Logins are denied: a lockout, a wrong mount, an address that is not allowed. Retried after a long delay. */
    | 'denied'
    /** Only new credentials or a call of `login()` can help. No login is made before. */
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

/** Everything that the state machine in `step.ts` knows. */
export interface RenewalState {
  readonly closed: boolean;
  readonly token: HeldToken | undefined;
  readonly work:
    | {
        readonly id: number;
        readonly kind: 'login' | 'renew';
        readonly reason: LoginReason;
        readonly untilMs: number;
        /** A renewal between logins that fail. The next login stays planned. */
        readonly beside: boolean;
        /** How long the machine slept since the request was sent. What it grants is that much older. */
        readonly sleptMs?: number;
      }
    | undefined;
  readonly probe: { readonly serial: number; readonly untilMs: number; readonly jumped: boolean } | undefined;
  readonly plan: { readonly atMs: number; readonly action: 'login' | 'renew'; readonly reason: LoginReason };
  /** When to renew the token in use between logins that fail. */
  readonly renewAtMs: number;
  /** No login before this time, because of a rate limit, a lockout, or tokens that died soon after their login. */
  readonly notBeforeMs: number;
  /** The earliest time for the next login while requests wait for a token. */
  readonly wantedAtMs: number;
  readonly failures: number;
  readonly denials: number;
  /** How many tokens in a row died soon after their login. */
  readonly shortLives: number;
  /** The last failure; `undefined` after a success. */
  readonly trouble: Failure | undefined;
  /** True while logins are refused: requests then fail at once instead of waiting. */
  readonly refused: boolean;
  /** A renewal needs approval by people. No other renewal is requested, for any token. */
  readonly unrenewed: boolean;
  readonly lost: boolean;
  readonly condition: Condition;
  readonly sinceMs: number;
  /** When the next event `tick` is due. */
  readonly wakeMs: number;
  readonly lastSerial: number;
  readonly lastWork: number;
}

export const never: number = Number.POSITIVE_INFINITY;
export const noPlan: RenewalState['plan'] = { atMs: never, action: 'login', reason: 'open' };

export const initialRenewal: RenewalState = {
  closed: false,
  token: undefined,
  work: undefined,
  probe: undefined,
  plan: noPlan,
  renewAtMs: never,
  notBeforeMs: 0,
  wantedAtMs: 0,
  failures: 0,
  denials: 0,
  shortLives: 0,
  trouble: undefined,
  refused: false,
  unrenewed: false,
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

/** Whether no login is planned until there are new credentials or somebody calls `login()`. */
export function stuck({ refused, trouble }: RenewalState): boolean {
  return refused && trouble?.kind === 'hopeless';
}

/** Whether looking a token up costs nothing and can tell something. It would spend a use, and a batch token only expires. */
export function mayLookUp(token: HeldToken): boolean {
  return !token.batch && token.uses === undefined;
}

export function conditionOf(state: RenewalState, nowMs: number): Condition {
  if (state.closed) return 'closed';
  if (usable(state.token, nowMs)) {
    if (state.trouble !== undefined) return 'degraded';
    return state.work === undefined ? 'fresh' : 'renewing';
  }
  if (state.token !== undefined) return state.trouble === undefined ? 'renewing' : 'expired';
  if (state.lost) return 'revoked';
  return state.lastSerial === 0 ? 'opening' : 'expired';
}
