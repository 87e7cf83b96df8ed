import type { VaultErrorCode } from '../core/errors.ts';
import { never, nextRequestMs, type RenewalState, usable } from '../renewal/state.ts';
import { messageOf } from './no-token-error.ts';

interface Common {
  /** When the session changed to this state. */
  readonly since: Date;
  /** A human-readable description of the state. */
  readonly what: string;
}

export interface HealthReason {
  readonly code: VaultErrorCode;
  readonly message: string;
}

/**
 * The state of a session. `ready` is true while requests have a valid token. Use it for metrics and alerts:
 * in a readiness probe, it would take all replicas out of service during an outage of the server.
 *
 * - `fresh`: the token works, and its renewal is scheduled.
 * - `renewing`: a renewal or a login is running. `ready` says whether the old token still works.
 * - `degraded`: the token works, but the last renewal or login failed. See `reason` and `nextAt`.
 * - `expired`: the token expired before there was a new one.
 * - `revoked`: somebody revoked the token, and there is no new one yet.
 * - `closed`: the session is closed.
 */
export type SessionHealth =
  | (Common & {
      readonly state: 'fresh';
      readonly ready: true;
      readonly expiresAt: Date | undefined;
      readonly nextAt: Date | undefined;
    })
  | (Common & { readonly state: 'renewing'; readonly ready: boolean; readonly expiresAt: Date | undefined })
  | (Common & {
      readonly state: 'degraded';
      readonly ready: true;
      readonly expiresAt: Date | undefined;
      readonly reason: HealthReason;
      readonly nextAt: Date | undefined;
    })
  | (Common & {
      readonly state: 'expired' | 'revoked';
      readonly ready: false;
      readonly reason: HealthReason;
      readonly nextAt: Date | undefined;
    })
  | (Common & { readonly state: 'closed'; readonly ready: false });

/** Returns the health for a state of the renewal state machine. `dateOf` turns its times into dates. */
export function healthOf(
  state: RenewalState,
  nowMs: number,
  dateOf: (atMs: number) => Date | undefined,
  lastError: unknown,
): SessionHealth {
  const ready = usable(state.token, nowMs + (state.token?.unconfirmedSuspendMs ?? 0));
  const expiresAt = dateOf(state.token?.expiresMs ?? never);
  const nextAt = dateOf(nextRequestMs(state));
  const since = dateOf(state.sinceMs) as Date;
  const opening = state.lastSerial === 0;
  const defaultMessage = opening
    ? 'the first login is running'
    : 'the token expired before there was a new one';
  const reason: HealthReason = {
    code: state.lastFailure?.code ?? 'SESSION_EXPIRED',
    message: lastError === undefined ? defaultMessage : messageOf(lastError),
  };
  // The token may have expired since the last event, so `ready` is used as well as the stored condition.
  if (state.closed) return { state: 'closed', ready: false, since, what: 'the session is closed' };
  if (ready && state.lastFailure !== undefined) {
    const what = `the token works; the last renewal or login failed: ${reason.message}`;
    return { state: 'degraded', ready, since, what, expiresAt, reason, nextAt };
  }
  if (ready && state.work === undefined) {
    return { state: 'fresh', ready, since, what: 'the token works', expiresAt, nextAt };
  }
  if (opening) {
    const what = `there is no token yet: ${reason.message}`;
    return { state: 'expired', ready: false, since, what, reason, nextAt };
  }
  if (state.condition === 'renewing') {
    const what = `the token is being ${state.work?.kind === 'renew' ? 'renewed' : 'replaced'}`;
    return { state: 'renewing', ready, since, what, expiresAt };
  }
  const lost = state.condition === 'revoked';
  const what = `the token ${lost ? 'was revoked' : 'has expired'} and there is no new one yet: ${reason.message}`;
  return { state: lost ? 'revoked' : 'expired', ready: false, since, what, reason, nextAt };
}
