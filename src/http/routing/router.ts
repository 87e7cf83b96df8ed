import type { Clock } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { describeRequest } from '../errors/describe-request.ts';
import { lacksEncryptionKey } from '../errors/error-from-response.ts';
import { RequestFailedError } from '../errors/failures.ts';
import { isGatewayFailure } from '../errors/intermediary.ts';
import { exchangeOf, type PreparedRequest } from '../request/prepare.ts';
import type { Attempt } from '../retry/attempt.ts';
import type { OnStall, TransportResponse } from '../transport.ts';
import { ActiveNodeCache, type Search } from './active-node-cache.ts';
import { chooseRoute } from './choose-route.ts';
import { type Consistency, noRequirement, type Requirement } from './consistency.ts';
import { NamespaceCheck } from './namespace-check.ts';
import { NodeProbes, type QueryNode } from './node-probes.ts';
import { NodeStates } from './node-states.ts';
import { noForwarding, type Target } from './target.ts';
import { watchStall } from './watch-stall.ts';

/** An attempt for which a node is being chosen. */
export interface Choice {
  readonly request: PreparedRequest;
  readonly count: number;
  /** The earlier attempts of the request. */
  readonly history: readonly Attempt[];
}

/** What has been looked up for one attempt so far. */
interface LookedUp {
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
    return this.#mayLeave(request) ? watchStall(origin, this.nodes, this.#active, mayAbandon) : undefined;
  }

  /** Call this when {@link findTarget} has thrown. */
  foundNoTarget({ origins }: PreparedRequest, error: VaultError, node: string): void {
    if (isNodeFailure(error)) this.nodes.failOver(origins, node);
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
      this.consistency.recordWrite(origin, response.header('x-vault-index'), index);
    } else if (needsRecentData) {
      this.consistency.recordRead(origin, response.header('x-vault-index'), index);
    }
  }

  /** Call this after an attempt that was sent has failed, or was redirected. */
  failed(request: PreparedRequest, { applied, cause, error }: Attempt, { origin, start }: Target): void {
    if (cause === 'forwarding-disabled') this.consistency.mayRequestForwarding = false;
    if (request.writes && !request.isNodeLocal && applied !== 'no')
      this.consistency.recordWriteWithoutIndex(start);
    if (cause === 'redirected' || cause === 'not-active') {
      this.#active.forget();
      return;
    }
    const isUnanswered = error.code === 'TIMEOUT' || (error.code === 'ABORTED' && error.unsent !== true);
    if (isUnanswered && this.#mayLeave(request)) {
      this.nodes.markSuspect(origin);
      this.#active.forget();
    }
    // A gateway that rejects ordinary requests too may have blocked the probes only temporarily, so their
    // results are discarded.
    if (error.code === 'PROTOCOL' || error.code === 'REDIRECT_REFUSED') this.#probes.forget(origin);
    if (cause !== 'election' && !isNodeFailure(error)) return;
    this.#probes.forget(origin);
    this.#active.forget();
    this.nodes.failOver(request.origins, start);
  }

  /** Call this with the last attempt of a request that has failed. */
  gaveUp({ cause }: Attempt): void {
    if (cause === 'sealed') this.#isServing = false;
  }

  #route(choice: Choice, lookedUp: LookedUp): Target | Promise<Target> {
    const { request, history } = choice;
    const { origins, reads, isNodeLocal } = request;
    const origin = this.nodes.current(origins);
    const hasChoice = origins === this.#origins && origins.length > 1 && !isNodeLocal;
    const isSuspect = this.nodes.isSuspect(origin);
    // A request about a node stays there until a probe has shown that the node is silent.
    if (isSuspect && isNodeLocal && this.#mayLeave(request) && this.#active.latest === undefined)
      this.#active.queryAll();

    const requirement = this.#requirement(request, origin);
    const situation = {
      hasChoice,
      avoidsForwarding: request.repeat !== 'safe' && reads !== 'any',
      isInDoubt: isSuspect || history.at(-1)?.cause === 'sealed',
      isUnidentified: lookedUp.isIdentified !== true && this.#needsIdentity(request, origin),
      needsActive: !requirement.isMetByStandby,
      active: lookedUp.search?.result?.is,
    };
    switch (chooseRoute(situation)) {
      case 'send-to-current':
        return targetOf(request, origin, requirement.headers, requirement, lookedUp.search);
      case 'send-to-active':
        return this.#targetAtActive(choice, lookedUp.search as Search);
      case 'identify':
        return this.#routeAfter(this.#identify(request, origin), choice, { ...lookedUp, isIdentified: true });
      case 'find-active': {
        const { avoidsForwarding: recent, needsActive: ownWrites, isInDoubt } = situation;
        // Any earlier search may have found a node that has since missed the writes of other clients.
        const known =
          ownWrites && reads === 'leader' ? undefined : this.#active.usable({ recent, ownWrites });
        const search = known ?? (isInDoubt ? this.#active.queryAll() : this.#active.confirm());
        if (search.result !== undefined) return this.#route(choice, { ...lookedUp, search });
        return this.#routeAfter(search.done, choice, { ...lookedUp, search });
      }
      case 'await-election':
        throw noActiveNode(choice, origin);
    }
  }

  async #routeAfter(lookup: Promise<unknown>, choice: Choice, lookedUp: LookedUp): Promise<Target> {
    const { call } = choice.request;
    await waitFor(lookup, { signal: call.signal, where: describeRequest(call) });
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
    const probes = this.#probes;
    return this.consistency.requirement(origin, request, probes.knownFacts(origin), probes.isVault);
  }

  #needsIdentity(request: PreparedRequest, origin: string): boolean {
    if (!this.#needsRecentData(request)) return false;
    if (this.#probes.knownFacts(origin) !== undefined) return this.#needsStorage(request, origin);
    return this.consistency.dependsOnNode(origin, request.origins, request.reads);
  }

  /** The index that makes a standby forward depends on the storage backend, which a write would reveal. */
  #needsStorage({ reads }: PreparedRequest, origin: string): boolean {
    if (reads !== 'leader') return false;
    const { obeysIndex, cluster } = this.#probes.knownFacts(origin) ?? {};
    return obeysIndex === true && cluster !== undefined && !this.consistency.knowsStorageOf(cluster);
  }

  async #identify(request: PreparedRequest, origin: string): Promise<void> {
    const probes = this.#probes;
    const pendingFacts = probes.facts(origin);
    // Both probes are sent at once, so that a slow link delays the request only once.
    const pendingStorage = request.reads === 'leader' ? probes.storage(origin) : undefined;
    const facts = await pendingFacts;
    if (typeof facts !== 'object' || facts.cluster === undefined) return;
    const storage = this.#needsStorage(request, origin) ? await pendingStorage : undefined;
    if (storage !== undefined) this.consistency.recordStorage(facts.cluster, storage);
  }

  #needsRecentData({ reads }: PreparedRequest): boolean {
    return reads === 'leader' || (reads === 'own-writes' && this.consistency.writeCount > 0);
  }

  /**
   * Returns whether a lack of response to this request is a reason to check its node. Streams and operations on
   * the node itself, such as unsealing, may take long, and must not move the requests that follow them.
   */
  #mayLeave({ origins, isNodeLocal, isStatusRead }: PreparedRequest): boolean {
    return origins.length > 1 && origins === this.#origins && (!isNodeLocal || isStatusRead);
  }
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
