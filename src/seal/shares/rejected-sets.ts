import type { Clock } from '../../core/clock.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import type { SubmitOutcome } from './find-working-shares.ts';
import type { TakenShare } from './share-intake.ts';

/**
 * Remembers the hashes of the sets of shares that one node has rejected. Each rejection also discards the
 * shares that people have entered on that node, so resending a bad set over and over would keep it sealed.
 */
export class RejectedSets {
  readonly #clock: Clock;
  readonly #rejectedAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `submit`, unless this set was rejected before. */
  async unlessKnown(
    shares: readonly TakenShare[],
    submit: () => Promise<SubmitOutcome>,
  ): Promise<SubmitOutcome> {
    const hash = sha256();
    for (const { bytes } of shares) hash.update(bytes);
    const id = hash.digest().toHex();
    if (this.#rejectedAtMs.has(id)) return 'refused';
    const outcome = await submit();
    if (outcome === 'refused') this.#rejectedAtMs.set(id, this.#clock.monotonicMs());
    return outcome;
  }

  /** Forgets the rejections that are at least this old. */
  forget(ageMs = 0): void {
    for (const [id, atMs] of this.#rejectedAtMs)
      if (this.#clock.monotonicMs() - atMs >= ageMs) this.#rejectedAtMs.delete(id);
  }
}
