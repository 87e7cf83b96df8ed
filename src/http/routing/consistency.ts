import type { Clock } from '../../core/clock.ts';
import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { RequestFailedError } from '../errors/failures.ts';
import type { Reads } from '../request/call.ts';
import { type ActiveNode, findActiveNode } from './active-node.ts';
import { EnterpriseIndex } from './enterprise-index.ts';
import type { NodeInfo, NodeProbes } from './node-probes.ts';
import { headersForIndex, maxIndex, parseRaftIndex, type RaftIndex } from './raft-index.ts';

/** The node for an attempt, and the headers that make its response recent enough. */
export interface Target {
  readonly origin: string;
  readonly headers: Readonly<Record<string, string>> | undefined;
  /** The index that the headers ask for. */
  readonly index: RaftIndex | undefined;
  /** Set if `origin` is the active node. */
  readonly search: Search | undefined;
}

/** A search for the active node, and its result. */
interface Search {
  readonly origins: readonly string[];
  readonly found: Promise<ActiveNode>;
}

interface Request {
  readonly origins: readonly string[];
  readonly reads: Reads;
  /** Its `node` is the one that the router currently sends requests to. */
  readonly exchange: Exchange;
  readonly probes: NodeProbes;
}

interface StoredIndex extends RaftIndex {
  readonly headers: Readonly<Record<string, string>>;
}

/** A bound for the maps below. It is more than any cluster has, even if the addresses of its nodes change. */
const maxNodes = 1000;

/** Keeps a node that has just lost the leadership from forwarding the request. It redirects instead. */
export const noForwarding = 'X-Vault-No-Request-Forwarding';

/**
 * Makes a performance standby of Vault Enterprise forward the request, if the server's configuration allows
 * it.
 */
const forward: Readonly<Record<string, string>> = { 'X-Vault-Forward': 'active-node' };

/**
 * Provides read-your-writes consistency for a client and the clients derived from it.
 *
 * OpenBao 2.7 and later returns the raft index with each write. Later requests send that index, and a standby
 * that lags behind forwards them to the active node. For older OpenBao, the active node is looked up once: it
 * has every write that went through it, even after it steps down. Standbys of Vault's community edition
 * forward every request. Vault Enterprise is treated like older OpenBao, and is also sent its own kind of
 * index.
 */
export class Consistency {
  /**
   * The highest index of a write in each cluster. 0 if the cluster sends indexes, but nothing was written
   * yet.
   */
  readonly #written = new Map<string, StoredIndex>();
  /** The cluster that each node belongs to. */
  readonly #clusters = new Map<string, string>();
  /** True after the first write. Before that, any node can respond, unless `reads` is `leader`. */
  hasWritten = false;
  /** True after a write whose response had no index. */
  #hasWriteWithoutIndex = false;
  /** True if a server is Vault Enterprise, whose standbys serve reads themselves. */
  #enterprise = false;
  readonly #enterpriseIndex: EnterpriseIndex;
  /** False once a server has rejected the header that asks for forwarding. */
  mayRequestForwarding = true;
  /** Clusters whose standbys forward every request. */
  readonly #forwarding = new WeakSet<readonly string[]>();
  #search: Search | undefined;

  constructor(clock: Clock) {
    this.#enterpriseIndex = new EnterpriseIndex(clock);
  }

  /** Returns where an attempt must go. Throws if it needs the active node and there is none. */
  target(request: Request): Target | Promise<Target> {
    const origin = request.exchange.node;
    const known = this.#written.get(this.#clusters.get(origin) ?? '');
    if (known === undefined || request.reads === 'leader' || !takesIndex(origin, request))
      return this.#resolveTarget(origin, request);
    return { origin, headers: known.value > 0n ? known.headers : undefined, index: known, search: undefined };
  }

