import type { Clock } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { waitForBackground } from '../../core/wait.ts';
import { describeRequest } from '../errors/describe-request.ts';
import { lacksEncryptionKey } from '../errors/error-from-response.ts';
import { RequestFailedError } from '../errors/failures.ts';
import { isGatewayFailure } from '../errors/intermediary.ts';
import { exchangeOf, type PreparedRequest } from '../request/prepare.ts';
import type { Attempt } from '../retry/attempt.ts';
import type { OnStall, TransportResponse } from '../transport.ts';
import { ActiveNodeCache, type Search } from './active-node-cache.ts';
import { chooseRoute, type Situation } from './choose-route.ts';
import { type Consistency, noRequirement, type Requirement } from './consistency.ts';
import { NamespaceCheck } from './namespace-check.ts';
import { type NodeInfo, NodeProbes, type QueryNode } from './node-probes.ts';
import { NodeStates } from './node-states.ts';
import { noForwarding, type Target } from './target.ts';
import { watchStall } from './watch-stall.ts';

/** An attempt for which a node is being chosen. */
export interface Choice {
  readonly request: PreparedRequest;
  readonly count: number;
  /** The earlier attempts of the request. */
  readonly history: readonly Attempt[];
  /** True if the request is never retried. */
  readonly isOnlyAttempt: boolean;
}

/** What has been looked up for one attempt so far. */
interface LookedUp {
  readonly isChecked?: boolean;
  readonly isIdentified?: boolean;
  readonly search?: Search;
}

/**
 * Finds the node for each attempt, and learns from its outcome. `chooseRoute` makes the decision, and this class
 * gathers what that needs.
 */
export class Router {
  readonly consistency: Consistency;
  readonly nodes: NodeStates;
  /** True after the first response: at least one address is right. */
  hasResponded = false;
  /** True from a successful request until one ends with `SEALED`. */
  #isServing = false;
  readonly #origins: readonly string[];
  readonly #probes: NodeProbes;
  readonly #active: ActiveNodeCache;
  readonly #namespaces = new NamespaceCheck();

  constructor(origins: readonly string[], clock: Clock, consistency: Consistency, queryNode: QueryNode) {
    const probes = new NodeProbes(queryNode);
    this.#origins = origins;
    this.consistency = consistency;
    this.nodes = new NodeStates(origins, clock);
    this.#probes = probes;
    this.#active = new ActiveNodeCache(origins, clock, { consistency, probes, nodes: this.nodes });
  }

  /**
   * Returns whether another attempt at the same address may reach another node, as it does behind a load
   * balancer.
   */
  mayBeBalancer({ origins, isNodeLocal }: PreparedRequest): boolean {
    return this.#isServing && !isNodeLocal && origins.length === 1 && origins === this.#origins;
  }

  /**
   * Returns where an attempt goes. In the usual case, that needs no request, and the result is not a promise.
   *
   * @throws {@link VaultError} if an active node is needed and there is none, or if the server has no
   *   namespaces. Nothing was sent.
   */
  findTarget(choice: Choice): Target | Promise<Target> {
    const { request, count } = choice;
    if (request.namespace === '' || request.isNodeLocal || this.#namespaces.passed)
      return this.#route(choice, {});
    const exchange = exchangeOf(request, this.nodes.current(request.origins), count);
    return this.#routeAfter(this.#namespaces.check(this.#probes, request, exchange), choice, {});
  }

  /** Returns the listener for an attempt that stalls, if the client has another node to turn to. */
  watch(request: PreparedRequest, origin: string, mayAbandon: () => boolean): OnStall | undefined {
    return this.#hasChoice(request) ? watchStall(origin, this.nodes, this.#active, mayAbandon) : undefined;
  }

  /** Call this when {@link findTarget} has thrown. `node` was the current one. */
  foundNoTarget({ origins }: PreparedRequest, error: VaultError, node: string): void {
    if (isNodeFailure(error)) this.nodes.failOver(origins, node);
  }

  /**
   * Call this when an attempt was aborted or has timed out. That counts only if its node has sent nothing else.
   *
   * @param responsesBefore - The number of that node's responses when the attempt began.
   */
  unanswered(request: PreparedRequest, origin: string, responsesBefore: number): void {
    if (this.nodes.responses(origin) !== responsesBefore) return;
    const { origins, isStatusRead } = request;
    if (this.#hasChoice(request)) this.#suspect(origin);
    if (!isStatusRead || origins.length === 1) return;
    // A request about a node cannot go around it, so the client fails over once a probe has timed out too.
    void this.#probes.leader(origin, { isSuspect: true }).then(view => {
      if (view === 'timed-out') this.nodes.failOver(origins, origin);
    });
  }

  /** Call this for each response to an attempt or a probe, whatever its status. */
  responded(origin: string): void {
    this.hasResponded = true;
    this.nodes.responded(origin);
  }

