import type { Duration } from '../core/duration.ts';
import type { Envelope } from '../core/envelope.ts';
import type { Secret } from '../core/secret.ts';

export interface RaftJoinRequest {
  /** Base URL of any unsealed member, for example `https://node1:8200`. */
  readonly leader_api_addr?: string | undefined;
  /** PEM strings. */
  readonly leader_ca_cert?: string | undefined;
  readonly leader_client_cert?: string | undefined;
  readonly leader_client_key?: string | Secret | undefined;
  readonly leader_tls_servername?: string | undefined;
  /**
   * Retries in the background; the response is then `joined: false`. Send it only once: each request starts
   * another background join, and OpenBao crashes if two succeed at once.
   */
  readonly retry?: boolean | undefined;
  /** OpenBao 2.2 and later. Only works together with `retry: true`. */
  readonly non_voter?: boolean | undefined;
  readonly auto_join?: string | undefined;
  readonly auto_join_scheme?: 'http' | 'https' | undefined;
  readonly auto_join_port?: number | undefined;
}

export interface RaftServer {
  readonly node_id: string;
  /** `host:port` of the cluster listener. */
  readonly address: string;
  readonly leader: boolean;
  readonly protocol_version: string;
  readonly voter: boolean;
}

export interface RaftConfiguration {
  readonly servers: readonly RaftServer[];
  readonly index: number | bigint;
}

export interface AutopilotServer {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** Stays `alive` even if the node is dead; use `healthy`. */
  readonly node_status: string;
  /** Go duration, for example `377.971522ms`. */
  readonly last_contact: string;
  readonly last_term: number | bigint;
  readonly last_index: number | bigint;
  readonly healthy: boolean;
  readonly stable_since: string;
  readonly status: 'leader' | 'voter' | 'non-voter' | 'staging' | (string & {});
  readonly version: string;
  readonly upgrade_version?: string;
  readonly redundancy_zone?: string;
  readonly read_replica?: boolean;
  /** The role that the node should have; `status` is its current one. */
  readonly node_type: 'voter' | 'non-voter' | (string & {});
}

export interface AutopilotState {
  readonly healthy: boolean;
  /** How many voters can fail without loss of the quorum. */
  readonly failure_tolerance: number;
  readonly optimistic_failure_tolerance?: number;
  readonly leader: string;
  readonly voters: readonly string[];
  /** Only permanent non-voters, not nodes that wait for their promotion. */
  readonly non_voters?: readonly string[];
  readonly servers: Readonly<Record<string, AutopilotServer>>;
  readonly upgrade_info?: unknown;
  readonly redundancy_zones?: unknown;
}

export interface AutopilotConfiguration {
  readonly cleanup_dead_servers: boolean;
  /** Go durations. */
  readonly last_contact_threshold: string;
  readonly dead_server_last_contact_threshold: string;
  readonly server_stabilization_time: string;
  readonly max_trailing_logs: number | bigint;
  readonly min_quorum: number | bigint;
  /** Vault only. It is always false without Enterprise. */
  readonly disable_upgrade_migration?: boolean;
}

/** Fields that are left out keep their value. */
export interface AutopilotUpdate {
  readonly cleanup_dead_servers?: boolean | undefined;
  readonly last_contact_threshold?: Duration | undefined;
  readonly dead_server_last_contact_threshold?: Duration | undefined;
  readonly server_stabilization_time?: Duration | undefined;
  readonly max_trailing_logs?: number | bigint | undefined;
  readonly min_quorum?: number | bigint | undefined;
  /**
   * Vault Enterprise: disables automated upgrades. Vault Community rejects `true` with 400; OpenBao ignores it.
   */
  readonly disable_upgrade_migration?: boolean | undefined;
}

/** Routes under `/sys/storage/raft`. */
export interface RaftRoutes {
  'POST /sys/storage/raft/join': { body: RaftJoinRequest; reply: { readonly joined: boolean } };
  'GET /sys/storage/raft/configuration': { reply: Envelope<{ readonly config: RaftConfiguration }> };
  'POST /sys/storage/raft/remove-peer': {
    /** `dr_operation_token`: on a DR secondary of Vault Enterprise. */
    body: { readonly server_id: string; readonly dr_operation_token?: string | undefined };
    reply: undefined;
  };
  'POST /sys/storage/raft/promote': { body: { readonly server_id: string }; reply: undefined };
  'POST /sys/storage/raft/demote': { body: { readonly server_id: string }; reply: undefined };
  'GET /sys/storage/raft/autopilot/state': { reply: Envelope<AutopilotState> };
  'GET /sys/storage/raft/autopilot/configuration': { reply: Envelope<AutopilotConfiguration> };
  'POST /sys/storage/raft/autopilot/configuration': { body: AutopilotUpdate; reply: undefined };
  'GET /sys/storage/raft/snapshot': { reply: ReadableStream<Uint8Array> };
  'POST /sys/storage/raft/snapshot': { reply: undefined };
  'POST /sys/storage/raft/snapshot-force': { reply: undefined };
}
