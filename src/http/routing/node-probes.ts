import { compareVersions } from '../../core/compare-versions.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { isBlocked } from '../errors/intermediary.ts';
import type { Storage } from './server-index.ts';

type Route = 'GET /sys/leader' | 'GET /sys/health' | 'GET /sys/seal-status' | 'GET /sys/internal/ui/mounts';

/** The time for a probe that delays a request although the node is not known to have failed. */
export const quickProbeMs = 500;

export interface ProbeOptions {
  /** A shorter timeout than the usual one. */
  readonly timeoutMs?: number;
  /** True if requests are stuck at this node, so that the probe must not queue behind them. */
  readonly isSuspect?: boolean;
  readonly signal?: AbortSignal;
}

/** Sends one request to one node, without a token, and returns the response body. */
export type QueryNode = (route: Route, origin: string, options: ProbeOptions) => Promise<unknown>;

/**
 * `blocked`: something in front of the node blocks this path. `timed-out`: the node is silent. `unanswered`: any
 * other failure, as of a node that is down or sealed.
 */
type NoResponse = 'blocked' | 'timed-out' | 'unanswered';

export type LeaderView = LeaderStatus | NoResponse;

/** What the health status of a node reveals about its software. */
export interface NodeInfo {
  readonly edition: 'openbao' | 'community' | 'enterprise';
  readonly cluster: string | undefined;
  /**
   * True for OpenBao 2.7 and later. An older standby passes the leader's index on in responses, but ignores
   * it in requests.
   */
  readonly obeysIndex: boolean;
}

export type Facts = NodeInfo | 'blocked' | 'unanswered';

interface HealthBody {
  readonly sealed?: boolean;
  readonly version?: string;
  readonly cluster_id?: string;
  /** Only Vault sends it. */
  readonly performance_standby?: boolean;
  /** Vault 1.16 and later. */
  readonly enterprise?: boolean;
}

/** The fields of `GET /sys/leader` that are used here. */
interface LeaderStatus {
  readonly ha_enabled?: boolean;
  readonly is_self?: boolean;
  readonly leader_address?: string;
  /** Only Vault sends it. */
  readonly performance_standby?: boolean;
}

/**
 * The status requests that the client sends on its own. A probe never throws, so that it cannot fail the
 * caller's request.
 */
export class NodeProbes {
  /** True once a node's leader status had the fields of Vault. */
  isVault = false;
  readonly #health: Probe<HealthBody>;
  readonly #leader: Probe<LeaderStatus>;
  readonly #sealStatus: Probe<{ readonly storage_type?: string }>;
  readonly #queryNode: QueryNode;
  readonly #facts = new Map<string, Promise<Facts>>();
  readonly #known = new Map<string, NodeInfo>();
  readonly #last = new Map<string, NodeInfo>();
  readonly #storage = new Map<string, Promise<Storage | undefined>>();
  readonly #pendingLeader = new Map<string, Promise<LeaderView>>();

  constructor(queryNode: QueryNode) {
    this.#queryNode = queryNode;
    this.#health = new Probe('GET /sys/health', queryNode);
    this.#leader = new Probe('GET /sys/leader', queryNode);
    this.#sealStatus = new Probe('GET /sys/seal-status', queryNode);
  }

  /** Returns what a node says about the leader now. */
  leader(origin: string, options: ProbeOptions = {}): Promise<LeaderView> {
    return options.isSuspect ? this.sharedLeader(origin, options) : this.#queryLeader(origin, options);
  }

  /** Like {@link leader}, but joins an equal probe that is in flight, so that they do not pile up. */
  sharedLeader(origin: string, options: ProbeOptions): Promise<LeaderView> {
    const key = `${origin} ${options.timeoutMs}`;
    const view =
      this.#pendingLeader.get(key) ??
      this.#queryLeader(origin, options).finally(() => this.#pendingLeader.delete(key));
    this.#pendingLeader.set(key, view);
    return view;
  }

