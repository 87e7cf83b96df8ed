/** The known state of one node of a cluster that needs recovery. */
export interface TroubledNode {
  /** Its `node_id`. */
  readonly id: string;
  readonly address: string;
  /** The `host:port` of its cluster listener, as in the raft configuration. */
  readonly clusterAddress: string;
  /**
   * The state of the node.
   * - `lost`: neither the node nor its disk will come back.
   * - `unreachable`: it does not respond at the moment.
   * - `removed`: the raft configuration no longer lists it. OpenBao nodes do not report this themselves.
   */
  readonly state: 'active' | 'standby' | 'sealed' | 'uninitialized' | 'removed' | 'unreachable' | 'lost';
  /** False for a non-voter. Default true. */
  readonly voter?: boolean | undefined;
  /** The last raft entry that it has applied, if known. */
  readonly appliedIndex?: number | bigint | undefined;
  readonly clusterId?: string | undefined;
  /** The `path` of its raft storage, for the runbook. */
  readonly storagePath?: string | undefined;
}

export interface RecoverySituation {
  readonly nodes: readonly TroubledNode[];
  /** The newest snapshot that was verified. */
  readonly snapshot?:
    | { readonly place: string; readonly index: number; readonly takenAt: string }
    | undefined;
  /** False if the cluster needs key shares to unseal, and they are unavailable. Default true. */
  readonly sharesAtHand?: boolean | undefined;
}

export type RecoveryAction =
  | 'nothing'
  | 'wait'
  | 'unseal'
  | 'restart'
  | 'replace'
  | 'wipe-and-rejoin'
  | 'peers-json'
  | 'restore'
  | 'bootstrap'
  | 'separate-clusters'
  | 'find-shares'
  | 'give-up';

export interface RecoveryPlan {
  readonly action: RecoveryAction;
  /** The ids of the nodes that the action applies to. */
  readonly on: readonly string[];
  readonly reason: string;
  /** The data that this action loses, or `undefined`. */
  readonly dataLoss: string | undefined;
  /** The content of `peers.json`, if the action is `peers-json`. */
  readonly peersJson: string | undefined;
  /** The steps for the operator, in order. */
  readonly steps: readonly string[];
}

export function plan(
  action: RecoveryAction,
  on: readonly TroubledNode[],
  reason: string,
  steps: readonly string[],
): RecoveryPlan {
  return { action, on: on.map(node => node.id), reason, dataLoss: undefined, peersJson: undefined, steps };
}

export function names(nodes: readonly TroubledNode[]): string {
  return nodes.map(node => node.id).join(', ');
}

export function storageOf(node: TroubledNode): string {
  return node.storagePath ?? `<raft storage path of ${node.id}>`;
}
