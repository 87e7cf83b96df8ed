import type { Transport } from '../../../src/http/transport.ts';

/** Aborts a procedure during one of its requests, and records which requests its signal does not reach. */
export class AbortProbe {
  readonly #controller = new AbortController();
  readonly #at: RegExp | undefined;
  #history = '';
  readonly signal: AbortSignal = this.#controller.signal;
  /** The requests before the abort that had no signal, such as `PUT seal`, each listed once. */
  readonly withoutSignal: string[] = [];
  /** Whether the abort reached the request that was in flight. */
  hasAbortedRequest = false;

  /** @param at - Aborts once it matches the last path segments of the requests so far, joined by spaces. */
  constructor(at?: RegExp) {
    this.#at = at;
  }

  wrap(transport: Transport): Transport {
    return async request => {
      if (this.signal.aborted) return await transport(request);
      const segment = request.path.replace(/\?.*/, '').replace(/.*\//, '');
      const name = `${request.method} ${segment}`;
      if (request.signal === undefined && !this.withoutSignal.includes(name)) this.withoutSignal.push(name);
      this.#history = `${this.#history} ${segment}`.trim();
      if (this.#at?.test(this.#history)) {
        // The abort arrives while the request is in flight, not while it is being sent.
        await Promise.resolve();
        this.#controller.abort();
        this.hasAbortedRequest = request.signal?.aborted === true;
      }
      return await transport(request);
    };
  }
}

/**
 * The requests of a rekey or a rehearsal that deliberately have no signal, in order: the start, whose nonce is
 * needed to cancel it, the shares, and the three requests of the cancellation.
 */
export const unabortedRekeyRequests: readonly string[] = [
  'POST init',
  'POST update',
  'GET seal-status',
  'GET init',
  'DELETE init',
];
