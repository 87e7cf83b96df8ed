import type { Rule } from './check-argument.ts';
import { aChance, aStep, checkArgument, wholeNumber } from './check-argument.ts';
import type { Life } from './disposal.ts';
import { type ClockStep, type FakeClock, stepMs } from './fake-clock.ts';
import type { Random } from './seeded-random.ts';

/** An injected fault. The methods that restrict when it triggers can be chained. */
export interface Fault {
  /** Triggers the fault at most this many times. */
  times(count: number): Fault;
  /** Lets this many matching requests pass before the fault triggers. */
  skip(count: number): Fault;
  /** Triggers the fault with this probability, from 0 to 1. The outcome is determined by the fake's seed. */
  probability(chance: number): Fault;
  /** Makes the fault expire after this duration on the fake's clock. */
  until(step: ClockStep): Fault;
  /** Removes the fault. Requests that it has already affected stay affected. */
  remove(): void;
  /** The number of times that the fault has triggered. */
  readonly struck: number;
}

export interface FaultParts {
  readonly random: Random;
  readonly clock: FakeClock;
  readonly life: Life;
  readonly remove: (fault: SetFault) => void;
}

/** Decides when a fault triggers: how often, after how many requests, with which probability, and until when. */
export class SetFault implements Fault {
  struck = 0;
  #left = Number.POSITIVE_INFINITY;
  #skip = 0;
  #chance = 1;
  #endMs = Number.POSITIVE_INFINITY;
  readonly #parts: FaultParts;

  constructor(parts: FaultParts) {
    this.#parts = parts;
  }

  times(count: number): Fault {
    this.#check('times', count, wholeNumber(0));
    this.#left = count;
    return this;
  }

  skip(count: number): Fault {
    this.#check('skip', count, wholeNumber(0));
    this.#skip = count;
    return this;
  }

  probability(chance: number): Fault {
    this.#check('probability', chance, aChance);
    this.#chance = chance;
    return this;
  }

  until(step: ClockStep): Fault {
    this.#check('until', step, aStep);
    this.#endMs = this.#parts.clock.now() + stepMs(step);
    return this;
  }

  remove(): void {
    this.#parts.remove(this);
  }

  #check(name: string, value: unknown, rule: Rule): void {
    this.#parts.life.check(`fault.${name}`);
    checkArgument(`fault.${name}`, value, rule);
  }

  /** Whether the fault is certain to trigger now. */
  get isSure(): boolean {
    return this.#left > 0 && this.#skip === 0 && this.#chance === 1 && !this.#isOver;
  }

  get #isOver(): boolean {
    return this.#parts.clock.now() >= this.#endMs;
  }

  /** Returns whether the fault triggers now, and counts it if so. */
  strikes(): boolean {
    if (this.#left <= 0 || this.#isOver) return false;
    if (this.#skip > 0) {
      this.#skip--;
      return false;
    }
    if (this.#chance < 1 && this.#parts.random.int(1_000_000) >= this.#chance * 1_000_000) return false;
    this.#left--;
    this.struck++;
    return true;
  }
}
