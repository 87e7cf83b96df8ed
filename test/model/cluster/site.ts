import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { AutoSeal } from '../../../src/lifecycle/snapshot-reader/seals.ts';

export type SealType = 'shamir' | 'transit';

export type Release = 'first' | 'newest';

export const machines: readonly string[] = ['node1', 'node2', 'node3', 'node4'];

/** The machines on which a history is played, and a key service. All are empty and stopped at first. */
export interface Site {
  readonly isOpenBao: boolean;
  readonly transport: Transport;
  readonly clock: Clock;
  /** The key service, as `openSnapshot` takes it. */
  readonly keyService: AutoSeal;
  address(id: string): string;
  /** Ends the process if it runs, and starts it with these seals. */
  start(id: string, seal: SealType, previousSeal?: SealType): Promise<void>;
  /** The version that the machines begin with, and the one to upgrade to. They may be the same. */
  readonly versions: Readonly<Record<Release, string>>;
  /** Every machine runs this version from its next start on. */
  install(release: Release): void;
  /** Ends the process with SIGKILL. */
  stop(id: string): Promise<void>;
  /** Ends the process with SIGTERM. */
  terminate(id: string): Promise<void>;
  /** Stops it, and empties its data directory. */
  wipe(id: string): Promise<void>;
  /** Real servers get ten seconds at most. */
  pass(ms: number): Promise<void>;
  /** Runs a check, and undoes what it did. Only a fake can. */
  readonly aside?: ((check: () => Promise<void>) => Promise<void>) | undefined;
  /** The ends of the servers' logs. */
  logs?(): string;
  close(): Promise<void>;
}
