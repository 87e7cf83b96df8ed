import type { Random, SeededRandom } from './seeded-random.ts';

/** What due work has drawn from the seeded sequence since the last request. */
export interface Drawn {
  /** Elections draw the same number of bytes at any position, whereas a password needs a varying number of attempts. */
  electionBytes: number;
  passwordBytes: number;
  /** The password generator of each role that was rotated. */
  readonly generators: Map<string, (random: Random) => unknown>;
}

/**
 * Keeps the seeded IDs independent of the steps in which time passes. Work that runs between two requests takes as
 * much from the seeded sequence as it would if the second request ran it.
 *
 * With an `onDatabaseUser` listener, the steps still matter if a rotation fails, or if static roles have different
 * password policies.
 */
export class EarlyDraws {
  readonly #seeded: SeededRandom;
  readonly #spare: Random;
  readonly #drawn: Drawn = { electionBytes: 0, passwordBytes: 0, generators: new Map() };

  constructor(seeded: SeededRandom, spare: Random) {
    this.#seeded = seeded;
    this.#spare = spare;
  }

  /** Runs an event of a cluster, which may hold or schedule an election. */
  election(run: () => void): void {
    const start = this.#seeded.position();
    run();
    this.#drawn.electionBytes += this.#seeded.position() - start;
  }

  /** A request rotates a role only once, so any further password comes from another sequence. */
  password<T>(role: string, generate: (random: Random) => T): T {
    if (this.#drawn.generators.has(role)) return generate(this.#spare);
    this.#drawn.generators.set(role, generate);
    const start = this.#seeded.position();
    const password = generate(this.#seeded);
    this.#drawn.passwordBytes += this.#seeded.position() - start;
    return password;
  }

  /** Called when a request has run what was still due. */
  commit(): void {
    this.#drawn.electionBytes = 0;
    this.#drawn.passwordBytes = 0;
    // `clear` allocates even for an empty map, and every request gets here.
    if (this.#drawn.generators.size > 0) this.#drawn.generators.clear();
  }

  mark(): Drawn {
    return { ...this.#drawn, generators: new Map(this.#drawn.generators) };
  }

  /** Takes back the draws of the work that a reset undoes, and repeats those of the work that the mark includes. */
  reset(mark: Drawn): void {
    this.#seeded.seek(this.#seeded.position() - this.#drawn.electionBytes - this.#drawn.passwordBytes);
    this.commit();
    this.election(() => this.#seeded.bytes(mark.electionBytes));
    for (const [role, generate] of mark.generators) this.password(role, generate);
  }
}
