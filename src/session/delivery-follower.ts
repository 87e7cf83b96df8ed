import { awaitedNode, whileWaitingFor } from '../core/awaited-node.ts';
import { backgroundController } from '../core/background.ts';
import type { Clock, Random } from '../core/clock.ts';
import { isVaultError } from '../core/errors.ts';
import { timeoutClockOf } from '../core/timeout-clock.ts';
import { waitFor } from '../core/wait.ts';
import type { RenewalConfig } from '../renewal/config.ts';
import { backoffMs } from '../renewal/plan.ts';
import type { Requester } from '../routes.ts';
import type { WrappedSource } from './methods/credential-source.ts';
import { wrappedName } from './methods/unwrap-secret-id.ts';
import { messageOf } from './no-token-error.ts';
import type { UntimedSessionEvent } from './session-event.ts';

/** The backoff limit. It is short, because a wrapping token expires within minutes. */
const maxDelayMs = 5000;

/** A process that ends within this time leaves a wrapping token that it did not need for the next one. */
const unreadDelayMs = 5000;

interface FollowerContext {
  /** The client for logins. */
  readonly vault: Requester;
  readonly clock: Clock;
  readonly random: Random;
  readonly config: RenewalConfig;
  readonly emit: (event: UntimedSessionEvent) => void;
}

/** Each step has its own retries, so that a source that fails does not let the pending token expire. */
type Step = 'unwrapNew' | 'unwrapPending';

/**
 * Unwraps a new wrapping token of one source when half of its TTL is over. Before then it may be meant for the next
 * process, and by the next login it would have expired. It retries until that succeeds, the token proves unusable,
 * or the session closes.
 */
export class DeliveryFollower {
  readonly #source: WrappedSource;
  readonly #session: FollowerContext;
  /** Cancels the attempt that is scheduled or running. */
  readonly #cancel: { [Name in Step]?: (() => void) | undefined } = {};
  #lastMessage: string | undefined;

  constructor(source: WrappedSource, session: FollowerContext) {
    this.#source = source;
    this.#session = session;
  }

  /** Call this after a login. `firstOf` may not have reached this source, whose token would then expire. */
  loggedIn(): void {
    if (this.#source.wasRead || this.#cancel.unwrapNew !== undefined) return;
    this.#cancel.unwrapNew = this.#session.clock.schedule(unreadDelayMs, () => this.changed());
  }

  /** Call this when the source may have a new token. */
  changed(): void {
    this.#stop('unwrapNew');
    this.#lastMessage = undefined;
    void this.#attempt('unwrapNew', 1);
  }

  /** An unwrap request that was sent continues, and its secret_id is kept for other sessions. */
  stop(): void {
    this.#stop('unwrapNew');
    this.#stop('unwrapPending');
  }

  #stop(step: Step): void {
    this.#cancel[step]?.();
    this.#cancel[step] = undefined;
  }

  #scheduleUnwrap(): void {
    const { clock } = this.#session;
    const { dueInMs } = this.#source;
    if (dueInMs === undefined) return;
    this.#stop('unwrapPending');
    // Timers stand still while the machine is suspended, so the time is checked again in between.
    const delayMs = Math.min(Math.ceil(dueInMs), 10_000);
    this.#cancel.unwrapPending = clock.schedule(delayMs, () => void this.#attempt('unwrapPending', 1));
  }

  async #attempt(step: Step, count: number): Promise<void> {
    const { vault, clock, random, config, emit } = this.#session;
    const controller = backgroundController();
    const { signal } = controller;
    const cancel = (): void => controller.abort();
    this.#cancel[step] = cancel;
    const cancelTimeout = timeoutClockOf(clock).schedule(config.operationMs, cancel);
    try {
      await waitFor(this.#source[step]({ vault, signal, refused: false }, clock), {
        signal,
        where: wrappedName,
      });
      if (!signal.aborted) this.#scheduleUnwrap();
    } catch (error) {
      if (this.#cancel[step] !== cancel) return;
      const isFinal = isVaultError(error, 'WRAP_TAMPERED') || isVaultError(error, 'WRAPPING_TOKEN_INVALID');
      if (!isFinal) {
        const delayMs = backoffMs(count, config.baseDelayMs, maxDelayMs, random());
        this.#cancel[step] = clock.schedule(delayMs, () => void this.#attempt(step, count + 1));
      }
      const why = signal.aborted
        ? `no response within ${config.operationMs} ms${whileWaitingFor(awaitedNode(signal))}`
        : messageOf(error);
      const message = isFinal ? why : `no new secret_id yet, still trying: ${why}`;
      if (message === this.#lastMessage) return;
      this.#lastMessage = message;
      emit({ type: 'method-skipped', method: wrappedName, message });
    } finally {
      cancelTimeout();
    }
  }
}
