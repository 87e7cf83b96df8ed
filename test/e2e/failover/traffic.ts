import { provablyUnsent, type Transport } from '../../../src/http/transport.ts';
import { loadMs } from './loads.ts';
import { callHeader, isProbe } from './requests.ts';
import type { Timeline } from './timeline.ts';

/** The most that one client may use in a row. Probes and retries count as requests, failed connects as connections. */
export interface Budget {
  readonly requests: number;
  readonly connections: number;
}

interface Attempt {
  readonly atMs: number;
  readonly isProbe: boolean;
  readonly call: string | undefined;
  outcome?: number | 'unsent';
}

/** For this long, a client may take a slow cluster for a failing one. */
const settleMs = 10_000;

/** A server has done no work for an attempt that ends like this. */
const unprocessed: readonly Attempt['outcome'][] = ['unsent', 307, 429];

/** Counts the requests and connections of one client. */
export class Traffic {
  readonly #timeline: Timeline;
  readonly #attempts: Attempt[] = [];
  #connections = 0;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  readonly onConnection = (): void => {
    this.#connections++;
  };

  observe(transport: Transport): Transport {
    return async request => {
      const call = request.headers[callHeader];
      const attempt: Attempt = { atMs: this.#timeline.nowMs(), isProbe: isProbe(request), call };
      this.#attempts.push(attempt);
      try {
        const response = await transport(request);
        attempt.outcome = response.status;
        return response;
      } catch (error) {
        if (provablyUnsent(error)) attempt.outcome = 'unsent';
        throw error;
      }
    };
  }

  wasRateLimited(call: string): boolean {
    return this.#attempts.some(one => one.call === call && !one.isProbe && one.outcome === 429);
  }

  *overBudget({ requests, connections }: Budget): Iterable<string> {
    const sent = this.#attempts.filter(({ outcome }) => outcome !== 'unsent').length;
    if (sent > requests) yield `sent ${sent} requests, more than ${requests}`;
    if (this.#connections > connections)
      yield `opened ${this.#connections} connections, more than ${connections}`;
    if (sent > 0 && this.#connections === 0) yield 'the testbed did not count its connections';
  }

  /** Describes what the client added to a load that had become steady. */
  *addedLoad(): Iterable<string> {
    const probes = this.#attempts.filter(({ isProbe, atMs }) => isProbe && atMs >= settleMs && atMs < loadMs);
    const seconds = (loadMs - settleMs) / 1000;
    if (probes.length > seconds) yield `sent ${probes.length} probes in ${seconds} s of steady load`;

    const seen = new Set<string>();
    let duplicates = 0;
    for (const { call, isProbe, outcome, atMs } of this.#attempts) {
      if (call === undefined || isProbe || unprocessed.includes(outcome)) continue;
      if (seen.has(call) && atMs >= settleMs) duplicates++;
      seen.add(call);
    }
    if (duplicates > 0) yield `sent ${duplicates} requests again under steady load`;
  }
}
