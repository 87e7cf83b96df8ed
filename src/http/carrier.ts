import type { Clock, Random } from '../core/clock.ts';
import { isVaultError, type VaultError } from '../core/errors.ts';
import { notify } from '../core/notify.ts';
import { sleep } from '../core/wait.ts';
import { errorFromResponse, type ResponseError } from './errors/error-from-response.ts';
import { calledOffUnsent, failureFromTransport, RequestFailedError } from './errors/failures.ts';
import { isBlocked } from './errors/intermediary.ts';
import type { Call, HttpEvent, Reply, TokenAuthority } from './request/call.ts';
import { asksToWrap, checkNamespace, mergeHeaders } from './request/headers.ts';
import { bodyOf, headersOf, type Outgoing, prepare } from './request/prepare.ts';
import { readCreates } from './request/read-creates.ts';
import { changes, parseRoute } from './request/route.ts';
import { type Answer, readAnswer } from './response/read-response.ts';
import { mayHaveArrived, type RetryOptions } from './retry/backoff.ts';
import { type FailedTry, Tries } from './retry/tries.ts';
import { Consistency, type Reads, type Way } from './routing/consistency.ts';
import { failsNode, LeaderGoneError, leaderOutOfReach, notPassedOn } from './routing/node-failures.ts';
import type { AskNode } from './routing/node-questions.ts';
import { followRedirect, isRedirect, maxRedirects, RedirectRefusedError } from './routing/redirects.ts';
import { NodeSelector } from './routing/router.ts';
import type { Transport, TransportRequest, TransportResponse } from './transport.ts';

export type { Call, HttpEvent, RawBody, Reply, TokenAuthority } from './request/call.ts';

export interface CarrierOptions {
  readonly transport: Transport;
  /**
   * The addresses of the nodes. Requests go to one until it fails, then to the next. Redirects may lead only to
   * these.
   */
  readonly origins: readonly string[];
  readonly headers?: Call['headers'];
  readonly timeoutMs: number;
  readonly retry: RetryOptions & {
    /** Retry for `forMs` even if no node has answered yet. */
    readonly beforeContact?: boolean;
  };
  readonly clock: Clock;
  readonly random: Random;
  readonly onEvent: ((event: HttpEvent) => void) | undefined;
}

/** The settings of the client that sends a request. */
interface Sender {
  readonly authority?: TokenAuthority | undefined;
  readonly namespace?: string | undefined;
  readonly origins?: readonly string[] | undefined;
  readonly reads?: Reads | undefined;
}

/** What can change from one attempt to the next. */
interface Try {
  readonly token: string | undefined;
  readonly attempt: number;
  readonly reads: Reads;
}

/** A healthy node answers a question about itself in less time. */
const longestAskMs = 2000;

/** The node and path that an attempt has reached. */
interface Place {
  readonly origin: string;
  readonly path: string;
}

/**
 * Sends a request to a node that can serve it. Follows redirects within the cluster, retries where that does no harm,
 * and throws an error when the server refuses.
 */
export class Carrier {
  readonly options: CarrierOptions;
  readonly #allowed: Set<string>;
  readonly #selector: NodeSelector;
  #preferred = 0;
  /** True after the first answer: at least one address is right. */
  #reached = false;
  /** True from a successful request until one ends with `SEALED`. */
  #serving = false;

  constructor(options: CarrierOptions, selector?: NodeSelector) {
    this.options = options;
    this.#allowed = new Set(options.origins);
    const ask: AskNode = async (route, origin) => await this.#askNode(route, origin);
    this.#selector = selector?.withNodes(ask) ?? new NodeSelector(ask, new Consistency(options.clock));
  }

