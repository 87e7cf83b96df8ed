import type { KeyringTerm, SealConfig } from '../storage/barrier.ts';
import type { FakeFlavor } from '../wire/flavor.ts';
import type { Json } from '../wire/json.ts';
import type { GenerateRootAttempt, RekeyAttempt } from './key-ceremony.ts';
import { type FakeSeal, shamir } from './kms.ts';
import type { RaftTlsKey } from './raft-tls-key.ts';

/**
 * The seal of a namespace on one node. The active node unseals it with the namespace's own shares, and standbys get
 * the key from that node. It stays unsealed on each node until the server is sealed.
 */
export interface NamespaceSeal {
  readonly parts: readonly Uint8Array[];
  readonly nonce: string;
  readonly unsealKey: Uint8Array | undefined;
  readonly wasOpen: boolean;
  /** The keys that this node had loaded before a restore, and still uses. */
  readonly keptTerms?: readonly KeyringTerm[] | undefined;
  /** The time from which standbys get the namespace's key. */
  readonly sharedMs?: number;
  /** Set if a namespace without its own seal was sealed anyway. Its mounts are unavailable until they are reloaded. */
  readonly unloaded: boolean;
}

/** What belongs to one node: its process, its seal, its view of the cluster. Plain data. */
export interface NodeState {
  /** The version that is installed. */
  flavor: FakeFlavor;
  /** The version that its `seal` blocks were written for. */
  configuredFor: FakeFlavor;
  alive: boolean;
  paused: boolean;
  /** Nodes with the same number can reach each other. */
  partition: number;
  /** The index of the cluster that its data belongs to. */
  group: number | undefined;
  /** Whether an initialization failed after raft had started. It cannot be retried then. */
  raftBegun: boolean;
  sealed: boolean;
  /** The seal configuration in memory. A join copies it from the leader. */
  seal: SealConfig | undefined;
  /** The `seal` blocks of its configuration: the enabled one, and one with `disabled = "true"`. */
  configured: { readonly seal: FakeSeal; readonly previousSeal?: FakeSeal };
  /** Set if the node started on the data of another seal. `sharedKey` is the key that the shares reconstructed. */
  migration: { readonly sharedKey?: Uint8Array } | undefined;
  /** Whether this process has restored the data of another seal, or has become active with it. */
  hasReadOtherSeal: boolean;
  /** The records of the seal on its disk, if it has missed a rekey, a restore or a migration. */
  oldRecords: Readonly<Record<string, Json | undefined>> | undefined;
  /** The mounts on its disk, if it has missed a restore; `undefined` for one that it lacks. */
  oldMounts: Map<string, Json | undefined> | undefined;
  /** The raft TLS key in memory, while it is unsealed. */
  raftTlsKey: RaftTlsKey | undefined;
  /** The raft TLS key on its disk, if it has missed a restore. */
  oldRaftTlsKey: RaftTlsKey | undefined;
  /** The first rotation of the keyring that its disk lacks. */
  missedRotation: Rotation | undefined;
  /** The first rotation that its disk has and its memory lacks, until it is unsealed again. */
  unknownRotation: Rotation | undefined;
  parts: Uint8Array[];
  nonce: string;
  unsealKey: Uint8Array | undefined;
  rootKey: Uint8Array | undefined;
  /** A rekey or rotation that was started on this node. */
  rekey: RekeyAttempt | undefined;
  generateRoot: GenerateRootAttempt | undefined;
  /** The seals of namespaces, by namespace id. */
  namespaceSeals: Record<string, NamespaceSeal>;
  /** The state of rate limits, by limit and address. */
  readonly rateWindows: Record<string, RateWindow>;
  /** Counters that the node keeps in memory instead of storage, by key: failed logins on a standby. */
  readonly memory: Map<string, Json>;
  /** The mounts and policies that a standby still has from before a restore; `undefined` for one that it lacks. */
  staleMemory: Map<string, Json | undefined> | undefined;
  /** Log levels by logger; the empty name stands for all loggers. A restart resets them. */
  readonly logLevels: Record<string, string>;
  /** A join that waits for shares of the unseal key. */
  pendingJoin: PendingJoin | undefined;
  /** A background join that has not reached a leader yet. */
  retryJoin: { readonly leader: string; readonly nonVoter: boolean; nextMs: number } | undefined;
  /** When a joined node is unsealed. */
  unsealAtMs: number | undefined;
  /** Whether it was removed from its cluster and knows it (Vault). */
  removed: boolean;
  removalAtMs: number | undefined;
  /** A leader that removes itself shuts down its raft, so it never learns of a successor. */
  removedItself: boolean;
  /** The id of the active node as far as this node knows, running or not. */
  knows: string | undefined;
  /** When it lost contact with the active node. */
  lostTouchMs: number | undefined;
  /** It does not stand for election until then, after stepping down. */
  sitsOutUntilMs: number;
  /** The node does not respond until this time, because it is loading a snapshot. */
  muteUntilMs: number;
  /** When the node first had contact with the active node as a standby. */
  heardFromActiveMs: number | undefined;
  /** Traffic with other nodes is stalled until this time. `Infinity` means until `heal()`. */
  cloggedUntilMs: number | undefined;
  /** The replication lag that a test has set, as a number of writes. */
  lag: number;
  /** The replication lag that a test has set, as a duration. */
  lagMs: number;
  /** Whether the active node's writes are replicated to this node. */
  fed: boolean;
  /** Whether its raft log cannot be written. */
  diskIsBroken: boolean;
  /** The last write that the node has applied while it lags or is partitioned. `undefined` if it is up to date. */
  appliedAt: number | undefined;
}

interface Rotation {
  readonly term: number;
  readonly atMs: number;
  /** Set if the node has another key for this term. */
  readonly hasDiverged?: true;
}

export interface PendingJoin {
  readonly group: number;
  readonly leader: string;
  readonly nonVoter: boolean;
  /** The key that decrypts the leader's challenge. */
  readonly key: Uint8Array;
  /** Whether the leader's challenge was used. Vault accepts each challenge only once. */
  readonly spent: boolean;
}

export function freshState(flavor: FakeFlavor): NodeState {
  return {
    flavor,
    configuredFor: flavor,
    alive: true,
    paused: false,
    partition: 0,
    group: undefined,
    raftBegun: false,
    sealed: true,
    seal: undefined,
    configured: { seal: shamir },
    migration: undefined,
    hasReadOtherSeal: false,
    oldRecords: undefined,
    oldMounts: undefined,
    raftTlsKey: undefined,
    oldRaftTlsKey: undefined,
    missedRotation: undefined,
    unknownRotation: undefined,
    parts: [],
    nonce: '',
    unsealKey: undefined,
    rootKey: undefined,
    rekey: undefined,
    generateRoot: undefined,
    namespaceSeals: {},
    rateWindows: {},
    memory: new Map(),
    staleMemory: undefined,
    logLevels: {},
    pendingJoin: undefined,
    retryJoin: undefined,
    unsealAtMs: undefined,
    removed: false,
    removalAtMs: undefined,
    removedItself: false,
    knows: undefined,
    lostTouchMs: undefined,
    sitsOutUntilMs: 0,
    muteUntilMs: 0,
    heardFromActiveMs: undefined,
    cloggedUntilMs: undefined,
    lag: 0,
    lagMs: 0,
    fed: false,
    diskIsBroken: false,
    appliedAt: undefined,
  };
}

/** The remaining requests of one client address under one rate limit. */
interface RateWindow {
  readonly startMs: number;
  readonly tick: number;
  readonly left: number;
  readonly blockedMs?: number;
}
