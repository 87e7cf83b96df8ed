import { sleep } from '../../../src/core/wait.ts';
import { waitForLeader } from './cluster-state.ts';
import type { Roles } from './deployments.ts';
import type { Injection } from './failures.ts';
import type { Testbed, TestbedNode } from './testbed.ts';

export interface Schedule {
  /** The TTL of the session's token and of its lease. */
  readonly ttlMs: number;
  /** How long the callers have been running when the failure begins. */
  readonly failAfterMs: number;
}

/** Injects a failure or a load on schedule, and observes the cluster. All times are relative to the injection. */
export class Timeline {
  readonly ttlMs: number;
  /** When the cluster was first seen with a leader after the failure. `Infinity` until then. */
  leaderMs: number = Number.POSITIVE_INFINITY;
  readonly injected: Promise<unknown>;
  /** Resolves with that leader, once the injection has finished too. */
  readonly leader: Promise<TestbedNode>;
  readonly #testbed: Testbed;
  readonly #failureMs: number;

  constructor(testbed: Testbed, roles: Roles, injection: Injection, { ttlMs, failAfterMs }: Schedule) {
    this.ttlMs = ttlMs;
    this.#testbed = testbed;
    this.#failureMs = testbed.clock.monotonicMs() + failAfterMs;
    this.injected = this.at(0).then(() => injection.inject(roles, testbed));
    this.leader = this.#observe(roles, injection);
  }

  nowMs(): number {
    return this.#testbed.clock.monotonicMs() - this.#failureMs;
  }

  at(atMs: number): Promise<void> {
    return sleep(this.#testbed.clock, atMs - this.nowMs());
  }

  async #observe(roles: Roles, { causesElection }: Injection): Promise<TestbedNode> {
    await this.at(0);
    const { injected } = this;
    const elected = causesElection
      ? waitForLeader(this.#testbed, [roles.standby, roles.otherStandby])
      : injected.then(() => roles.leader);
    // The time is set after an error too, because it is what ends the callers.
    const observed = elected.finally(() => {
      this.leaderMs = this.nowMs();
    });
    const [leader] = await Promise.all([observed, injected]);
    return leader;
  }
}