  /** Call this after a successful request. Later requests must see what it wrote. */
  succeeded(request: PreparedRequest, target: Target, response: TransportResponse, body: unknown): void {
    const { writes, isNodeLocal } = request;
    const { origin, index, search } = target;
    const needsRecentData = this.#needsRecentData(request);
    this.#isServing ||= !isNodeLocal;
    if (needsRecentData || search !== undefined || request.namespace !== '') this.#probes.requestSucceeded();
    if (writes ? !isNodeLocal : createdSomething(body)) {
      // Only the node that was active during the write is certain to have it.
      if (search?.result?.is === 'found' && search.result.origin === origin) search.writeCount++;
      this.consistency.recordWrite(origin, this.#origins, response.header('x-vault-index'), index);
    } else if (needsRecentData) {
      this.consistency.recordRead(origin, response.header('x-vault-index'), index);
    }
  }

  /** Call this after an attempt that was sent has failed, or was redirected. */
  failed(request: PreparedRequest, { applied, cause, error }: Attempt, { origin, start }: Target): void {
    if (cause === 'forwarding-disabled') this.consistency.mayRequestForwarding = false;
    if (request.writes && !request.isNodeLocal && applied !== 'no')
      this.consistency.recordWriteWithoutIndex(start, this.#origins);
    if (cause === 'redirected' || cause === 'not-active') {
      this.#active.forget();
      return;
    }
    // A gateway that rejects ordinary requests too may have blocked the probes only temporarily, so their
    // results are discarded.
    if (error.code === 'PROTOCOL' || error.code === 'REDIRECT_REFUSED') this.#probes.forget(origin);
    if (cause !== 'election' && !isNodeFailure(error)) return;
    this.#probes.forget(origin);
    // An attempt is abandoned because of the last search, so that is up to date.
    if (cause !== 'abandoned') this.#active.forget();
    this.nodes.failOver(request.origins, start);
  }

  /** Call this with the last attempt of a request that has failed. */
  gaveUp({ cause }: Attempt): void {
    if (cause === 'sealed') this.#isServing = false;
  }

  #route(choice: Choice, lookedUp: LookedUp): Target | Promise<Target> {
    const { request, history } = choice;
    const { search } = lookedUp;
    const hasChoice = this.#hasChoice(request);
    const origin =
      search?.result?.is === 'missing' ? search.result.origin : this.nodes.current(request.origins);
    const requirement = this.#requirement(request, origin);
    const isAtRisk = request.repeat !== 'safe' && request.reads !== 'any';
    const situation: Situation = {
      hasChoice,
      isAtRisk,
      standbysForward: this.#probes.isVault,
      isSuspect: this.nodes.isSuspect(origin),
      metFailedNode: metFailedNode(history),
      failedAtActive: search?.result?.is === 'found' && hasFailedAt(search.result.origin, history),
      isUnchecked: hasChoice && isAtRisk && lookedUp.isChecked !== true && !this.nodes.isChecked(origin),
      isUnidentified: lookedUp.isIdentified !== true && this.#needsIdentity(choice, origin),
      needsActive: !requirement.isMetByStandby,
      active: search?.result?.is,
    };
    switch (chooseRoute(situation)) {
      case 'send-to-current':
        return targetOf(request, origin, requirement.headers, requirement, search);
      case 'send-to-active':
        return this.#targetAtActive(choice, search as Search);
      case 'check':
        return this.#routeAfter(this.#check(origin), choice, { ...lookedUp, isChecked: true });
      case 'identify':
        return this.#routeAfter(this.#identify(request, origin), choice, { ...lookedUp, isIdentified: true });
      case 'find-active': {
        const next = { ...lookedUp, search: this.#searchFor(choice, situation) };
        if (next.search.result !== undefined) return this.#route(choice, next);
        return this.#routeAfter(next.search.done, choice, next);
      }
      case 'await-election':
        throw noActiveNode(choice, origin);
    }
  }

  /** Returns an earlier search for the active node if this attempt can rely on it, and otherwise starts one. */
  #searchFor({ request, history, isOnlyAttempt }: Choice, situation: Situation): Search {
    const { isAtRisk, standbysForward, needsActive } = situation;
    // The node that an earlier search found may have stepped down, and then serves its own copy of the data.
    const ownWrites = needsActive || !standbysForward;
    const needsNew = (ownWrites && request.reads === 'leader') || (isAtRisk && isOnlyAttempt);
    const needs = { recent: isAtRisk, ownWrites, isRetry: history.length > 0 };
    return (needsNew ? undefined : this.#active.usable(needs)) ?? this.#active.confirm();
  }

  async #check(origin: string): Promise<void> {
    if (!(await this.#active.check(origin))) this.#suspect(origin);
  }

  /** Makes the next request search for the active node, which also probes this one. */
  #suspect(origin: string): void {
    if (this.nodes.isSuspect(origin)) return;
    this.nodes.markSuspect(origin);
    this.#active.forget();
  }

  async #routeAfter(lookup: Promise<unknown>, choice: Choice, lookedUp: LookedUp): Promise<Target> {
    const { call } = choice.request;
    await waitForBackground(lookup, { signal: call.signal, where: describeRequest(call) });
    return await this.#route(choice, lookedUp);
  }

  #targetAtActive({ request, history }: Choice, search: Search): Target {
    const { origin } = search.result as { readonly origin: string };
    const requirement = this.#requirement(request, origin);
    const { headers } = requirement;
    // An address that has just been found active and still redirects is that of a load balancer. The standbys
    // behind it must be allowed to forward.
    const allowsForwarding = history.some(({ cause }) => cause === 'not-active');
    const all = allowsForwarding ? headers : { ...headers, [noForwarding]: 'true' };
    return targetOf(request, origin, all, requirement, search);
  }

