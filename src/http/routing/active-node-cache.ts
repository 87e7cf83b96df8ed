import type { Clock } from '../../core/clock.ts';
import { type ActiveNode, findActiveNode, isActive } from './active-node.ts';
import type { Consistency } from './consistency.ts';
import { type NodeProbes, quickProbeMs } from './node-probes.ts';
import type { NodeStates } from './node-states.ts';

/** A search for the active node. */
export interface Search {
  readonly done: Promise<ActiveNode>;
  result: ActiveNode | undefined;
  readonly startedMs: number;
  /**
   * The node that it finds has this many of the client's writes. It keeps them even after it steps down.
   */
  writeCount: number;
}

/** While no node is active, the retries of all waiting requests share one search in this time. */
const shareOutageForMs = 100;

/** What a request needs of an earlier search. */
interface Needs {
  /**
   * The node must have responded recently. A request that is not idempotent would otherwise be the one to
   * discover that it has failed in the meantime.
   */
  readonly recent: boolean;
  /** The node must have all writes of this client. */
  readonly ownWrites: boolean;
  readonly isRetry: boolean;
}

/** Shares the last search for the active node among the requests of a client. */
export class ActiveNodeCache {
  /** The last search that queried every node. */
  lastQueryOfAll: Search | undefined;
  /** The last search that was started, unless its result is known to be out of date. */
  #latest: Search | undefined;
  #lastResult: ActiveNode | undefined;
  readonly #origins: readonly string[];
  readonly #clock: Clock;
  readonly #consistency: Consistency;
  readonly #probes: NodeProbes;
  readonly #nodes: NodeStates;

  constructor(
    origins: readonly string[],
    clock: Clock,
    sources: { consistency: Consistency; probes: NodeProbes; nodes: NodeStates },
  ) {
    this.#origins = origins;
    this.#clock = clock;
    this.#consistency = sources.consistency;
    this.#probes = sources.probes;
    this.#nodes = sources.nodes;
  }

  /** Returns the last search if a request can rely on it. */
  usable(needs: Needs): Search | undefined {
    const search = this.#latest;
    if (search === undefined) return undefined;
    const { result } = search;
    if (isOutage(result))
      return needs.isRetry && this.#clock.monotonicMs() - search.startedMs < shareOutageForMs
        ? search
        : undefined;
    if (needs.ownWrites && search.writeCount !== this.#consistency.writeCount) return undefined;
    if (result === undefined) return search;
    if (result.is !== 'found') return this.#nodes.isRecent(search.startedMs) ? search : undefined;
    if (this.#nodes.isSuspect(result.origin)) return undefined;
    return !needs.recent || this.#nodes.hasRespondedRecently(result.origin) ? search : undefined;
  }

  /** Asks one node for its role. Returns false if it does not report one, because it is down or sealed. */
  async check(origin: string): Promise<boolean> {
    const view = await this.#probes.sharedLeader(origin, { timeoutMs: quickProbeMs });
    this.#nodes.markChecked(origin);
    if (isActive(view)) this.#start(Promise.resolve({ is: 'found', origin }));
    return view !== 'timed-out' && view !== 'unanswered';
  }

  /** Starts a search that queries the last active node first, and the others only if that has changed. */
  confirm(): Search {
    const last = this.#lastResult;
    if (last?.is !== 'found' || this.#nodes.isSuspect(last.origin)) return this.queryAll();
    const view = this.#probes.leader(last.origin, { timeoutMs: quickProbeMs });
    return this.#start(view.then(status => (isActive(status) ? last : this.#findAmongAll())));
  }

  /** Starts a search that queries every node. */
  queryAll(): Search {
    this.lastQueryOfAll = this.#start(this.#findAmongAll());
    return this.lastQueryOfAll;
  }

  /** Call this when a node has failed, or has redirected a request. */
  forget(): void {
    // A search that is still running, or has found no leader, is not outdated by a failure.
    const result = this.#latest?.result;
    if (result !== undefined && !isOutage(result)) this.#latest = undefined;
    this.#lastResult = undefined;
  }

  #findAmongAll(): Promise<ActiveNode> {
    return findActiveNode(this.#origins, this.#probes, this.#nodes);
  }

  #start(found: Promise<ActiveNode>): Search {
    const search: Search = {
      done: found.then(result => {
        search.result = result;
        this.#lastResult = result;
        return result;
      }),
      result: undefined,
      startedMs: this.#clock.monotonicMs(),
      writeCount: this.#consistency.writeCount,
    };
    this.#latest = search;
    return search;
  }
}

function isOutage(result: ActiveNode | undefined): boolean {
  return result !== undefined && result.is !== 'found' && result.is !== 'unknown';
}
