import type { OptionTable } from '../../core/options/table.ts';
import type { Restart } from '../../seal/restart-node.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { type JoinPlan, joinTlsOptions } from '../members/join-plan.ts';
import type { RestoreProgress, RestoreSnapshotOptions } from '../restore/restore-options.ts';
import type { RestoreReport } from '../restore/restore-report.ts';

export interface RebuildPlan {
  /** Restarts one node on its data. It must not wait until the node is unsealed. */
  readonly restart: Restart;
  /** The key shares that were valid when the snapshot was taken. With auto-unseal, they are not read. */
  readonly shares?: ShareSource | undefined;
  /** The TLS settings with which the other nodes join the first. With a private CA, they need `leader_ca_cert`. */
  readonly join?: JoinPlan['tls'];
}

export const rebuildPlanOptions: OptionTable<RebuildPlan> = {
  restart: 'callback',
  shares: 'value',
  join: { nested: joinTlsOptions },
};

export interface RebuildProgress extends Omit<RestoreProgress, 'phase'> {
  /** The servers are unchanged until `initialize`. */
  readonly phase: 'verify' | 'initialize' | 'join' | 'upload' | 'apply';
  /** In the phases `initialize` and `join`, the `id` of that node. It is missing while all wait to become voters. */
  readonly node?: string;
}

export interface RebuildOptions
  extends Pick<RestoreSnapshotOptions, 'signal' | 'allowVersionMismatch' | 'allowAuditMismatch'> {
  readonly onProgress?: ((progress: RebuildProgress) => void) | undefined;
  /** How long each step may wait without progress. Default 120,000, but 20,000 for a join over TLS without a CA. */
  readonly timeoutMs?: number | undefined;
  /** Checks a known value on every node, at the end. It is polled until it returns true, and needs its own token. */
  readonly probe?: RestoreSnapshotOptions['probe'];
}

export const rebuildOptions: OptionTable<RebuildOptions> = {
  signal: 'value',
  onProgress: 'callback',
  timeoutMs: 'value',
  probe: 'callback',
  allowVersionMismatch: 'flag',
  allowAuditMismatch: 'flag',
};

export type RebuildReport = Pick<RestoreReport, 'snapshot' | 'nextSteps'>;
