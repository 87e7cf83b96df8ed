/** Only a new connection follows a change in DNS or in a load balancer. */
export const greatestAgeMs = 60_000;

/** The node cannot serve (sealed, a standby, no active node), or a gateway cannot reach it. */
const outOfService: ReadonlySet<number> = new Set([307, 408, 472, 473, 502, 503, 504]);

/**
 * Decides which connections to one address get no further request. Requests that are under way are never disturbed.
 *
 * A TCP load balancer leaves open connections with a node that it has taken out. Nothing shows which of them lead to that
 * node, so all expire together.
 */
export class ConnectionExpiry {
  #generation = 0;

  /** Call it for each new connection. Returns a function that says whether that connection has expired. */
  track(): () => boolean {
    const generation = this.#generation;
    const endsMs = performance.now() + greatestAgeMs;
    return () => generation !== this.#generation || performance.now() >= endsMs;
  }

  noteAnswer(status: number, text = ''): void {
    // Most answers with 500 are about one request. A wrong guess only costs handshakes.
    if (outOfService.has(status) || (status === 500 && /\b(?:sealed|active|leader)/.test(text)))
      this.expireAll();
  }

  expireAll(): void {
    this.#generation += 1;
  }
}
