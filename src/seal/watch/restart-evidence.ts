import type { CloseCause, ConnectionKind, ConnectionWatch } from '../../http/connection-watch.ts';
import type { Poll } from './poll-node.ts';

/** What is known of a node's process since the node was last unsealed, if nothing shows a restart. */
export type Continuity =
  /** Every response arrived on one connection. Unless that ends at an HTTP proxy, the process is the same. */
  | 'same-connection'
  | 'new-connection'
  | 'failed-polls'
  /** The transport does not report its connections. */
  | 'unobserved';

/** A proxy can fail a single request to a running node, so it takes this many in a row to count as downtime. */
const undeliveredLimit = 3;

/** This many quick polls take ten seconds. */
const shortOutagePolls = 100;

/** How long a node must be unreachable to count as down. A shorter gap is more likely a network problem. */
const unreachableLimitMs = 10_000;

/** How long closed connections prove nothing after the peer has closed one without a restart. */
const distrustMs = 3_600_000;

/** Decides from a node's polls and their connection whether its process has exited. It does no I/O. */
export class RestartEvidence implements ConnectionWatch {
  continuity: Continuity = 'unobserved';
  /** The number of consecutive polls that a proxy could not deliver. */
  #undelivered = 0;
  #unreachableSinceMs: number | undefined;
  /** A close that may be a restart. The next response decides. */
  #close: Exclude<CloseCause, 'routine'> | undefined;
  /** True if no response has arrived since the last close of any cause. */
  #isCloseLatest = false;
  #connection: ConnectionKind | undefined;
  #distrustedUntilMs = Number.NEGATIVE_INFINITY;

  responded(connection: ConnectionKind): void {
    this.#connection = connection;
    this.#isCloseLatest = false;
    if (connection !== 'same' && this.continuity === 'same-connection') this.continuity = 'new-connection';
  }

  closed(cause: CloseCause): void {
    if (cause !== 'routine') this.#close = cause;
    this.#isCloseLatest = true;
  }

  /** True if the connection was closed since the last response, and a restart may be the cause. */
  get hasLostConnection(): boolean {
    return this.#close !== undefined;
  }

  /**
   * True while undelivered polls may be a short outage of the proxy. The end of one has to be seen at once, or a
   * seal soon after it would pass for a restart.
   */
  get needsConfirmation(): boolean {
    return this.#undelivered > 0 && this.#undelivered < shortOutagePolls;
  }

  /** Records that the node is unsealed, which is the state that later polls are compared with. */
  unsealed(): void {
    this.continuity = this.#connection === undefined ? 'unobserved' : 'same-connection';
  }

  /** Records a poll, and returns whether the node is down or has been since its previous response. */
  record({ outcome, status }: Poll, startedMs: number, nowMs: number): boolean {
    this.#undelivered = outcome === 'undelivered' ? this.#undelivered + 1 : 0;
    const isUnreachable = outcome === 'unreachable' || outcome === 'undelivered';
    this.#unreachableSinceMs = isUnreachable ? (this.#unreachableSinceMs ?? startedMs) : undefined;
    if (status !== undefined) return this.#wasClosedByRestart(status.sealed, nowMs);
    this.continuity = 'failed-polls';
    // An idle timeout can fail the poll that crosses it, but not the next one, which has a new connection.
    if (this.#isCloseLatest && this.#undelivered > 1) this.#close ??= 'unexpected';
    const isDown =
      outcome === 'down' ||
      this.#undelivered >= undeliveredLimit ||
      nowMs - (this.#unreachableSinceMs ?? nowMs) >= unreachableLimitMs;
    if (isDown) this.#close = undefined;
    return isDown;
  }

  #wasClosedByRestart(isSealed: boolean, nowMs: number): boolean {
    // This response left the node before the connection was closed.
    if (this.#isCloseLatest) return false;
    const close = this.#close;
    this.#close = undefined;
    if (close !== 'unexpected') return close === 'exit';
    // A proxy that is reloaded, or limits the age of connections, also closes those of a running node.
    // A restarted server cannot resume a TLS session, so a resumed one shows that the peer has kept running.
    if (!isSealed || this.#connection === 'resumed') this.#distrustedUntilMs = nowMs + distrustMs;
    return nowMs >= this.#distrustedUntilMs;
  }
}
