import type { AutopilotConfiguration, AutopilotState, RaftServer } from '../../raft/routes.ts';
import type { HaNode, SealStatus } from '../../sys/routes.ts';
import type { Seen, Unseen } from './seen.ts';
import type { NodeCertificate, NodeSettings } from './types/node.ts';
import type { ClusterSettings } from './types/settings.ts';

/** One node in a {@link ClusterSurvey}. */
export interface SurveyedNode {
  /** Its address in the client. */
  readonly address: string;
  /** Its `node_id`, if it could be matched with a raft member. */
  readonly id?: string | undefined;
  /** `unclear`: something answers at this address, but not as a server does, or its certificate is refused. */
  readonly state: 'active' | 'standby' | 'sealed' | 'uninitialized' | 'removed' | 'unreachable' | 'unclear';
  /** Why it is `unreachable` or `unclear`. */
  readonly problem?: string | undefined;
  /** True if the TLS handshake failed. */
  readonly untrusted?: boolean | undefined;
  readonly product?: 'openbao' | 'vault' | undefined;
  readonly version?: string | undefined;
  readonly clusterId?: string | undefined;
  /** How far its clock is ahead of the client's at least. Negative: behind. A slow answer does not count as skew. */
  readonly clockSkewSeconds?: number | undefined;
  /** The API address of the node that it takes for the leader. A standby can keep naming a dead one. */
  readonly follows?: string | undefined;
  /** True for a standby that says that it cannot reach the leader. Only Vault says so. */
  readonly cutOff?: boolean | undefined;
  /** The last raft entry that it has applied. */
  readonly appliedIndex?: number | undefined;
  /** How many raft entries it is behind the leader. */
  readonly lagEntries?: number | undefined;
  readonly seal: Seen<Omit<SealStatus, 'nonce'>>;
  /** `null` without TLS. */
  readonly certificate: Seen<NodeCertificate | null>;
  readonly settings: Seen<NodeSettings>;
}

/** An audit device, without the options that can hold credentials. */
export interface SurveyedAuditDevice {
  readonly path: string;
  readonly type: string;
  /** The file, or the host that it writes to. */
  readonly target: string;
  readonly logRaw: boolean;
  readonly hmacAccessor: boolean;
  readonly hasPrefix: boolean;
}

/** What the leader says about the cluster. The raft parts are `null` with other storage. */
export interface LeaderSurvey {
  readonly members: Seen<readonly RaftServer[] | null>;
  readonly autopilot: Seen<AutopilotState | null>;
  readonly autopilotConfiguration: Seen<AutopilotConfiguration | null>;
  /** The nodes that the leader has heard from lately. */
  readonly haNodes: Seen<readonly HaNode[]>;
  readonly auditDevices: Seen<readonly SurveyedAuditDevice[]>;
}

/** What `surveyCluster` saw. Plain data without tokens, key shares or secrets: it can be stored as JSON. */
export interface ClusterSurvey extends LeaderSurvey {
  readonly format: 1;
  /** When the survey began, by the client's clock, in ISO 8601. */
  readonly at: string;
  readonly product: 'openbao' | 'vault' | undefined;
  /** `undefined` if no node tells it, or the nodes disagree. */
  readonly clusterId: string | undefined;
  /** The type of storage, such as `raft`. */
  readonly storage: string | undefined;
  /** The address of the one node that says that it is active. `undefined` if none or several do. */
  readonly leader: string | undefined;
  /** In the order of the client's nodes. */
  readonly nodes: readonly SurveyedNode[];
  readonly settings: Seen<ClusterSettings>;
  /** Every read that failed, and every member that was not asked. */
  readonly unseen: readonly (Unseen & { readonly node: string; readonly path: string })[];
}

export type Gap = ClusterSurvey['unseen'][number];
