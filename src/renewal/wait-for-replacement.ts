import { never, type RenewalState } from './state.ts';

/** How long the caller of `ready()` is expected to use the credentials. */
export const useMs = 60_000;

/** After this time, a replacement is presumed stuck, and callers get the credentials that still work. */
const waitLimitMs = 5000;

/** Two readings of one expiry differ by less than this, although they come from different clocks. */
const toleranceMs = 1000;

/**
 * Decides how long `ready()` waits for a replacement although the credentials still work. The time counts from
 * the first caller, because the request itself may have begun before a process freeze.
 */
export class ReplacementWait {
  #expiresMs = never;
  #untilMs = 0;

  /** @param expiresMs - When the credentials that are being replaced expire, or `never` if none are. */
  leftMs(expiresMs: number, nowMs: number): number {
    if (expiresMs - nowMs >= useMs) {
      // A renewal at the maximum TTL leaves the expiry as it was, and the replacement needs a wait of its own.
      this.#expiresMs = never;
      return 0;
    }
    if (Math.abs(expiresMs - this.#expiresMs) > toleranceMs) {
      this.#expiresMs = expiresMs;
      this.#untilMs = nowMs + waitLimitMs;
    }
    return Math.max(0, this.#untilMs - nowMs);
  }
}

/** Whether a replacement is under way. A request that a process freeze has interrupted times out, and is retried. */
export function isBeingReplaced({ work, lastFailure }: RenewalState): boolean {
  return work?.kind === 'login' || lastFailure?.code === 'TIMEOUT';
}

/** `Session` satisfies it. A program's own stand-in may lack these members. */
export interface ObservedSession {
  health?(): {
    readonly state?: string;
    readonly reason?: { readonly code: string };
    readonly nextAt?: Date | undefined;
    readonly expiresAt?: Date | undefined;
  };
}

/**
 * Returns the time until the token of a session expires, if its renewal or replacement is under way, and
 * otherwise `never`. The token takes its leases with it when it expires.
 */
export function renewingTokenLeftMs(session: ObservedSession | undefined, nowMs: number): number {
  const { state, reason, nextAt, expiresAt } = session?.health?.() ?? {};
  // In a process that has just been thawed, the timer that starts the request has not fired yet.
  const isOverdue = state === 'fresh' && nextAt !== undefined && nextAt.getTime() <= nowMs;
  const isRenewing = isOverdue || state === 'renewing' || reason?.code === 'TIMEOUT';
  return isRenewing && expiresAt !== undefined ? expiresAt.getTime() - nowMs : never;
}
