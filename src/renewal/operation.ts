import { VaultError } from '../core/errors.ts';
import { type OnFailure, pollCall } from '../core/poll.ts';
import { type PriorityClass, priorityController } from '../core/priority.ts';
import { withWatch } from '../core/request-watch.ts';
import type { RequestWatch, Transport, TransportRequest, TransportResponse } from '../http/transport.ts';

/**
 * A login, a renewal or a request for credentials in the background. It records what holds it up, because its
 * retries can outlast a timeout, which would then have no cause.
 */
export class Operation implements RequestWatch {
  /** The options for its requests. */
  readonly call: { readonly signal: AbortSignal; readonly onRetry: OnFailure };
  readonly #controller: AbortController;
  readonly #pending = new Set<TransportRequest>();
  #failure: VaultError | undefined;

  constructor(priority: PriorityClass) {
    this.#controller = withWatch(priorityController(priority), this);
    this.call = pollCall(this.#controller.signal, error => {
      this.#failure = error;
    });
  }

  get isInFlight(): boolean {
    return this.#pending.size > 0;
  }

  /** The error of the last attempt, or else the node that has not responded. */
  get problem(): VaultError | undefined {
    const [request] = this.#pending;
    return (
      this.#failure ??
      (request && new VaultError('TIMEOUT', `${request.origin} has not responded`, { retryable: true }))
    );
  }

  /** @param otherwise - The cause if no request has failed or is pending. */
  timeoutError(message: string, otherwise?: VaultError): VaultError {
    const cause = this.problem ?? otherwise;
    return new VaultError('TIMEOUT', cause ? `${message}: ${cause.message}` : message, {
      cause,
      retryable: true,
    });
  }

  abort(): void {
    this.#controller.abort();
  }

  async send(transport: Transport, request: TransportRequest): Promise<TransportResponse> {
    this.#pending.add(request);
    try {
      return await transport(request);
    } finally {
      this.#pending.delete(request);
    }
  }
}
