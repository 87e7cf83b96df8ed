import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { lacksEncryptionKey } from '../errors/error-from-response.ts';
import { isGatewayFailure } from '../errors/intermediary.ts';
import type { PreparedRequest } from '../request/prepare.ts';
import type { Attempt } from '../retry/attempt.ts';
import type { TransportResponse } from '../transport.ts';
import type { Consistency, Target } from './consistency.ts';
import { NamespaceCheck } from './namespace-check.ts';
import { NodeProbes, type QueryNode } from './node-probes.ts';

interface Success {
  readonly node: string;
  readonly target: Target | undefined;
  readonly response: TransportResponse;
  readonly body: unknown;
}

interface FailurePlace {
  /** The node that the attempt was sent to. */
  readonly start: string;
  /** The node where it failed, after redirects. */
  readonly node: string;
  readonly target: Target | undefined;
  /** {@link Router.turn} when the attempt began. */
  readonly turn: number;
}

/**
 * Chooses the node for each attempt, and learns from its outcome: failover, and read-your-writes consistency.
 */
export class Router {
  readonly consistency: Consistency;
  /** Counts the failovers. Requests go to the address at this position, modulo the number of addresses. */
  turn = 0;
  /** True after the first response: at least one address is right. */
  hasResponded = false;
  /** True from a successful request until one ends with `SEALED`. */
  #isServing = false;
  readonly #origins: readonly string[];
  readonly #probes: NodeProbes;
  readonly #namespaces = new NamespaceCheck();

  constructor(origins: readonly string[], consistency: Consistency, queryNode: QueryNode) {
    this.#origins = origins;
    this.consistency = consistency;
    this.#probes = new NodeProbes(queryNode);
  }

  /**
   * Returns whether another attempt at the same address may reach another node, as it does behind a load
   * balancer.
   */
  mayBeBalancer({ origins, isNodeLocal }: PreparedRequest): boolean {
    return this.#isServing && !isNodeLocal && origins.length === 1 && origins === this.#origins;
  }

  /** Returns false if the current node can serve the request as it is, which is the usual case. */
  needsTarget(request: PreparedRequest): boolean {
    return this.#needsRecentData(request) || this.#needsNamespaceCheck(request);
  }

  /**
   * @throws {@link VaultError} if an active node is needed and there is none, or if the server has no
   *   namespaces. Nothing was sent.
   */
  async findTarget(request: PreparedRequest, exchange: Exchange): Promise<Target | undefined> {
    const { origins, reads, call } = request;
    const probes = this.#probes;
    const wait = <Value>(work: Promise<Value>): Promise<Value> =>
      waitFor(work, { signal: call.signal, where: describeRequest(exchange) });
    if (this.#needsNamespaceCheck(request)) await wait(this.#namespaces.check(probes, request, exchange));
    if (!this.#needsRecentData(request)) return undefined;
    const target = this.consistency.target({ exchange, origins, reads, probes });
    return 'then' in target && call.signal !== undefined ? await wait(target) : target;
  }

  /** Call this when {@link findTarget} has thrown. */
  foundNoTarget(request: PreparedRequest, error: VaultError, turn: number): void {
    if (isNodeFailure(error)) this.#failOver(request, turn);
  }

  /** Call this after a redirect. If the target was the active node, it has stepped down. */
  redirected(target: Target | undefined): void {
    if (target?.search !== undefined) this.consistency.forgetActive();
  }

  /** Call this after a successful request. Later requests must see what it wrote. */
  succeeded(
    { writes, isNodeLocal, namespace }: PreparedRequest,
    { node, target, response, body }: Success,
  ): void {
    this.#isServing ||= !isNodeLocal;
    if (target !== undefined || namespace !== '') this.#probes.requestSucceeded();
    if (writes ? !isNodeLocal : createdSomething(body))
      this.consistency.recordWrite(node, response.header('x-vault-index'), target);
    else if (target !== undefined)
      this.consistency.recordRead(node, response.header('x-vault-index'), target);
  }

  /** Call this after an attempt that was sent has failed. */
  failed(request: PreparedRequest, { applied, cause, error }: Attempt, place: FailurePlace): void {
    const { start, node, target, turn } = place;
    if (cause === 'forwarding-disabled') this.consistency.mayRequestForwarding = false;
    // A gateway that rejects ordinary requests too may have blocked the probes only temporarily, so their
    // results are discarded.
    if (error.code === 'PROTOCOL' || error.code === 'REDIRECT_REFUSED') this.#probes.forget(node);
    // A sealed node may have been the leader, so the retry of a write also looks for the active node.
    if (request.writes && !request.isNodeLocal && (applied !== 'no' || cause === 'sealed'))
      this.consistency.recordUncertainWrite(start);
    if (!isNodeFailure(error)) return;
    this.#probes.forget(node);
    this.consistency.forgetActive();
    if (target?.search === undefined) this.#failOver(request, turn);
  }

  /** Call this with the last attempt of a request that has failed. */
  gaveUp({ cause }: Attempt): void {
    if (cause === 'sealed') this.#isServing = false;
  }

  /** Sends the following requests to the next node, unless another request has already failed over. */
  #failOver({ origins }: PreparedRequest, from: number): void {
    if (origins.length > 1 && this.turn === from) this.turn++;
  }

  #needsRecentData({ reads }: PreparedRequest): boolean {
    return reads === 'leader' || (reads === 'own-writes' && this.consistency.hasWritten);
  }

  #needsNamespaceCheck({ namespace, isNodeLocal }: PreparedRequest): boolean {
    return namespace !== '' && !isNodeLocal && !this.#namespaces.passed;
  }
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
