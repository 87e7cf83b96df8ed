import type { VaultClient } from '../../../src/client.ts';
import type { Clock } from '../../../src/core/clock.ts';

export interface Shape {
  /** The name of the KMS key. Default: a Shamir seal. */
  readonly kmsKey?: string;
  readonly disableStandbyReads?: boolean;
  /** node1 is a member under an address at which it does not listen. */
  readonly hasWrongAddress?: boolean;
}

/** The voters node1 to node3, of which node1 leads at first, and the empty node4. */
export interface Testbed {
  readonly shares: readonly string[];
  addressOf(id: string): string;
  /** Returns a client of these nodes with the root token. */
  connect(ids: readonly string[], clock?: Clock): VaultClient;
  /** A clock whose timers fire only while time passes, for a watch. */
  readonly backgroundClock: Clock;
  passTime(ms: number): Promise<void>;
  stop(id: string): Promise<void>;
  /** Stops the node if it runs, and starts it. As with a service manager, it is no error if the server exits again. */
  restart(id: string, seals?: { readonly kmsKey?: string; readonly previousKmsKey?: string }): Promise<void>;
  /** Ends the two minutes in which standbys can fetch the second encryption key. */
  endKeyUpgrade(): Promise<void>;
  /** Leaves node1 as the only member, as a `peers.json` does. The others are down. */
  giveUpOthers(): Promise<void>;
  /** From its next start on, the node's post-unseal setup fails. */
  breakSetup(id: string): Promise<void>;
  /** From its next start on, the node's `cluster_addr` has a name in place of the IP address. */
  useHostName(id: string): void;
  /** The node goes on sending heartbeats, but gets no raft entries. */
  stall(id: string): Promise<void>;
  loseKms(): void;
  /** Enables the only audit device, and breaks it. With `hasSpare`, a second one goes on working. */
  breakAudit(how: 'fails' | 'hangs', hasSpare?: boolean): Promise<void>;
  /** Empties the data directory of a node that is down. */
  wipe(id: string): Promise<void>;
  close(): Promise<void>;
}

export type StartTestbed = (shape: Shape) => Promise<Testbed>;
