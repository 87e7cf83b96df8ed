import type { BuggifySite } from '../controls/buggify.ts';
import type { DatabaseListener } from '../controls/database-users.ts';
import type { FakeClock } from '../controls/fake-clock.ts';
import type { Faults } from '../controls/faults.ts';
import type { NeededAccess } from '../controls/request-log.ts';
import type { Random } from '../controls/seeded-random.ts';
import type { Engine } from '../endpoint/engine.ts';
import type { AuditLine } from '../server/audit-broker.ts';
import type { EngineCatalog } from '../server/engine-catalog.ts';
import type { Facts } from '../wire/flavor.ts';
import type { FakeNode } from './fake-node.ts';
import type { RaftGroup } from './raft-group.ts';

/** How long things take on the fake's clock, in milliseconds. The defaults were measured on real servers. */
export interface Timing {
  /** From unsealing a lone node until it is active. */
  readonly activationMs: number;
  /** How long a follower waits for its leader before it misses it. */
  readonly heartbeatMs: number;
  /** The longest time from then until the election. */
  readonly electionMs: number;
  /** How long a leader without a quorum still serves. */
  readonly leaseMs: number;
  /** From a step-down until there is a new active node. */
  readonly stepDownMs: number;
  /** How long a node that stepped down does not stand for election. */
  readonly sitOutMs: number;
  /** From the last share of a joining node until `sealed: false`. */
  readonly joinUnsealMs: number;
  /** From joining until a node's first report. */
  readonly firstReportMs: number;
  /** The shortest time until a follower reports to a new active node, … */
  readonly reportMs: number;
  /** … and how much longer it may take. */
  readonly reportSpreadMs: number;
  /** How often autopilot checks whether to promote or remove servers. */
  readonly autopilotMs: number;
  /** From the 204 of a restore until it is applied. The node does not answer in between. */
  readonly restoreMs: number;
  /** How long a standby of OpenBao lacks the newest write, unless another follows. 0: it has every write at once. */
  readonly standbyLagMs: number;
  /** How long it takes a removed node to notice (Vault). */
  readonly removalMs: number;
  /** How long until a standby without contact is unhealthy (Vault). */
  readonly unhealthyMs: number;
  /** How often a background join is repeated. */
  readonly joinRetryMs: number;
}

export const defaultTiming: Timing = {
  activationMs: 100,
  heartbeatMs: 5000,
  electionMs: 5000,
  leaseMs: 2500,
  stepDownMs: 100,
  sitOutMs: 10_000,
  joinUnsealMs: 1000,
  firstReportMs: 1500,
  reportMs: 2000,
  reportSpreadMs: 8000,
  autopilotMs: 10_000,
  restoreMs: 5500,
  standbyLagMs: 100,
  removalMs: 2000,
  unhealthyMs: 6000,
  joinRetryMs: 2000,
};

/** `inmem_transactional` is the storage of a Vault dev server with `-dev-transactional`. */
export type StorageType = 'raft' | 'inmem' | 'inmem_transactional' | 'file';

/** An audit device in the server's configuration. */
export interface DeclaredAudit {
  readonly type: string;
  readonly path: string;
  readonly description?: string;
  readonly local?: boolean;
  readonly options?: Readonly<Record<string, string>>;
}

/** Diagnostic endpoints that the configuration enables. Dev mode enables all of them. */
export interface Diagnostics {
  /** `prometheus_retention_time` in the telemetry stanza: metrics are also available in Prometheus' format. */
  readonly prometheus: boolean;
  /** `unauthenticated_metrics_access`: metrics need no token. */
  readonly openMetrics: boolean;
  /** `introspection_endpoint` */
  readonly introspection: boolean;
  /** `raw_storage_endpoint`. The fake does not support `sys/raw`, and says so. */
  readonly rawStorage: boolean;
}

export interface AuditedLine extends AuditLine {
  readonly node: string;
}

/** What all nodes of one fake share: clock, randomness, addresses, clusters. */
export interface World {
  /** Of the flavor that nodes begin with. Ask a node for what differs between versions. */
  readonly facts: Facts;
  readonly clock: FakeClock;
  readonly random: Random;
  readonly timing: Timing;
  readonly storageType: StorageType;
  readonly disableStandbyReads: boolean;
  readonly unsafeAllowApiAudit: boolean;
  /** Whether the web interface is on. */
  readonly ui: boolean;
  readonly declaredAudit: readonly DeclaredAudit[];
  readonly diagnostics: Diagnostics;
  readonly engines: EngineCatalog;
  readonly databaseListeners: ReadonlySet<DatabaseListener>;
  /** Called when policies have allowed the present request. */
  onAllowed(access: NeededAccess): void;
  /** The stubs of a test, by the uuid of the mount and the path below it: `UUID/`, `UUID/oidc/`. */
  readonly stubs: ReadonlyMap<string, Engine>;
  readonly nodes: readonly FakeNode[];
  readonly groups: readonly RaftGroup[];
  readonly faults: Pick<
    Faults,
    'onStorage' | 'brokenDisk' | 'storageFails' | 'storageDelayMs' | 'rateLimits'
  >;
  /** Delays the answer to the present request. */
  slow(byMs: number): void;
  addGroup(group: RaftGroup): number;
  /** The node that listens at an origin such as `http://127.0.0.1:8200`. */
  nodeAt(origin: string): FakeNode | undefined;
  onAuditLine(line: AuditedLine): void;
  /** Whether a write to this audit device of this node fails now. */
  auditFails(node: string, device: string, phase: 'request' | 'response'): boolean;
  onEvent(event: WorldEvent): void;
  /** Whether `buggify` makes this go wrong now. */
  buggifies(site: BuggifySite): boolean;
}

/** Something that happened to the cluster, as `trace()` lists it. */
export interface WorldEvent {
  readonly atMs: number;
  readonly kind:
    | 'initialized'
    | 'unsealed'
    | 'sealed'
    | 'elected'
    | 'stepped-down'
    | 'lost-quorum'
    | 'joined'
    | 'promoted'
    | 'demoted'
    | 'removed'
    | 'killed'
    | 'restarted'
    | 'restored';
  readonly node: string;
}
