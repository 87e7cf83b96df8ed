import { awaitedNode } from '../core/awaited-node.ts';
import { VaultError } from '../core/errors.ts';
import { type OnFailure, pollCall } from '../core/poll.ts';
import { type PriorityClass, priorityController } from '../core/priority.ts';

/**
 * A login, a renewal or a request for credentials in the background. It records what holds it up, because its
 * retries can outlast a timeout, which would then have no cause.
 */
export class Operation {
  /** The options for its requests. */
  readonly call: { readonly signal: AbortSignal; readonly onRetry: OnFailure };
  readonly #controller: AbortController;
  #failure: VaultError | undefined;

  constructor(priority: PriorityClass) {
    this.#controller = priorityController(priority);
    this.call = pollCall(this.#controller.signal, error => {
      this.#failure = error;
    });
  }

  get isInFlight(): boolean {
    return awaitedNode(this.call.signal) !== '';
  }

  /** The error of the last attempt, or else the node that has not responded. */
  get problem(): VaultError | undefined {
    const node = awaitedNode(this.call.signal);
    if (this.#failure !== undefined || node === '') return this.#failure;
    return new VaultError('TIMEOUT', `${node} has not responded`, { retryable: true });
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
}