  /** Returns a carrier for other nodes, with the same settings and connections. */
  withOrigins(origins: readonly string[]): Carrier {
    const { options } = this;
    const changed: CarrierOptions = {
      ...options,
      origins,
      get onEvent() {
        return options.onEvent;
      },
    };
    return new Carrier(changed, this.#selector);
  }

  /** Sends a request. `sender` supplies the token, namespace and nodes if the call has none. */
  async carry(call: Call, sender: Sender = call): Promise<Reply> {
    const authority = call.authority ?? sender.authority;
    const namespace = checkNamespace(call.namespace ?? sender.namespace ?? '');
    const ownNodes = call.origins ?? sender.origins;
    const origins = ownNodes ?? this.options.origins;
    const parsed = parseRoute(call.route);
    const outgoing = prepare(parsed, call, { namespace, origins, timeoutMs: this.options.timeoutMs });
    // Callers that name a node want its own data. Standbys of OpenBao cannot wrap answers.
    const ownReads = asksToWrap(outgoing.headers) ? 'leader' : (sender.reads ?? 'own-writes');
    const reads = ownNodes !== undefined || outgoing.ofNode ? 'any' : ownReads;
    let tries: Tries | undefined;
    let askedAuthority = false;
    let droppedHeader = false;
    let lost = false;
    let mayBeForwarded = false;

    for (let attempt = 1, extra = 0; ; attempt++) {
      const current = authority?.current(call.signal);
      const token = typeof current === 'object' ? await current : current;
      let error: FailedTry;
      try {
        return await this.#once(call, outgoing, { token, attempt, reads });
      } catch (thrown) {
        if (!isVaultError(thrown)) throw thrown;
        error = thrown;
      } finally {
        if (token !== undefined) authority?.settled?.(token);
      }
      if (error.code === 'PERMISSION_DENIED' && token !== undefined && !askedAuthority) {
        askedAuthority = true;
        if (await authority?.refused?.(token, error as ResponseError, call.signal)) {
          extra++;
          continue;
        }
      }
      if (!droppedHeader && this.#selector.dropsRefusedHeader(error)) {
        droppedHeader = true;
        extra++;
        continue;
      }
      tries ??= this.#tries(call, outgoing, ownNodes === undefined);
      const isRefusal = !error.retryable && error.code !== 'SEALED';
      // If a retry is refused, the earlier attempt may have been carried out: a standby does not always know.
      lost ||= call.findLost !== undefined && (isRefusal ? attempt - extra > 1 : mayHaveArrived(error));
      mayBeForwarded ||= error instanceof LeaderGoneError;
      if (!isRefusal || !lost) {
        const delayMs = this.#delayAfter(tries, error, attempt - extra, lost);
        this.#tell({ type: 'retry', route: call.route, attempt, delayMs, code: error.code });
        if (delayMs > 0) await sleep(this.options.clock, delayMs, { signal: call.signal, where: call.route });
      }
      if (!lost && !mayBeForwarded) continue;
      const body = await findLost(call, error, lost);
      if (body !== undefined)
        return { status: 200, body, stream: undefined, node: origins[0] as string, header: () => undefined };
      if (isRefusal) throw error;
    }
  }

  #tries(call: Call, outgoing: Outgoing, ofCluster: boolean): Tries {
    const { retry, clock, random } = this.options;
    const repeat =
      call.repeat ?? (changes(outgoing.method) || readCreates(call.route, outgoing.path) ? 'unsent' : 'safe');
    const patient = ofCluster && (this.#reached || retry.beforeContact === true);
    const [nodes, waits] = [outgoing.origins.length, call.retryWaits !== false];
    const mayBeBalancer = this.#mayBeBalancer(outgoing);
    const writes = changes(outgoing.method);
    return new Tries({ retry, repeat, writes, nodes, patient, mayBeBalancer, waits, clock, random });
  }

  #delayAfter(tries: Tries, error: FailedTry, attempt: number, lost: boolean): number {
    try {
      return tries.delayAfter(error, attempt, lost);
    } catch (last) {
      if (error.code === 'SEALED') this.#serving = false;
      throw last;
    }
  }