  /** Returns false if a standby of Vault fails to forward a request, for which this sends one that needs no token. */
  forwards(origin: string): Promise<boolean> {
    return this.#queryNode('GET /sys/internal/ui/mounts', origin, {
      timeoutMs: quickProbeMs,
      isSuspect: true,
    }).then(
      () => true,
      (error: unknown) => !isVaultError(error) || !error.retryable,
    );
  }

  /** Returns the edition and cluster of a node. The result is cached once the node has responded. */
  facts(origin: string): Promise<Facts> {
    const facts = this.#facts.get(origin) ?? this.#queryFacts(origin);
    this.#facts.set(origin, facts);
    return facts;
  }

  /** Returns the cached result of {@link facts}, if the node has reported them. Sends nothing. */
  knownFacts(origin: string): NodeInfo | undefined {
    return this.#known.get(origin);
  }

  /** Like {@link knownFacts}, but also after {@link forget}. */
  lastFacts(origin: string): NodeInfo | undefined {
    return this.#last.get(origin);
  }

  /** Returns the storage backend of a node, if it reports one. The result is cached like that of {@link facts}. */
  storage(origin: string): Promise<Storage | undefined> {
    const storage = this.#storage.get(origin) ?? this.#queryStorage(origin);
    this.#storage.set(origin, storage);
    return storage;
  }

  /** The error behind the last `unanswered` result of {@link facts}. */
  get lastHealthError(): VaultError | undefined {
    return this.#health.lastFailure;
  }

  /** Call this when a node has failed. It may come back with another version. */
  forget(origin: string): void {
    this.#facts.delete(origin);
    this.#known.delete(origin);
    this.#storage.delete(origin);
  }

  /** Call this when a request of the caller has succeeded. */
  requestSucceeded(): void {
    this.#health.requestSucceeded();
    this.#leader.requestSucceeded();
    this.#sealStatus.requestSucceeded();
  }

  async #queryLeader(origin: string, options: ProbeOptions): Promise<LeaderView> {
    const view = await this.#leader.query(origin, options);
    if (typeof view === 'string') return view;
    if ((view.ha_enabled ?? view.is_self) === undefined) return 'blocked';
    this.isVault = 'performance_standby' in view;
    return view;
  }

  async #queryFacts(origin: string): Promise<Facts> {
    const health = await this.#health.query(origin);
    if (health === 'blocked') return health;
    // The result for a sealed node is not cached, because it does not include the cluster id.
    if (typeof health === 'string' || health.sealed) this.#facts.delete(origin);
    if (typeof health === 'string') return 'unanswered';
    const facts = factsOf(health);
    if (health.sealed) return facts;
    this.#known.set(origin, facts);
    this.#last.set(origin, facts);
    return facts;
  }

  async #queryStorage(origin: string): Promise<Storage | undefined> {
    const status = await this.#sealStatus.query(origin);
    if (typeof status === 'string' && status !== 'blocked') this.#storage.delete(origin);
    const type = typeof status === 'string' ? undefined : status.storage_type;
    return type === undefined || type === 'raft' || type === 'postgresql' ? type : 'other';
  }
}

function factsOf({ version, cluster_id: cluster, performance_standby, enterprise }: HealthBody): NodeInfo {
  if (performance_standby !== undefined) {
    const edition = (enterprise ?? String(version).includes('+ent')) ? 'enterprise' : 'community';
    return { edition, cluster, obeysIndex: false };
  }
  return { edition: 'openbao', cluster, obeysIndex: compareVersions(String(version), '2.7') >= 0 };
}

/**
 * The probe for one endpoint. If it times out while other requests succeed, it runs only in the background
 * until it gets a response again, so that requests do not wait for it.
 */
class Probe<Body extends object> {
  readonly #route: Route;
  readonly #send: QueryNode;
  readonly #inBackground = new Set<string>();
  #state: 'usual' | 'timed-out' | 'dropped' = 'usual';
  #responseCount = 0;
  lastFailure: VaultError | undefined;

  constructor(route: Route, send: QueryNode) {
    this.#route = route;
    this.#send = send;
  }

  async query(origin: string, options: ProbeOptions = {}): Promise<Body | NoResponse> {
    if (this.#state !== 'dropped') return await this.#queryOnce(origin, options);
    if (!this.#inBackground.has(origin)) {
      this.#inBackground.add(origin);
      void this.#queryOnce(origin, {}).then(() => this.#inBackground.delete(origin));
    }
    return 'unanswered';
  }

  requestSucceeded(): void {
    if (this.#state === 'timed-out') this.#state = 'dropped';
  }

  async #queryOnce(origin: string, options: ProbeOptions): Promise<Body | NoResponse> {
    const responsesBefore = this.#responseCount;
    try {
      const body = (await this.#send(this.#route, origin, options)) as Body | undefined;
      this.#responseCount++;
      this.#state = 'usual';
      return body ?? 'blocked';
    } catch (error) {
      if (!isVaultError(error)) return 'unanswered';
      const isTimeout = error.code === 'TIMEOUT';
      // If another node responded in the meantime, the problem is this node, not the path.
      const isOfPath =
        isTimeout && options.timeoutMs === undefined && this.#responseCount === responsesBefore;
      if (isOfPath && this.#state === 'usual') this.#state = 'timed-out';
      if (isBlocked(error) || error.code === 'INVALID_REQUEST') return 'blocked';
      this.lastFailure = error;
      return isTimeout ? 'timed-out' : 'unanswered';
    }
  }
}
