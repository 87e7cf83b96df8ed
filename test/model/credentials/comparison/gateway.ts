import { AsyncLocalStorage } from 'node:async_hooks';
import type { TransportRequest } from '../../../../src/http/transport.ts';
import type { History } from './history.ts';

/** A gateway with a credential of its own, and the `headers` function that supplies it. */
export class Gateway {
  /** The number of outages that are under way. */
  outages = 0;
  readonly #kind: History['gateway'];
  readonly #job = new AsyncLocalStorage<string>();
  readonly #valid = new Set<unknown>(['shared']);
  #count = 0;

  constructor({ gateway }: History) {
    this.#kind = gateway;
  }

  get headers(): (() => Record<string, string>) | undefined {
    const kind = this.#kind;
    if (kind === undefined) return undefined;
    return () => ({
      'X-Gateway': kind.startsWith('per-job') ? (this.#job.getStore() ?? 'none') : 'shared',
      ...(kind.endsWith('request IDs') && { 'X-Request-Id': String(this.#count++) }),
    });
  }

  rejects({ headers }: TransportRequest): boolean {
    return this.#kind !== undefined && (this.outages > 0 || !this.#valid.has(headers['X-Gateway']));
  }

  inJob<Result>(work: () => Promise<Result>): Promise<Result> {
    if (!this.#kind?.startsWith('per-job')) return work();
    const credential = String(this.#count++);
    this.#valid.add(credential);
    return this.#job.run(credential, work).finally(() => this.#valid.delete(credential));
  }

  close(): void {
    this.#job.disable();
  }
}
