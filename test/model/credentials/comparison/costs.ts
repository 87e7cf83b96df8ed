import type { History } from './history.ts';

/** What a user pays in one history. */
export interface Costs {
  failedCalls: number;
  /** For how long the last credential that the service was given did not work. */
  deadMs: number;
  /** The least time that the token had left. */
  tokenMarginMs: number;
  /** The least time that the lease or certificate had left. */
  handleMarginMs: number;
  logins: number;
  failedLogins: number;
  /** Logins and renewals that the directory rejected, and may count towards its own lockout. */
  failedBinds: number;
  tokenUses: number;
  gatewayDenials: number;
  /** Database users and certificates. */
  issued: number;
  rotations: number;
}

export type Cost = keyof Costs;

export function noCosts({ tokenTtl, handleTtl }: History): Costs {
  return {
    failedCalls: 0,
    deadMs: 0,
    tokenMarginMs: tokenTtl * 1000,
    handleMarginMs: handleTtl * 1000,
    logins: 0,
    failedLogins: 0,
    failedBinds: 0,
    tokenUses: 0,
    gatewayDenials: 0,
    issued: 0,
    rotations: 0,
  };
}

/** The room for jitter is a tenth of each cost. A schedule that has shifted may also fit one more cycle into a history. */
const extraRoom: Partial<Costs> = { logins: 1, issued: 1, rotations: 1, tokenUses: 3, gatewayDenials: 3 };

/** Returns the costs that have risen by more than jitter explains. A margin may shrink by a third. */
export function risenCosts(before: Costs, after: Costs): Cost[] {
  return (Object.keys(before) as Cost[]).filter(cost =>
    cost.endsWith('MarginMs')
      ? after[cost] < (before[cost] * 2) / 3
      : after[cost] > before[cost] * 1.1 + (extraRoom[cost] ?? 0),
  );
}
