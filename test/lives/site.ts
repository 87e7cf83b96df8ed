import type { Clock } from '../../src/core/clock.ts';
import type { Transport } from '../../src/http/transport.ts';
import type { AutoSeal } from '../../src/lifecycle/opening/seals.ts';

export type SealType = 'shamir' | 'transit';

export const machines: readonly string[] = ['node1', 'node2', 'node3', 'node4'];

/** The machines on which a life is played, and a key service. All are empty and stopped at first. */
export interface Site {
  readonly transport: Transport;
  readonly clock: Clock;
  /** The key service, as `openSnapshot` takes it. */
  readonly keyService: AutoSeal;
  address(id: string): string;
  /** Ends the process if it runs, and starts it with these seals. */
  start(id: string, seal: SealType, previousSeal?: SealType): Promise<void>;
  /** The next version, if there is one. After `install`, every machine starts with it. */
  readonly newer?: { readonly version: string; install(): void } | undefined;
  stop(id: string): Promise<void>;
  /** Stops it, and empties its data directory. */
  wipe(id: string): Promise<void>;
  /** Real servers get ten seconds at most. */
  pass(ms: number): Promise<void>;
  /** Runs a check. A fake forgets what that did, so that its processes grow old; real servers cannot. */
  aside(check: () => Promise<void>): Promise<void>;
  /** The ends of the servers' logs. */
  logs?(): string;
  close(): Promise<void>;
}