  #requirement(request: PreparedRequest, origin: string): Requirement {
    if (!this.#needsRecentData(request)) return noRequirement;
    const facts = this.#factsOf(request, origin);
    return this.consistency.requirement(origin, request, facts, this.#probes.isVault);
  }

  /** Behind a load balancer, the failure of one node does not outdate what another has reported. */
  #factsOf({ origins }: PreparedRequest, origin: string): NodeInfo | undefined {
    return origins.length === 1 ? this.#probes.lastFacts(origin) : this.#probes.knownFacts(origin);
  }

  #needsIdentity({ request, history }: Choice, origin: string): boolean {
    if (!this.#needsRecentData(request)) return false;
    // Probes between attempts would take the turns of the other nodes at a round-robin load balancer, so that
    // every retry could reach the node that failed.
    const facts = history.length > 0 ? this.#factsOf(request, origin) : this.#probes.knownFacts(origin);
    if (facts !== undefined) return this.#needsStorage(request, facts);
    return this.consistency.dependsOnNode(origin, request.origins, request.reads);
  }

  /** The index that makes a standby forward depends on the storage backend, which a write would reveal. */
  #needsStorage({ reads }: PreparedRequest, { obeysIndex, cluster }: NodeInfo): boolean {
    if (reads !== 'leader' || !obeysIndex) return false;
    return cluster !== undefined && !this.consistency.knowsStorageOf(cluster);
  }

  async #identify(request: PreparedRequest, origin: string): Promise<void> {
    const probes = this.#probes;
    const pendingFacts = probes.facts(origin);
    // Both probes are sent at once, so that a slow link delays the request only once.
    const pendingStorage = request.reads === 'leader' ? probes.storage(origin) : undefined;
    let facts = await pendingFacts;
    // If only the health probe has failed, a load balancer may have sent it to a node that is down or sealed.
    const isUnknown = facts !== 'blocked' && request.origins.length === 1 && !probes.lastFacts(origin);
    if (isUnknown && (await pendingStorage) !== undefined) facts = await probes.facts(origin);
    if (typeof facts !== 'object' || facts.cluster === undefined) return;
    const storage = this.#needsStorage(request, facts) ? await pendingStorage : undefined;
    if (storage !== undefined) this.consistency.recordStorage(facts.cluster, storage);
  }

  #needsRecentData({ reads }: PreparedRequest): boolean {
    return reads === 'leader' || (reads === 'own-writes' && this.consistency.writeCount > 0);
  }

  /** Returns whether the client may send this request to any of several nodes. */
  #hasChoice({ origins, isNodeLocal }: PreparedRequest): boolean {
    return origins.length > 1 && origins === this.#origins && !isNodeLocal;
  }
}

function metFailedNode(history: readonly Attempt[]): boolean {
  return history.at(-1)?.cause === 'sealed' || history.some(({ cause }) => cause === 'abandoned');
}

function hasFailedAt(origin: string, history: readonly Attempt[]): boolean {
  return history.some(
    ({ cause, error }) =>
      error.node === origin && (cause === 'sealed' || cause === 'unreachable' || cause === 'gateway'),
  );
}

function targetOf(
  { path }: PreparedRequest,
  origin: string,
  headers: Target['headers'],
  { index }: Requirement,
  search: Search | undefined,
): Target {
  return { origin, path, start: origin, redirects: 0, headers, index, search };
}

function noActiveNode({ request, count }: Choice, node: string): RequestFailedError {
  const exchange = exchangeOf(request, node, count);
  const problem = `none of ${request.origins.join(', ')} is active; an election is under way, or too few nodes are unsealed`;
  const details = { ...exchange, unsent: true, retryable: true };
  return new RequestFailedError('NO_ACTIVE_NODE', `${describeRequest(exchange)}: ${problem}`, details);
}

/** Returns whether the next request should go to another node. */
function isNodeFailure(error: VaultError): boolean {
  return (
    ['NETWORK', 'TIMEOUT', 'NO_ACTIVE_NODE', 'SEALED'].includes(error.code) ||
    isGatewayFailure(error) ||
    lacksEncryptionKey(error)
  );
}

/** Returns whether a read created a lease, a token or a wrapping token. */
function createdSomething(body: unknown): boolean {
  const { lease_id, auth, wrap_info } = (body ?? {}) as Partial<Envelope>;
  return Boolean(lease_id || auth || wrap_info);
}
