import type { Storage } from '../storage/storage.ts';
import { Store } from '../storage/store.ts';
import { ChangeLog } from './change-log.ts';
import type { StoredRaftTlsKey } from './raft-tls-key.ts';

/** One server in the raft configuration. */
export interface Peer {
  readonly id: string;
  readonly address: string;
  voter: boolean;
  /** The role that autopilot wants it to have. */
  wanted: 'voter' | 'non-voter';
  /** Since when the peer has been healthy. Absent until its first heartbeat. */
  stableSinceMs: number | undefined;
  /**
   * The time of the peer's first heartbeat to the active node. It counts as unhealthy until then. `Infinity` if it
   * went down before that.
   */
  reportsMs: number;
  /** When the wanted role last changed. */
  changedMs: number;
  /** Since when the active node has had no contact with the peer. */
  downSinceMs: number | undefined;
  /** The version that it had reported when its last process ended. */
  lastVersion?: string;
}

export type AutopilotConfig = {
  readonly cleanup_dead_servers: boolean;
  readonly last_contact_threshold: number;
  readonly dead_server_last_contact_threshold: number;
  readonly server_stabilization_time: number;
  readonly max_trailing_logs: number | bigint;
  readonly min_quorum: number;
};

const defaultAutopilot: AutopilotConfig = {
  cleanup_dead_servers: false,
  last_contact_threshold: 10,
  dead_server_last_contact_threshold: 24 * 3600,
  server_stabilization_time: 10,
  max_trailing_logs: 1000,
  min_quorum: 0,
};

/** The state of raft, without the storage. Plain data. */
export interface GroupState {
  peers: Peer[];
  /** The initial root token, for `clientOptions`. */
  rootToken?: string;
  /** The index at which a member was last removed. It shows a restore that the members have changed since a snapshot. */
  configurationIndex?: number;
  term: number;
  /** The active node, or `undefined` if there is none. */
  activeId: string | undefined;
  /** Identifies the leadership since the last election. */
  leadership: string;
  /** The encrypted `core/leader/` records that a restore has brought back. The next election deletes them. */
  restoredLeaders: readonly (readonly [name: string, base64: string])[];
  activeSinceMs: number;
  /** The term of the keyring at `activeSinceMs`. */
  activeSinceKeyTerm: number | undefined;
  electionAtMs: number | undefined;
  /** The active node has lost its quorum, and serves reads until then. */
  leaseEndsMs: number | undefined;
  /** Servers that joined as non-voters. The cluster remembers them after they are removed. */
  permanentNonVoters: string[];
  /** Snapshots have it as a record, but the store does not hold it. */
  raftTlsKey: StoredRaftTlsKey | undefined;
  /** A restore that was accepted and not applied yet. */
  restore:
    | {
        readonly atMs: number;
        /** The term of the active node that accepted it. A new leader drops it. */
        readonly term: number;
        readonly entries: readonly (readonly [string, string])[];
      }
    | undefined;
}

/** One cluster: what its members share. Without raft storage it has one node. */
export class RaftGroup {
  readonly store: Store = new Store();
  state: GroupState = {
    peers: [],
    term: 0,
    activeId: undefined,
    leadership: '',
    restoredLeaders: [],
    activeSinceMs: 0,
    activeSinceKeyTerm: undefined,
    electionAtMs: undefined,
    leaseEndsMs: undefined,
    permanentNonVoters: [],
    raftTlsKey: undefined,
    restore: undefined,
  };

  /** The challenges that were issued to joining nodes, by server ID. */
  readonly challenges: Map<string, string> = new Map();
  /** The latest writes, which standbys may not have yet. */
  readonly changes: ChangeLog = new ChangeLog();

  peer(id: string): Peer | undefined {
    return this.state.peers.find(peer => peer.id === id);
  }

  remove(peer: Peer | undefined): void {
    this.state.peers = this.state.peers.filter(one => one !== peer);
    this.state.configurationIndex = this.index();
  }

  voters(): readonly Peer[] {
    return this.state.peers.filter(peer => peer.voter);
  }

  quorum(): number {
    return Math.floor(this.voters().length / 2) + 1;
  }

  autopilot(): AutopilotConfig {
    const stored = (this.store as Storage).get<AutopilotConfig>('core/raft/autopilot/configuration');
    return stored ?? defaultAutopilot;
  }

  cluster(): { readonly name: string; readonly id: string } {
    return (
      this.store.get<{ readonly name: string; readonly id: string }>('core/cluster/local/info') ?? {
        name: '',
        id: '',
      }
    );
  }

  /** The raft index. It grows with every write and every election. */
  index(): number {
    return this.store.writes + this.state.term;
  }
}
