import { isBackground, keepProcessAlive } from '../core/background.ts';
import { abortable } from '../core/wait.ts';
import { never } from '../renewal/state.ts';

interface WaitingRequest {
  readonly untilMs: number;
  /** False for a caller that only waits until there is a token, and does not use it. */
  readonly takes: boolean;
  readonly resolve: (token: string) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The requests that wait for a token, in order of arrival. They keep the process alive, unless they run in the
 * background. Their times are those of the clock for timeouts.
 */
export class WaitingRequests {
  readonly all: Set<WaitingRequest> = new Set();

  /** When the first request times out. All have the same timeout, so that is the oldest one. */
  get firstUntilMs(): number {
    for (const { untilMs } of this.all) return untilMs;
    return never;
  }

  add(signal: AbortSignal | undefined, untilMs: number, takes: boolean): Promise<string> {
    return abortable({ signal, where: 'session' }, (resolve, reject) => {
      const request: WaitingRequest = { untilMs, takes, resolve, reject };
      // The session's own timer does not keep the process alive.
      const release = isBackground(signal) ? undefined : keepProcessAlive();
      this.all.add(request);
      return () => {
        this.all.delete(request);
        release?.();
      };
    });
  }

  /** Rejects the requests that have timed out at `nowMs`, or by default all of them. */
  reject(error: () => Error, nowMs: number = never): void {
    for (const request of [...this.all]) if (nowMs >= request.untilMs) request.reject(error());
  }
}
