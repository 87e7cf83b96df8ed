import type { Clock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { AutoSeal } from '../../../src/lifecycle/snapshot-reader/seals.ts';

export type SealType = 'shamir' | 'transit';

export type Release = 'first' | 'newest';

export const machines: readonly string[] = ['node1', 'node2', 'node3', 'node4'];

/** A node's ID is the name of its machine, with or without this suffix. */
const rebuilt = '-rebuilt';

export function machineOf(id: string): string {
  return id.replace(rebuilt, '');
}

/** Returns another node ID for the same machine. */
export function otherId(id: string): string {
  return id.endsWith(rebuilt) ? machineOf(id) : id + rebuilt;
}

/** The version before the newest may be installed on a new machine. */
type Installable = Release | 'previous';

/** Operations that are instant on the fake, and need a workaround on real servers. */
interface Shortcuts {
  /** Returns false if the node cannot win an election. */
  elect(id: string): boolean;
  rotateRaftTlsKey(leader: string): void;
}

/** The machines on which a history is played, and a key service. All are empty and stopped at first. */
export interface Site {
  readonly isOpenBao: boolean;
  readonly transport: Transport;
  readonly clock: Clock;
  /** The key service, as `openSnapshot` takes it. */
  readonly keyService: AutoSeal;
  address(id: string): string;
  /** Kills the process if it runs, and starts it with this node ID and these seals. */
  start(id: string, seal: SealType, previousSeal?: SealType): Promise<void>;
  /** The version that the machines begin with, and the one to upgrade to. They may be the same. */
  readonly versions: Readonly<Record<Installable, string>>;
  /** The machines of these nodes, by default all, run this version from their next start on. */
  install(release: Installable, ids?: readonly string[]): void;
  /** Stops the process with SIGKILL. */
  stop(id: string): Promise<void>;
  /** Stops the process with SIGTERM. */
  terminate(id: string): Promise<void>;
  /** Freezes the process. */
  pause(id: string): void;
  resume(id: string): void;
  /** Stops it, and empties its data directory. */
  wipe(id: string): Promise<void>;
  /** Lets time pass: at most ten seconds on real servers. */
  pass(ms: number): Promise<void>;
  /** Runs a check, and rolls back its effects. Only the fake supports this. */
  readonly aside?: ((check: () => Promise<void>) => Promise<void>) | undefined;
  readonly shortcuts?: Shortcuts;
  /** The last lines of the servers' logs. */
  logs?(lines?: number): string;
  close(): Promise<void>;
}