  /** Returns whether another attempt at the same address may reach another node, which can serve it. */
  #mayBeBalancer({ origins, ofNode }: Outgoing): boolean {
    return this.#serving && !ofNode && origins.length === 1 && origins === this.options.origins;
  }

  /** Makes one attempt, and follows its redirects. */
  async #once(call: Call, outgoing: Outgoing, { token, attempt, reads }: Try): Promise<Reply> {
    const { transport } = this.options;
    const { origins } = outgoing;
    const turn = this.#preferred;
    const first = origins[turn % origins.length] as string;
    const way = this.#selector.isNeeded(outgoing, reads)
      ? await this.#findWay(call, outgoing, { attempt, reads, turn })
      : undefined;
    const headers = mergeHeaders(this.options.headers, headersOf(call, outgoing, token, way?.headers));
    const start = way?.origin ?? first;
    let place: Place = { origin: start, path: outgoing.path };

    for (let hops = 0; ; hops++) {
      const startedMs = this.#now();
      const exchange = { route: call.route, node: place.origin, attempts: attempt };
      let carried = false;
      let ofStandby = false;
      try {
        if (call.signal?.aborted) throw calledOffUnsent(call.signal, exchange);
        const request: TransportRequest = {
          method: outgoing.method,
          origin: place.origin,
          path: place.path,
          headers,
          body: bodyOf(call, outgoing),
          signal: call.signal,
          streams: call.expect === 'stream',
          timeoutMs: outgoing.timeoutMs,
          maxTextBytes: outgoing.maxTextBytes,
          totalTimeoutMs: outgoing.totalTimeoutMs,
          onCertificate: call.onCertificate,
        };
        carried = true; // from here on, what fails is the transport
        const response = await transport(request);
        const streams = call.expect === 'stream' && response.status >= 200 && response.status < 300;
        const text = streams ? undefined : await response.text();
        carried = false;
        this.#reached = true;
        if (response.status < 300 || !isRedirect(response.status)) {
          return this.#conclude(call, { response, text, exchange, outgoing, headers }, way, startedMs);
        }
        if (way?.search !== undefined) this.#selector.activeNodeLeft();
        ofStandby = response.status === 307 && (way?.headers !== undefined || this.#mayBeBalancer(outgoing));
        place = this.#redirected(call, response, place, hops);
      } catch (thrown) {
        const failure = carried ? failureFromTransport(thrown, { ...exchange, signal: call.signal }) : thrown;
        if (!isVaultError(failure)) throw failure;
        const error =
          ofStandby && failure instanceof RedirectRefusedError
            ? notPassedOn(failure, exchange)
            : hops > 0
              ? leaderOutOfReach(failure, call.route, start, place.origin)
              : failure;
        if (error instanceof RequestFailedError || error instanceof RedirectRefusedError) {
          const { route, node } = exchange;
          const durationMs = this.#now() - startedMs;
          this.#tell({ type: 'failure', route, node, attempt, durationMs, code: error.code });
        }
        this.#selector.failed(outgoing, error, error instanceof LeaderGoneError ? start : place.origin);
        if (failsNode(error)) {
          this.#selector.nodeFailed(place.origin);
          if (way?.search === undefined) this.#moveOn(turn, origins.length);
        }
        throw error;
      }
    }
  }

  async #findWay(
    { route, signal }: Call,
    outgoing: Outgoing,
    { attempt, reads, turn }: Pick<Try, 'attempt' | 'reads'> & { readonly turn: number },
  ): Promise<Way | undefined> {
    const { origins } = outgoing;
    const node = origins[turn % origins.length] as string;
    try {
      return await this.#selector.find(outgoing, { route, node, attempts: attempt, reads, signal });
    } catch (error) {
      if (isVaultError(error) && failsNode(error)) this.#moveOn(turn, origins.length);
      throw error;
    }
  }

  #redirected(call: Call, response: TransportResponse, from: Place, hops: number): Place {
    if (hops >= maxRedirects)
      throw new RedirectRefusedError(`${call.route}: more than ${maxRedirects} redirects in a row`);
    const to = followRedirect(call.route, from, response.header('location'), this.#allowed);
    this.#tell({ type: 'redirect', route: call.route, from: from.origin, to: to.origin });
    return to;
  }

  /** Returns the reply, or throws the error that the answer stands for. */
  #conclude(call: Call, answer: Answer, way: Way | undefined, startedMs: number): Reply {
    const { body, warnings, result } = readAnswer(call, answer, this.options.clock);
    const { status } = answer.response;
    if (status >= 200 && status < 300) {
      this.#serving ||= !answer.outgoing.ofNode;
      this.#selector.succeeded(answer, way, body);
    }
    const { route, node, attempts: attempt } = answer.exchange;
    const durationMs = this.#now() - startedMs;
    this.#tell({ type: 'response', route, node, attempt, durationMs, status, warnings });
    if (result instanceof Error) throw result;
    return result;
  }

  /** Asks a node about itself. This causes no events. */
  async #askNode(route: string, origin: string): Promise<unknown> {
    const options = { ...this.options, onEvent: undefined };
    const timeoutMs = Math.min(longestAskMs, options.timeoutMs);
    const accept = route === 'GET /sys/health' ? isStateOfNode : undefined;
    const call = { route, origins: [origin], repeat: 'never', timeoutMs, accept } as const;
    const { status, body } = await new Carrier(options).carry(call);
    if (status < 300 || 'version' in Object(body)) return body;
    // Rate limits and gateways use the same statuses.
    throw errorFromResponse({
      route,
      node: origin,
      attempts: 1,
      status,
      errors: [],
      warnings: [],
      requestId: undefined,
    });
  }

  /** Returns the time if there is an observer, and 0 otherwise. */
  #now(): number {
    return this.options.onEvent === undefined ? 0 : this.options.clock.monotonicMs();
  }

  #tell(event: HttpEvent): void {
    const { onEvent } = this.options;
    if (onEvent !== undefined) notify(onEvent, { ...event, at: new Date(this.options.clock.nowMs()) });
  }

  /** Sends the following requests to the next node, unless another request already did that. */
  #moveOn(from: number, count: number): void {
    if (count > 1 && this.#preferred === from) this.#preferred = from + 1;
  }
}

/** The statuses of `sys/health` for a sealed node and the kinds of standby. */
function isStateOfNode(status: number): boolean {
  return status === 429 || status === 503 || (status >= 472 && status <= 474);
}

/**
 * Returns the lost answer of a request that was carried out.
 *
 * @param mustKnow - If false, a request is sent again where the caller may not look. After a mere redirect, each election
 * would otherwise fail every write of a token that may not read.
 * @throws the failure if that cannot be found out.
 */
async function findLost(call: Call, failure: VaultError, mustKnow: boolean): Promise<unknown> {
  try {
    return await call.findLost?.(failure);
  } catch (error) {
    // After an abort, the next attempt reports it.
    if (!mustKnow && isVaultError(error) && (isBlocked(error) || error.code === 'ABORTED')) return undefined;
    throw failure;
  }
}
