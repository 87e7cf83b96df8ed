import type { Random } from './seeded-random.ts';

/** The faults that `buggify` can inject. All of them happen to real servers. */
export type BuggifySite =
  /** The connection is reset before the request is served. */
  | 'reset-before'
  /** The request is processed, but its response is lost. */
  | 'answer-lost'
  /** The response body is truncated. */
  | 'body-cut'
  /** The response is delayed by up to two seconds. */
  | 'slow-answer'
  /** No audit device works, so the request is rejected. */
  | 'audit-request'
  /** The request is processed, but its response cannot be audited. */
  | 'audit-response'
  /** An election ends without a winner. */
  | 'split-vote';

const sites: readonly BuggifySite[] = [
  'reset-before',
  'answer-lost',
  'body-cut',
  'slow-answer',
  'audit-request',
  'audit-response',
  'split-vote',
];

/**
 * Chooses faults from the seed. Each site is enabled with a probability of one in four, and then triggers with the
 * same probability.
 */
export class Buggify {
  readonly #random: Random;
  #armed: ReadonlySet<BuggifySite>;
  /** A note for error messages, which says that the fault was injected at random and how to reproduce it. */
  readonly words: string;

  constructor(random: Random, seed: number | string) {
    this.#random = random;
    this.words = `by chance, as buggify is on: { buggify: true, seed: ${JSON.stringify(seed)} } does it again`;
    this.#armed = new Set(sites.filter(() => random.int(4) === 0));
  }

  fires(site: BuggifySite): boolean {
    return this.#armed.has(site) && this.#random.int(4) === 0;
  }

  /** The delay of a slow response. */
  delayMs(): number {
    return 1 + this.#random.int(2000);
  }

  /** Where a body of this length is truncated. */
  cutAt(length: number): number {
    return this.#random.int(length);
  }

  calm(): void {
    this.#armed = new Set();
  }
}
