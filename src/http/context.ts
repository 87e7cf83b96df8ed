import type { Clock, Random } from '../core/clock.ts';
import { notify } from '../core/notify.ts';
import type { Untimed } from '../core/untimed.ts';
import type { Call, HttpEvent } from './request/call.ts';
import type { HeadersFunction } from './request/dynamic-headers.ts';
import type { RetryOptions } from './retry/backoff.ts';
import type { Router } from './routing/router.ts';
import type { Transport } from './transport.ts';

export interface PipelineOptions {
  readonly transport: Transport;
  /**
   * The addresses of the nodes. Requests go to one until it fails, then to the next. Redirects may lead only
   * to these.
   */
  readonly origins: readonly string[];
  readonly headers?: Call['headers'] | HeadersFunction;
  readonly timeoutMs: number;
  readonly retry: RetryOptions & {
    /** Retry for `forMs` even if no node has responded yet. */
    readonly beforeContact?: boolean;
  };
  readonly clock: Clock;
  readonly random: Random;
  readonly onEvent: ((event: HttpEvent) => void) | undefined;
}

/** What all requests of a client share. */
export interface Context {
  readonly options: PipelineOptions;
  readonly router: Router;
}

/** Reports an event to the client's listener, if it has one. */
export function emit({ onEvent, clock }: PipelineOptions, event: Untimed<HttpEvent>): void {
  if (onEvent !== undefined) notify(onEvent, { ...event, at: new Date(clock.nowMs()) });
}
