import type { VaultErrorCode } from '../../core/errors.ts';
import type { AutopilotState } from '../../raft/routes.ts';
import type { NodeView } from './cluster-view.ts';

/** Something that is wrong for a time. `node` is an address of the client, `id` a `node_id`. */
export type WatchProblem =
  /** With `sealed`, every node is sealed. */
  | { readonly type: 'no-leader'; readonly sealed?: readonly string[] }
  | { readonly type: 'several-leaders'; readonly nodes: readonly string[] }
  | { readonly type: 'two-clusters'; readonly clusterIds: readonly string[] }
  | { readonly type: 'audit-stalled'; readonly node: string }
  | { readonly type: 'leader-failing'; readonly node: string }
  | {
      readonly type: 'node-down';
      readonly node: string;
      readonly state: Exclude<NodeView['state'], 'active' | 'standby'>;
    }
  | { readonly type: 'voter-lost'; readonly id: string }
  | { readonly type: 'quorum-at-risk'; readonly failuresTolerated: number }
  | { readonly type: 'lag'; readonly id: string; readonly entries: number }
  | { readonly type: 'version-skew'; readonly versions: readonly string[] }
  | { readonly type: 'clock-skew'; readonly node: string; readonly seconds: number }
  | { readonly type: 'snapshot-too-old'; readonly ageMs: number }
  | { readonly type: 'snapshot-unknown' }
  | { readonly type: 'members-unknown'; readonly code: VaultErrorCode };

/** The fields that every {@link WatchEvent} has. */
export interface WatchEventHead {
  /** The version of the schema. Within one version, fields may be added; types and meanings stay. */
  readonly format: 1;
  /** When it was seen, by the client's clock, in ISO 8601. */
  readonly at: string;
  /** The last id that the nodes agreed on. `null` until then: sealed nodes do not report it. */
  readonly clusterId: string | null;
  /** An end has the severity of its beginning, so that a filter passes both or neither. */
  readonly severity: 'info' | 'warning' | 'critical';
  /** Pairs a beginning with its end. No two open problems of a watch have the same key. */
  readonly key: string;
  /** One sentence for people. Its wording may change. */
  readonly message: string;
}

/** The event with which a problem began. */
export type OpenProblem = WatchEventHead & WatchProblem & { readonly phase: 'begin' };

/** What `watchCluster` yields with `format: 1`. Plain JSON. An end repeats the details of its beginning. */
export type WatchEvent =
  | OpenProblem
  | (WatchEventHead &
      WatchProblem & { readonly phase: 'end'; readonly since: string; readonly durationMs: number })
  | (WatchEventHead & {
      readonly phase: 'notice';
      readonly type: 'leader-changed';
      readonly from: string | null;
      readonly to: string;
    });

/** Everything that a watch knows at one moment. */
export interface WatchStatus {
  readonly at: string;
  readonly clusterId: string | null;
  /** A node is missing until it has answered, or timed out, for the first time. */
  readonly nodes: readonly NodeView[];
  /** The latest report of the current leader. `undefined` without a leader, and while it gives none. */
  readonly autopilot: AutopilotState | undefined;
  readonly snapshotAgeMs: number | undefined;
  readonly problems: readonly OpenProblem[];
  /** How often another node became the leader since the watch began. */
  readonly leaderChanges: number;
}
