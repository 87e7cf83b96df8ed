/**
 * A standby of OpenBao 2.5 or 2.6 serves requests from its own data, and no header makes it forward them. If a client has no
 * other node to turn to, it can only refuse to send what such a standby would get wrong.
 */
import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { RequestFailedError } from '../errors/failures.ts';
import { addedCheck } from '../request/added-check.ts';
import { healthProbe, infoOf } from './identify-node.ts';
import { type NodeState, observe } from './node-state.ts';
import { longWaitMs, type Probe, type ProbeRequest, type Prober } from './probe.ts';
import { noForwarding } from './target.ts';

/** A load balancer that takes turns among its nodes reaches a standby within this many requests, and one that picks them at random almost always does. */
const maxProbes = 6;

/** An address that follows the active node reaches its predecessor until the load balancer's health check notices. */
const handoverMs = 10_000;

/** `unknown` is the result of a probe that may work next time, and `other` that of one which shows no such node. */
type Reached = 'active' | 'serving standby' | 'other' | 'unknown';

/** What is known about the nodes behind one address. */
export class OldStandbyCheck {
  /** The number of the client's changes that a read at this address is known to see. */
  changes = 0;
  readonly #node: NodeState;
  readonly #prober: Prober;
  #pending: Promise<void> | undefined;
  #reaches: Reached = 'unknown';
  #handoverEndMs = -Infinity;

  constructor(node: NodeState, prober: Prober) {
    this.#node = node;
    this.#prober = prober;
  }

  /** Probes the address. Requests at the same time share the probes. */
  run(changes: number): Promise<void> {
    this.#pending ??= this.#find().then(reaches => {
      this.#pending = undefined;
      if (reaches === 'unknown' && this.#reaches === 'serving standby') return;
      if (reaches === 'serving standby' && this.#reaches === 'active')
        this.#handoverEndMs = this.#prober.clock.monotonicMs() + handoverMs;
      this.#reaches = reaches;
      if (reaches !== 'serving standby') this.changes = changes;
    });
    return this.#pending;
  }

  /** Throws if the last probes with a result have found such a standby. */
  rejectStandby(exchange: Exchange): void {
    if (this.#reaches !== 'serving standby') return;
    const [risk, forReads] = exchange.isRead
      ? ['return old data', `; to accept old data, use reads: 'any'`]
      : ['confirm this removal without applying it', ''];
    const message = `${describeRequest(exchange)}: ${exchange.node} reaches a standby of OpenBao before 2.7, which could ${risk}, so nothing was sent. List every node in "nodes", use the address of the active node, set "disable_standby_reads" on the servers, or upgrade them to 2.7${forReads}`;
    const retryable = this.#prober.clock.monotonicMs() < this.#handoverEndMs;
    const code = retryable ? 'NO_ACTIVE_NODE' : 'UNSUPPORTED_BY_SERVER';
    throw new RequestFailedError(code, message, { ...exchange, unsent: true, retryable });
  }

  async #find(): Promise<Reached> {
    for (let left = this.#reaches === 'active' ? 1 : maxProbes; left > 0; left--) {
      const health = await this.#probe<{ readonly standby?: boolean }>(healthProbe);
      const info = health.hasResult ? infoOf(health) : undefined;
      if (info !== undefined) observe(this.#node, { is: 'info', info });
      if (!info?.ignoresIndex) return health.hasResult ? 'other' : 'unknown';
      if (health.body?.standby) return await this.#kindOfStandby();
    }
    return 'active';
  }

  /**
   * Only a standby that serves requests itself refuses to pass this path on, which also shows through a proxy that follows
   * redirects. The token is one that no node knows, so that a proxy does not add its own.
   */
  async #kindOfStandby(): Promise<Reached> {
    const headers = { [noForwarding]: 'true' };
    for (let left = maxProbes; left > 0; left--) {
      const { error, isPending } = await this.#probe(
        addedCheck({ route: 'GET /sys/host-info', headers, token: 'none' }),
      );
      if (error?.message.includes('cannot forward local-only request')) return 'serving standby';
      if (isPending || error?.retryable) return 'unknown';
      // A standby that forwards redirects it. The active node denies it, if a load balancer has chosen that one.
      if (error?.code !== 'PERMISSION_DENIED') break;
    }
    return 'other';
  }

  async #probe<Body>(request: Omit<ProbeRequest, 'origin'>): Promise<Probe<Body>> {
    const probe = this.#prober.send<Body>({ ...request, origin: this.#node.origin });
    await probe.within(longWaitMs);
    return probe;
  }
}