  /** Call this after a successful request that may have written something. */
  recordWrite(origin: string, header: string | undefined, target: Target | undefined): void {
    // Only the node that was active during the write is certain to have it.
    if (target?.search === undefined || target.search !== this.#search || target.origin !== origin)
      this.forgetActive();
    const index = parseRaftIndex(header);
    if (index !== undefined) {
      this.#recordCluster(origin, index.cluster);
      const known = this.#written.get(index.cluster);
      if (known === undefined || index.value > known.value) this.#storeIndex(index);
      else this.#detectLogReset(index, target);
      return;
    }
    if (header !== undefined) {
      this.#enterprise = true;
      this.#enterpriseIndex.recordWrite(origin, header);
    }
    this.#wroteWithoutIndex(origin);
  }

  /** Call this after a successful read that sent an index or went to the active node. */
  recordRead(origin: string, header: string | undefined, target: Target): void {
    const index = parseRaftIndex(header);
    if (index === undefined) return;
    this.#recordCluster(origin, index.cluster);
    if (!this.#written.has(index.cluster)) this.#storeIndex({ cluster: index.cluster, value: 0n });
    else this.#detectLogReset(index, target);
  }

  /** Call this if a write may or may not have been applied. Only the active node knows. */
  recordUncertainWrite(origin: string): void {
    this.#wroteWithoutIndex(origin);
    this.forgetActive();
  }

  /** Call this when the active node failed or has stepped down. */
  forgetActive(): void {
    this.#search = undefined;
  }

  /**
   * No earlier index covers this write. It can lack an index although others had one, because the leader may
   * run an older version than the node that sent those.
   */
  #wroteWithoutIndex(origin: string): void {
    const cluster = this.#clusters.get(origin);
    if (cluster !== undefined && this.#written.has(cluster)) this.#storeIndex({ cluster, value: maxIndex });
    else this.#hasWriteWithoutIndex = true;
    this.hasWritten = true;
  }

  async #resolveTarget(origin: string, request: Request): Promise<Target> {
    const { origins, reads, probes } = request;
    const needsLeader = reads === 'leader';
    const isKnown = this.#clusters.has(origin) && takesIndex(origin, request);
    const response =
      !isKnown && (needsLeader || this.#written.size > 0) ? await probes.facts(origin) : undefined;
    const facts = typeof response === 'object' ? response : undefined;
    if (facts?.edition === 'enterprise') this.#enterprise = true;
    const cluster = this.#clusterOf(origin, origins, facts);
    const known = cluster === undefined ? undefined : this.#written.get(cluster);
    const index = needsLeader && cluster !== undefined ? { cluster, value: maxIndex } : known;
    const headers = index?.value ? headersForIndex(index) : this.#enterpriseIndex.headers(origins);
    const needsActive =
      known === undefined ? needsLeader || this.#hasWriteWithoutIndex : !takesIndex(origin, request);
    // Only standbys of Vault's community edition forward every request. If the edition is unknown, the only
    // evidence against Enterprise is that one of this client's writes returned no index.
    const mayForward = !this.#enterprise && (!needsLeader || facts !== undefined);
    if (needsActive && origins.length > 1 && !(mayForward && this.#forwarding.has(origins))) {
      const search = needsLeader ? this.#startSearch(request) : this.#sharedSearch(request);
      const active = await search.found;
      if (active !== undefined && 'leaderless' in active) throw noActiveNode(request, active.leaderless);
      if (active?.isVault && mayForward) this.#forwarding.add(origins);
      else if (active !== undefined) {
        if (cluster !== undefined) this.#recordCluster(active.origin, cluster);
        return { origin: active.origin, headers: { ...headers, [noForwarding]: 'true' }, index, search };
      }
    }
    const forwards = needsLeader && this.#enterprise && this.mayRequestForwarding;
    return { origin, headers: forwards ? { ...headers, ...forward } : headers, index, search: undefined };
  }

  #sharedSearch(request: Request): Search {
    if (this.#search?.origins !== request.origins) {
      const search = this.#startSearch(request);
      this.#search = search;
      void search.found.then(active => {
        if (active !== undefined && 'leaderless' in active && this.#search === search) this.forgetActive();
      });
    }
    return this.#search as Search;
  }

  #startSearch({ origins, probes }: Request): Search {
    return { origins, found: findActiveNode(origins, probes) };
  }

  /**
   * Returns the cluster id of a node. All nodes of a client belong to one cluster, so the id from any of them
   * is enough.
   */
  #clusterOf(origin: string, origins: readonly string[], facts: NodeInfo | undefined): string | undefined {
    const other = [origin, ...origins].find(one => this.#clusters.has(one));
    const cluster =
      this.#clusters.get(other ?? '') ?? (facts?.edition === 'openbao' ? facts.cluster : undefined);
    if (cluster !== undefined) this.#recordCluster(origin, cluster);
    return cluster;
  }

  #recordCluster(origin: string, cluster: string): void {
    if (this.#clusters.get(origin) === cluster) return;
    if (this.#clusters.size >= maxNodes) this.#clusters.clear();
    this.#clusters.set(origin, cluster);
  }

  #storeIndex(index: RaftIndex): void {
    this.hasWritten = true;
    if (this.#written.size >= maxNodes) this.#written.clear();
    this.#written.set(index.cluster, { ...index, headers: headersForIndex(index) });
  }

  /**
   * Detects a snapshot restore, which resets the log: the response then has a lower index than the request
   * asked for.
   */
  #detectLogReset(index: RaftIndex, target: Target | undefined): void {
    const sent = target?.index;
    if (sent === undefined || sent !== this.#written.get(index.cluster)) return;
    if (index.value < sent.value) this.#storeIndex(index);
  }
}

/**
 * Returns whether sending an index makes this node return recent data. With a single address, there is no
 * alternative to it.
 */
function takesIndex(origin: string, { origins, probes }: Request): boolean {
  return origins.length === 1 || probes.obeysIndex(origin);
}

function noActiveNode({ exchange, origins }: Request, node: string): RequestFailedError {
  const problem = `none of ${origins.join(', ')} is active; an election is under way, or too few nodes are unsealed`;
  const details = { ...exchange, node, unsent: true, retryable: true };
  return new RequestFailedError('NO_ACTIVE_NODE', `${describeRequest(exchange)}: ${problem}`, details);
}
