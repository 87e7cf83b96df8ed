import type { Clock, Random } from '../../core/clock.ts';
import type { VaultError } from '../../core/errors.ts';
import { isGatewayFailure, isUnmocked } from '../errors/intermediary.ts';
import type { Repeat } from '../request/route.ts';
import { isOutOfService, mayHaveArrived, mayRepeat, type RetryOptions, retryDelayMs } from './backoff.ts';

/** The error of an attempt, with the fields that decide about the next one. */
export type FailedTry = VaultError & {
  readonly unsent?: boolean;
  readonly retryAfterMs?: number | undefined;
};

export interface TriesOptions {
  readonly retry: RetryOptions;
  readonly repeat: Repeat;
  /** True if the request changes something. */
  readonly writes?: boolean;
  /** The number of nodes. */
  readonly nodes: number;
  /** If false, the request is retried three times at most, whatever `retry.forMs` says. */
  readonly patient: boolean;
  /** True if the only address has just served requests, and may be that of a load balancer. */
  readonly mayBeBalancer?: boolean;
  /** If false, only another node is tried, immediately. */
  readonly waits: boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/** The most attempts for a request that may have been carried out, or whose node may not exist. */
export const usualAttempts = 4;

/** A balancer goes on choosing a sealed node until its health check notices, but hardly this often in a row. */
const sealedAttempts = 12;

/** Returns whether no node can answer now, but one probably will soon. */
function isOfElection(error: FailedTry): boolean {
  return error.code === 'NO_ACTIVE_NODE' || isOutOfService(error) || isGatewayFailure(error);
}

/** Decides whether and when a failed request is sent again. */
export class Tries {
  readonly #options: TriesOptions;
  /** How many nodes in a row were out of service. */
  #down = 0;
  #sealed: VaultError | undefined;
  /** The failure of an attempt to write that may have been carried out. */
  #unclear: FailedTry | undefined;
  #waits = 0;
  #counted = 0;
  #endsMs: number | undefined;

  constructor(options: TriesOptions) {
    this.#options = options;
  }

  /**
   * Returns how long to wait before the next attempt; 0 to try the next node immediately. Throws the error if there
   * is no other attempt. `lost` means that the caller first finds out what the failed attempt did.
   */
  delayAfter(error: FailedTry, attempt: number, lost = false): number {
    const { retry, repeat, nodes, mayBeBalancer, random } = this.#options;
    // A test that mocks "sealed" once does not expect the attempts that are meant for a balancer.
    if (this.#sealed !== undefined && isUnmocked(error)) throw this.#sealed;
    if (this.#options.writes && mayHaveArrived(error)) this.#unclear = error;
    // Callers take `unsent` for a promise about all attempts.
    const outcome = error.unsent === true ? (this.#unclear ?? error) : error;
    if (attempt >= retry.attempts) throw outcome;
    const isBehindGateway = repeat === 'safe' && isGatewayFailure(error);
    // Also a node that was sealed in the middle of the request.
    const isSealed = (repeat === 'safe' || lost) && error.code === 'SEALED';
    if (isBehindGateway || isSealed || (repeat !== 'never' && isOutOfService(error))) {
      if (error.code === 'SEALED') this.#sealed ??= error;
      if (++this.#down < (mayBeBalancer && error.code === 'SEALED' ? sealedAttempts : nodes)) return 0;
      // A sealed node stays sealed, however long we wait.
      if (this.#sealed !== undefined && nodes > 1) throw this.#sealed;
      if (error.code === 'SEALED') throw error;
    }
    this.#down = 0;
    this.#sealed = undefined;
    // A standby checks the index before it looks at the request, so no answer can have been lost.
    const repeats = error.code === 'STALE_INDEX' || mayRepeat(lost ? 'safe' : repeat, error);
    if (!this.#options.waits || !repeats || this.#isEnough(error.unsent === true || isBehindGateway))
      throw outcome;
    const waits = ++this.#waits;
    // Longer waits would continue after the end of the election.
    const step = retry.forMs === undefined ? attempt : isOfElection(error) ? Math.min(waits, 3) : waits;
    const delayMs = retryDelayMs(step, retry, random, error.retryAfterMs);
    return this.#endsMs === undefined ? delayMs : Math.min(delayMs, this.#leftMs());
  }

  /** @param passes - Whether the failure is one of an outage, and costs the server nothing. Others are counted. */
  #isEnough(passes: boolean): boolean {
    const { retry, patient, clock } = this.#options;
    if (retry.forMs === undefined) return false;
    if ((!patient || !passes) && ++this.#counted >= usualAttempts) return true;
    this.#endsMs ??= clock.monotonicMs() + retry.forMs;
    return this.#leftMs() <= 0;
  }

  #leftMs(): number {
    return (this.#endsMs as number) - this.#options.clock.monotonicMs();
  }
}
