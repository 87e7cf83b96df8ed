import type { Clock } from '../core/clock.ts';
import type { Requester } from '../routes.ts';

/** The client for operations that must not act on stale data from a standby. `VaultClient` satisfies it. */
export interface LeaderReader extends Requester {
  readonly clock: Clock;
  /** Returns a client whose reads reflect all earlier writes, by any client. */
  withReads(reads: 'leader'): Requester;
}

/**
 * How long an older version is attributed to a stale standby. After that, it counts as the result of a
 * snapshot restore, although in rare cases a quiet OpenBao standby stays stale until the next write.
 */
export const longestLagMs = 60_000;
