/** Procedures: many requests, one goal, each proven before it returns. Knows every room below it; nothing below knows of it. */

export type { ClusterNode } from '../cluster/cluster-node.ts';
export { type FindLeaderOptions, findLeader } from '../cluster/find-leader.ts';
export { InitHalfDoneError } from '../cluster/init-half-done-error.ts';
export * from '../seal/index.ts';
export type { BackupLeasePlan } from './backups/backup-lease.ts';
export { type BackupManifest, parseManifest } from './backups/backup-manifest.ts';
export type * from './backups/backup-plan.ts';
export { type BackupRetention, chooseBackups, type RetentionChoice } from './backups/backup-retention.ts';
export { backupSchedule } from './backups/backup-schedule.ts';
export type { BackupStore } from './backups/backup-store.ts';
export type { BackupTimes } from './backups/backup-times.ts';
export * from './backups/list-backups.ts';
export * from './backups/prune-backups.ts';
export * from './backups/take-backup.ts';
export * from './backups/verify-backup.ts';
export * from './bootstrap/bootstrap-cluster.ts';
export type { BootstrapPlan } from './bootstrap/bootstrap-plan.ts';
export * from './bootstrap/errors.ts';
export { initCluster, type KeySink } from './bootstrap/init-cluster.ts';
export * from './config/index.ts';
export * from './credentials/rotate-secret-id.ts';
export { addNode } from './members/add-node.ts';
export * from './members/change-member.ts';
export * from './members/explain-autopilot.ts';
export { type JoinOptions, type JoinPlan, joinNode } from './members/join-node.ts';
export type * from './members/membership-options.ts';
export { type Peer, writePeersJson } from './members/peers-json.ts';
export { planRecovery } from './members/plan-recovery.ts';
export type { MembershipChange, MembershipPlan, QuorumView } from './members/quorum.ts';
export { QuorumAtRiskError } from './members/quorum-at-risk-error.ts';
export type {
  RecoveryAction,
  RecoveryPlan,
  RecoverySituation,
  TroubledNode,
} from './members/recovery-plan.ts';
export { renderRunbook } from './members/render-runbook.ts';
export { replaceNode } from './members/replace-node.ts';
export { DrillFailedError } from './snapshots/drill-failed-error.ts';
export { restoreDrill } from './snapshots/restore-drill.ts';
export type * from './snapshots/restore-drill-plan.ts';
export type * from './snapshots/restore-options.ts';
export type { RestoredNode, RestoreReport } from './snapshots/restore-report.ts';
export { restoreSnapshot } from './snapshots/restore-snapshot.ts';
export * from './snapshots/save-snapshot.ts';
export {
  type SnapshotFacts,
  type SnapshotSink,
  type SnapshotWriting,
  streamSink,
} from './snapshots/snapshot-sink.ts';
export type { SnapshotSource } from './snapshots/snapshot-source.ts';
export * from './survey/index.ts';
export * from './watch/index.ts';
