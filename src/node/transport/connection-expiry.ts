import { TransportTimeout } from '../../http/transport.ts';

/**
 * Connections are replaced at this age, because only a new connection picks up a change in DNS or in a load
 * balancer.
 */
export const maxAgeMs = 60_000;

/**
 * These statuses mean that the node cannot serve requests (it is sealed, is a standby, or has no active
 * node), or that a gateway cannot reach it.
 */
const outOfService: ReadonlySet<number> = new Set([307, 408, 472, 473, 502, 503, 504]);

/**
 * Decides when the connections to one address must no longer be reused. Requests in flight are never
 * interrupted.
 *
 * A TCP load balancer keeps existing connections open to a node that it has taken out of rotation. The client
 * cannot tell which connections lead to that node, so all of them expire together.
 */
export class ConnectionExpiry {
  /** Increases with each response. */
  responses = 0;
  #generation = 0;

  /** Call it for each new connection. Returns a function that says whether that connection has expired. */
  track(): (nowMs: number) => boolean {
    const generation = this.#generation;
    const expiresMs = performance.now() + maxAgeMs;
    return nowMs => generation !== this.#generation || nowMs >= expiresMs;
  }

  recordResponse(status: number, text = ''): void {
    this.responses += 1;
    // Most 500 responses concern a single request, so their text decides. A false match only costs new
    // handshakes.
    if (outOfService.has(status) || (status === 500 && /\b(?:sealed|active|leader)/.test(text)))
      this.expireAll();
  }

  /**
   * Call it when a request that was sent times out or is aborted. A caller's deadline is often shorter than the
   * timeout, so an abort counts too, unless another response has arrived in the meantime.
   */
  recordUnanswered(reason: unknown, responsesBefore: number): void {
    if (reason instanceof TransportTimeout || this.responses === responsesBefore) this.expireAll();
  }

  expireAll(): void {
    this.#generation += 1;
  }
}
