import { onAbort } from '../../core/on-abort.ts';
import type { Life } from '../controls/disposal.ts';

/** One signal for a request that waits: it fires when the caller aborts, and when the fake is disposed. */
export class RequestSignal {
  readonly #controller = new AbortController();
  readonly #forgetLife: () => void;
  readonly #forgetCaller: (() => void) | undefined;

  constructor(life: Life, signal: AbortSignal | undefined) {
    const abort = (): void => this.#controller.abort(signal?.reason);
    if (signal?.aborted) abort();
    this.#forgetCaller = signal && onAbort(signal, abort);
    this.#forgetLife = life.onEnd(why => this.#controller.abort(why('request')));
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  stop(): void {
    this.#forgetCaller?.();
    this.#forgetLife();
  }
}
