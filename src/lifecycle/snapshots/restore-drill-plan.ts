import type { VaultClient } from '../../client.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { Clock } from '../../core/clock.ts';
import type { Secret } from '../../core/secret.ts';
import type { SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import type { JoinPlan } from '../members/join-node.ts';
import type { RestoreProgress } from './restore-options.ts';
import type { SnapshotSource } from './snapshot-source.ts';

/** A throw-away server: just started, empty, reachable from here and from nobody who matters. */
export interface DrillNode extends ClusterNode {
  /** Ends its process and starts it again on the same data. */
  restart(): Promise<void>;
}

export interface DrillServers {
  /** The snapshot is restored on the first; the others join it. */
  readonly nodes: readonly DrillNode[];
  /** Stops the servers and deletes their data. Always called. */
  stop(): Promise<void>;
}

export interface RestoreDrillPlan {
  readonly source: SnapshotSource;
  readonly start: () => Promise<DrillServers>;
  /**
   * A threshold of the key shares of the snapshot's time. With auto-unseal they are optional: recovery shares are rehearsed
   * on the restored server, with the token of `login`.
   */
  readonly shares?: readonly (string | Secret)[] | undefined;
  /** How joining nodes trust the first, when there are several: with a private CA they need it as `leader_ca_cert`. */
  readonly join?: JoinPlan['tls'];
  /** Returns a client with a token that is in the snapshot. To join further nodes it must read the raft configuration. */
  readonly login: (node: VaultClient) => VaultClient | Promise<VaultClient>;
  /** Reads something that must be there; true when it is as it should be. Asked on every node. */
  readonly canary: (node: VaultClient) => Promise<boolean>;
}

export type DrillStep =
  | 'verify'
  | 'start'
  | 'initialize'
  | 'restore'
  | 'restart'
  | 'unseal'
  | 'login'
  | 'join'
  | 'canary'
  | 'stop';

export interface RestoreDrillOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onStep?: ((step: DrillStep) => void) | undefined;
  readonly onProgress?: ((progress: RestoreProgress) => void) | undefined;
  /** Longest time for each step that waits. Default 120 000. */
  readonly timeoutMs?: number | undefined;
  /** Tries a snapshot of a newer server or of the other product, too. */
  readonly allowVersionMismatch?: boolean | undefined;
  readonly clock?: Clock | undefined;
}

export interface RestoreDrillReport {
  readonly snapshot: {
    readonly sha256: string;
    readonly archiveBytes: number;
    readonly meta: SnapshotMeta;
    /** `opened`: the shares were proven to open it before any server was started. */
    readonly sealedSums: 'absent' | 'unopened' | 'opened' | 'refused';
  };
  readonly nodes: readonly string[];
  readonly steps: readonly { readonly step: DrillStep; readonly ms: number }[];
  /** From the first step to the canary: what a recovery takes when everything is at hand. */
  readonly recoveryMs: number;
  /** What the drill did not prove, and what to keep. `restoreDrill` always sets it. */
  readonly nextSteps?: readonly string[];
}
