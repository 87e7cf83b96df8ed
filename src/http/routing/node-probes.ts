import { compareVersions } from '../../core/compare-versions.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { isBlocked } from '../errors/intermediary.ts';

type Route = 'GET /sys/leader' | 'GET /sys/health';

/** Sends one request to one node, without a token, and returns the response body. */
export type QueryNode = (route: Route, origin: string) => Promise<unknown>;

/** `blocked`: something in front of the node blocks this path. `unanswered`: the node may be down. */
type NoResponse = 'blocked' | 'unanswered';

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
export interface LeaderStatus {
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
  readonly #health: Probe<HealthBody>;
  readonly #leader: Probe<LeaderStatus>;
  readonly #facts = new Map<string, Promise<NodeInfo | NoResponse>>();
  readonly #obeying = new Set<string>();

  constructor(queryNode: QueryNode) {
    this.#health = new Probe(origin => queryNode('GET /sys/health', origin));
    this.#leader = new Probe(origin => queryNode('GET /sys/leader', origin));
  }

  /** Returns what a node says about the leader now. */
  async leader(origin: string): Promise<LeaderStatus | NoResponse> {
    const view = await this.#leader.query(origin);
    return typeof view === 'string' || (view.ha_enabled ?? view.is_self) !== undefined ? view : 'blocked';
  }

  /** Returns the edition and cluster of a node. The result is cached once the node has responded. */
  facts(origin: string): Promise<NodeInfo | NoResponse> {
    const facts = this.#facts.get(origin) ?? this.#queryFacts(origin);
    this.#facts.set(origin, facts);
    return facts;
  }

  /** The error behind the last `unanswered` result of {@link facts}. */
  get lastHealthError(): VaultError | undefined {
    return this.#health.lastFailure;
  }

  /** Returns true if the node is known to honor an index. Sends nothing. */
  obeysIndex(origin: string): boolean {
    return this.#obeying.has(origin);
  }

  /** Call this when a node has failed. It may come back with another version. */
  forget(origin: string): void {
    this.#facts.delete(origin);
    this.#obeying.delete(origin);
  }

  /** Call this when a request of the caller has succeeded. */
  requestSucceeded(): void {
    this.#health.requestSucceeded();
    this.#leader.requestSucceeded();
  }

  async #queryFacts(origin: string): Promise<NodeInfo | NoResponse> {
    const health = await this.#health.query(origin);
    // The result for a sealed node is not cached, because it does not include the cluster id.
    if (health === 'unanswered' || (health !== 'blocked' && health.sealed)) this.#facts.delete(origin);
    if (typeof health === 'string') return health;
    const facts = factsOf(health);
    if (facts.obeysIndex) this.#obeying.add(origin);
    return facts;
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
  readonly #send: (origin: string) => Promise<unknown>;
  readonly #inBackground = new Set<string>();
  #state: 'usual' | 'timed-out' | 'dropped' = 'usual';
  #responseCount = 0;
  lastFailure: VaultError | undefined;

  constructor(send: (origin: string) => Promise<unknown>) {
    this.#send = send;
  }

  async query(origin: string): Promise<Body | NoResponse> {
    if (this.#state !== 'dropped') return await this.#queryOnce(origin);
    if (!this.#inBackground.has(origin)) {
      this.#inBackground.add(origin);
      void this.#queryOnce(origin).then(() => this.#inBackground.delete(origin));
    }
    return 'unanswered';
  }

  requestSucceeded(): void {
    if (this.#state === 'timed-out') this.#state = 'dropped';
  }

  async #queryOnce(origin: string): Promise<Body | NoResponse> {
    const responsesBefore = this.#responseCount;
    try {
      const body = (await this.#send(origin)) as Body | undefined;
      this.#responseCount++;
      this.#state = 'usual';
      return body ?? 'blocked';
    } catch (error) {
      if (!isVaultError(error)) return 'unanswered';
      // If another node responded in the meantime, the problem is this node, not the path.
      if (error.code === 'TIMEOUT' && this.#state === 'usual' && this.#responseCount === responsesBefore)
        this.#state = 'timed-out';
      if (isBlocked(error) || error.code === 'INVALID_REQUEST') return 'blocked';
      this.lastFailure = error;
      return 'unanswered';
    }
  }
}
