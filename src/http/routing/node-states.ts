import type { Clock } from '../../core/clock.ts';

/** What the client has observed of one address. */
interface NodeState {
  /** The number of responses so far, to requests and probes alike. */
  responses: number;
  respondedMs: number;
  /** True if an attempt got no response, and nothing has arrived from this node since. */
  isSuspect: boolean;
  /** True once it has been asked for its role. */
  wasChecked: boolean;
  /** When a probe last timed out here, although another node responded. */
  silentMs: number;
}

/** How long an observation of a node is taken to be still true. */
const validForMs = 5000;

/**
 * Tracks which nodes of a client respond, and which is the current one. Only a failed request of the caller
 * changes that, because operations such as unsealing must stay with one node.
 */
export class NodeStates {
  readonly #clock: Clock;
  readonly #states = new Map<string, NodeState>();
  /** Counts the failovers. The current node is the one at this position, modulo the number of addresses. */
  #turn = 0;

  constructor(origins: readonly string[], clock: Clock) {
    this.#clock = clock;
    const never = Number.NEGATIVE_INFINITY;
    for (const origin of origins)
      this.#states.set(origin, {
        responses: 0,
        respondedMs: never,
        isSuspect: false,
        wasChecked: false,
        silentMs: never,
      });
  }

  current(origins: readonly string[]): string {
    return origins[this.#turn % origins.length] as string;
  }

  /** If `origin` is still the current node, makes it the next one that is not known to be silent. */
  failOver(origins: readonly string[], origin: string): void {
    if (origins.length === 1 || this.current(origins) !== origin) return;
    this.#turn++;
    for (let left = origins.length - 2; left > 0 && this.isSilent(this.current(origins)); left--)
      this.#turn++;
  }

  responded(origin: string): void {
    const state = this.#states.get(origin);
    if (state === undefined || this.#states.size === 1) return;
    state.responses++;
    state.respondedMs = this.#clock.monotonicMs();
    state.isSuspect = false;
    state.silentMs = Number.NEGATIVE_INFINITY;
  }

  /** Call this when an attempt is overdue, or has ended without a response. That alone proves nothing. */
  markSuspect(origin: string): void {
    const state = this.#states.get(origin);
    if (state !== undefined) state.isSuspect = true;
  }

  markChecked(origin: string): void {
    const state = this.#states.get(origin);
    if (state !== undefined) state.wasChecked = true;
  }

  markSilent(origin: string): void {
    const state = this.#states.get(origin);
    if (state === undefined) return;
    state.isSuspect = true;
    state.silentMs = this.#clock.monotonicMs();
  }

  responses(origin: string): number {
    return this.#states.get(origin)?.responses ?? 0;
  }

  isSuspect(origin: string): boolean {
    return this.#states.get(origin)?.isSuspect === true;
  }

  isSilent(origin: string): boolean {
    return this.isRecent(this.#states.get(origin)?.silentMs);
  }

  /** Returns whether the node has been asked for its role, and is known to be still running. */
  isChecked(origin: string): boolean {
    return this.#states.get(origin)?.wasChecked === true && this.hasRespondedRecently(origin);
  }

  hasRespondedRecently(origin: string): boolean {
    return this.isRecent(this.#states.get(origin)?.respondedMs);
  }

  /** Returns whether an observation from this monotonic time can still be relied on. */
  isRecent(atMs: number = Number.NEGATIVE_INFINITY): boolean {
    return this.#clock.monotonicMs() - atMs < validForMs;
  }
}
