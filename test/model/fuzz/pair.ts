import type { FakeFlavor } from '../../../src/testing/wire/flavor.ts';
import { Comparison, type Difference } from '../../fidelity/compare.ts';
import { type Exchange, runStep } from '../../fidelity/play.ts';
import type { RawResponse } from '../../fidelity/raw-request.ts';
import { type RenamedExchange, rename } from '../../fidelity/rename.ts';
import type { Step } from '../../fidelity/scenario.ts';
import type { Running } from '../../fidelity/targets.ts';

const standby = 429;
const longestWaitMs = 30_000;

/** The fake does not support the request, so there is nothing to compare. */
export class NotServed extends Error {
  override readonly name = 'NotServed';
}

/** Sends the same requests to the fake and a real server, and compares each pair of responses. */
export class Pair {
  readonly flavor: FakeFlavor;
  readonly steps: Step[] = [];
  readonly #fake: Side;
  readonly #real: Side;
  readonly #comparison: Comparison;

  constructor(flavor: FakeFlavor, fake: Running, real: Running) {
    this.flavor = flavor;
    this.#fake = new Side(fake);
    this.#real = new Side(real);
    this.#comparison = new Comparison(flavor);
  }

  /** Runs a step on both sides and returns the differences. */
  async runStep(step: Step): Promise<readonly Difference[]> {
    this.steps.push(step);
    const number = this.steps.length;
    const [fake, real] = await Promise.all([
      this.#fake.runStep(step, number).catch((error: unknown) => {
        if ((error as { readonly code?: unknown } | null)?.code === 'UNSUPPORTED_BY_FAKE') return undefined;
        throw error;
      }),
      this.#real.runStep(step, number),
    ]);
    if (!fake || !real) throw new NotServed(step.do);
    return this.#comparison.exchange(this.#fake.last(this.flavor), this.#real.last(this.flavor));
  }

  /** The status of the real server's last response. */
  get status(): number {
    return this.#real.status;
  }

  /** Waits until the real server has settled, and then until the fake has the same status. */
  async settle(): Promise<readonly Difference[]> {
    const health = { method: 'GET', path: 'sys/health', headers: {}, body: undefined };
    const { running } = this.#real;
    const end = running.nowMs() + longestWaitMs;
    let { status } = await running.send(1, health);
    while (status === standby && running.nowMs() < end) {
      await running.passTime(50);
      ({ status } = await running.send(1, health));
    }
    return await this.runStep({ do: 'GET sys/health', as: '', until: { status } });
  }

  /** After a step-down, one node alone is a standby for a while. */
  async stepDown(): Promise<readonly Difference[]> {
    const left = await this.runStep({ do: 'GET sys/health', as: '', until: { status: standby } });
    return left.length > 0 ? left : await this.settle();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#fake.running.stop(), this.#real.running.stop()]);
  }
}

/** Turns a connection reset into a response, so that a reset on both sides is no difference. */
function cutOff(error: unknown): RawResponse {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ECONNRESET') return { status: 0, headers: [], text: '' };
  }
  throw error;
}

/** The fake or the real server, and all its responses. */
class Side {
  readonly running: Running;
  readonly #saved: Map<string, string>;
  readonly #startedMs: number;
  readonly #exchanges: Exchange[] = [];

  constructor(running: Running) {
    this.running = running;
    this.#saved = new Map([['root', running.rootToken]]);
    this.#startedMs = running.nowMs();
  }

  async runStep(step: Step, number: number): Promise<boolean> {
    const response = await runStep(step, this.running, this.#saved).catch(cutOff);
    const elapsedMs = this.running.nowMs() - this.#startedMs;
    this.#exchanges.push({ step: number, what: step.do, response, elapsedMs });
    return true;
  }

  get status(): number {
    return this.#exchanges.at(-1)?.response.status ?? 0;
  }

  /** Symbols depend on earlier exchanges, so all of them are renamed again. */
  last(flavor: FakeFlavor): RenamedExchange {
    const { exchanges } = rename(
      { exchanges: this.#exchanges, startedMs: this.#startedMs, saved: this.#saved },
      flavor,
    );
    return exchanges[exchanges.length - 1] as RenamedExchange;
  }
}
