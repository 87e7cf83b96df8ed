import type { VaultClient } from '../../client.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { Clock } from '../../core/clock.ts';
import type { OptionTable } from '../../core/options/table.ts';
import type { Secret } from '../../core/secret.ts';
import type { SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import type { SnapshotSource } from '../../raft/archive/snapshot-source.ts';
import type { JoinPlan } from '../members/join-node.ts';
import { joinTlsOptions } from '../members/join-plan.ts';
import type { RebuildProgress } from './rebuild-plan.ts';

/**
 * A disposable server for a drill. It must reach nothing but its KMS, because it would revoke and rotate
 * credentials in production's databases. It must be running, uninitialized, and out of the reach of clients.
 */
export interface DrillNode extends ClusterNode {
  /** Stops the server's process, and starts it again on the same data. */
  restart(): Promise<void>;
}

export interface DrillServers {
  /** The servers. The others join the first, which then receives the snapshot. */
  readonly nodes: readonly DrillNode[];
  /** Stops the servers and deletes their data. It is called whether the drill succeeds or fails. */
  stop(): Promise<void>;
}

export interface RestoreDrillPlan {
  readonly source: SnapshotSource;
  readonly start: () => Promise<DrillServers>;
  /**
   * At least a threshold of the key shares that were valid when the snapshot was taken. With auto-unseal they
   * are optional, and recovery shares are rehearsed on the restored server with the token from `login`.
   */
  readonly shares?: readonly (string | Secret)[] | undefined;
  /**
   * The TLS settings with which further nodes join the first. With a private CA, they need it as
   * `leader_ca_cert`.
   */
  readonly join?: JoinPlan['tls'];
  /** Returns a client with a token that is valid in the restored data. */
  readonly login: (node: VaultClient) => VaultClient | Promise<VaultClient>;
  /** Reads a known value, and returns true if it is correct. It is called for every node. */
  readonly canary: (node: VaultClient) => Promise<boolean>;
}

export const drillPlanOptions: OptionTable<RestoreDrillPlan> = {
  source: 'value',
  start: 'callback',
  shares: 'value',
  join: { nested: joinTlsOptions },
  login: 'callback',
  canary: 'callback',
};

export type DrillStep =
  'verify' | 'start' | 'initialize' | 'restore' | 'restart' | 'unseal' | 'login' | 'join' | 'canary' | 'stop';

export interface RestoreDrillOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onStep?: ((step: DrillStep) => void) | undefined;
  readonly onProgress?: ((progress: RebuildProgress) => void) | undefined;
  /** How long each step may wait without progress. Default 120,000. */
  readonly timeoutMs?: number | undefined;
  /** Accepts a snapshot from a newer server version or from the other product. */
  readonly allowVersionMismatch?: boolean | undefined;
  /** Skips the comparison of audit devices on OpenBao. */
  readonly allowAuditMismatch?: boolean | undefined;
  readonly clock?: Clock | undefined;
}

export const drillOptions: OptionTable<RestoreDrillOptions> = {
  signal: 'value',
  onStep: 'callback',
  onProgress: 'callback',
  timeoutMs: 'value',
  allowVersionMismatch: 'flag',
  allowAuditMismatch: 'flag',
  clock: 'value',
};

export interface RestoreDrillReport {
  readonly snapshot: {
    readonly sha256: string;
    readonly archiveBytes: number;
    readonly meta: SnapshotMeta;
    /** `opened` means that the key shares decrypted the sealed checksums before any server was started. */
    readonly sealedSums: 'absent' | 'unopened' | 'opened' | 'refused';
  };
  readonly nodes: readonly string[];
  readonly steps: readonly { readonly step: DrillStep; readonly ms: number }[];
  /**
   * The time from the first step to the last canary, which is how long a recovery takes if everything is
   * prepared.
   */
  readonly recoveryMs: number;
  /** What the drill did not prove, and what to keep. */
  readonly nextSteps: readonly string[];
}
