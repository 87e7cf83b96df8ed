import type { Clock } from '../core/clock.ts';
import type { Requester } from '../routes.ts';

/** The client for work that must not act on the old data of a standby. `VaultClient` satisfies it. */
export interface LeaderReader extends Requester {
  readonly clock: Clock;
  /** Returns a client whose reads include everything that anyone wrote before. */
  withReads(reads: 'leader'): Requester;
}
