import { withFailure } from '../../core/amend-error.ts';
import { awaitedNode, whileWaitingFor } from '../../core/awaited-node.ts';
import { backgroundController } from '../../core/background.ts';
import type { Clock } from '../../core/clock.ts';
import { isVaultError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { eventCauses } from '../../core/event-cause.ts';
import { loginFailure } from '../../core/login-failure.ts';
import { waitAtMost, waitFor } from '../../core/wait.ts';
import { isGatewayFailure } from '../../http/errors/intermediary.ts';
import { isPastDeadline } from '../deadline.ts';
import { isMisconfiguration } from './is-misconfiguration.ts';
import { PauseWatch } from './pause-watch.ts';

const outageCodes: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'NETWORK',
  'TIMEOUT',
  'SEALED',
  'NAMESPACE_SEALED',
  'NO_ACTIVE_NODE',
  'SERVER_ERROR',
  'RATE_LIMITED',
  'STALE_INDEX',
  'PROTOCOL',
  'REDIRECT_REFUSED',
  'SESSION_EXPIRED',
  'LOGIN_FAILED', // perhaps a lockout, which others may have caused
]);

/** Whether a read failed without a response about the secret. "Denied" and "not found" are such responses. */
export function isUnavailable(error: unknown): error is VaultError {
  return isVaultError(error) && outageCodes.has(error.code);
}

/** Whether a fallback may stand in for a failed read. It must not hide a wrong setting. */
export function allowsFallback(error: unknown): error is VaultError {
  return isUnavailable(error) && !isMisconfiguration(error);
}

/** Whether a failure affects the whole server. A rate limit, for example, may affect only one path. */
function isDown(error: unknown): boolean {
  if (!allowsFallback(error)) return false;
  return ['NETWORK', 'TIMEOUT', 'SEALED', 'NO_ACTIVE_NODE'].includes(error.code) || isGatewayFailure(error);
}

/** How long a read with a fallback waits for a server that sends no usable response. */
const fallbackAfterMs = 5000;
/** How long a fallback function may take after the caller's deadline. */
const fallbackGraceMs = 5000;
/**
 * A failure that takes this long delays readers. After a faster one, the next reader can afford to try again.
 */
const noticeableMs = 200;
/** How long an outage is remembered. Without a request in that time, it is unknown whether it continues. */
const rememberMs = 30_000;

/** A read that is running. It may consist of several requests. */
export interface RunningRead {
  readonly done: Promise<unknown>;
  /** Has the signal of its requests. */
  readonly controller: { readonly signal: AbortSignal };
  /** When it began, or when the server last responded to a request that it depends on, plus later pauses. */
  progressMs: number;
  /** Resolves when no address of the server accepts connections. The read keeps retrying. */
  readonly unreachable: Promise<VaultError>;
  /** The error of the last attempt that the client has retried. */
  retried?: VaultError;
  /** Set by {@link Outage.watch}. */
  pauses?: PauseWatch;
}

/** Returns the `unreachable` promise of a read, and the `onUnreachable` request option that resolves it. */
export function watchReachability(): Pick<RunningRead, 'unreachable'> & {
  onUnreachable(error: VaultError): void;
} {
  let onUnreachable: (error: VaultError) => void = () => {};
  const unreachable = new Promise<VaultError>(resolve => {
    onUnreachable = resolve;
  });
  return { unreachable, onUnreachable };
}

/** The part of a session that reports on its logins. A user's own implementation may have neither method. */
interface Logins {
  health?(): { readonly ready: boolean };
  onEvent?(listener: (event: LoginEvent) => void): () => void;
}

type LoginEvent =
  | { readonly type: 'login' }
  | { readonly type: 'login-failed'; readonly code: VaultErrorCode; readonly message: string };

/**
 * Decides how long a read with a fallback waits: up to 5 s without a response or until its deadline, and not
 * at all while the server is known to be down. Time in which the process was paused does not count.
 */
export class Outage {
  readonly #clock: Clock;
  readonly #where: string;
  readonly #session: Logins;
  #untilMs = Number.NEGATIVE_INFINITY;
  #respondedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, where: string, session: object | undefined) {
    this.#clock = clock;
    this.#where = where;
    this.#session = session ?? {};
  }

  /** Whether the server is known to be down. */
  get isKnown(): boolean {
    return this.#clock.monotonicMs() < this.#untilMs;
  }

  /** Begins to count the time that a read goes without a response while the process is running. */
  watch(read: RunningRead): void {
    if (read.pauses !== undefined) return;
    read.progressMs = this.#clock.monotonicMs();
    read.pauses = new PauseWatch(this.#clock, pausedMs => {
      read.progressMs = Math.min(read.progressMs + pausedMs, this.#clock.monotonicMs());
    });
    const stop = (): void => read.pauses?.stop();
    read.done.then(stop, stop);
  }

  /**
   * Waits for a read. Returns `undefined` if it succeeded in time, and otherwise the reason to use the
   * fallback. The read keeps running then.
   *
   * @throws the error of the read, or `ABORTED` if the signal fires for another reason than a deadline.
   */
  async wait(read: RunningRead, signal: AbortSignal | undefined): Promise<VaultError | undefined> {
    this.watch(read);
    try {
      // One caller's deadline says nothing about the server, so the read is observed beyond it.
      return await waitFor(this.#observe(read), { signal, where: this.#where });
    } catch (error) {
      if (!isPastDeadline(signal)) throw error;
      return this.#timedOut(read, 'before the deadline');
    }
  }

  /**
   * Waits for a fallback. It may outlast the deadline, because it may only have started then.
   *
   * @throws the error of the fallback, or `ABORTED`.
   */
  async waitForFallback<Value>(fallback: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
    try {
      return await waitFor(fallback, { signal, where: this.#where });
    } catch (error) {
      if (!isPastDeadline(signal)) throw error;
      const late = await waitAtMost(fallbackGraceMs, fallback, { clock: this.#clock });
      if (late === undefined) throw error;
      return late.value;
    }
  }

  /** Returns what delays a read that is still running: a failed login, or a failed attempt of its own. */
  lastFailure(read: RunningRead): VaultError | undefined {
    return loginFailure(this.#session) ?? read.retried;
  }

  /** Records the outcome of a finished read, which may start or end an outage. */
  ended(read: RunningRead, error?: unknown): void {
    // A pause lets requests time out and connections close, although the server is healthy.
    if (allowsFallback(error) && read.pauses?.check()) return;
    const nowMs = this.#clock.monotonicMs();
    const tookMs = nowMs - read.progressMs;
    if (!allowsFallback(error)) this.#respondedMs = nowMs;
    if (allowsFallback(error) && tookMs >= (isDown(error) ? noticeableMs : fallbackAfterMs))
      this.#remember(read);
    else this.#untilMs = Number.NEGATIVE_INFINITY;
  }

  /** Waits for a read as a caller without a signal would, and records an outage if it stays silent. */
  async #observe(read: RunningRead): Promise<VaultError | undefined> {
    const wasKnown = this.isKnown;
    let stopListening: (() => void) | undefined;
    const ended = new Promise<VaultError | undefined>((resolve, reject) => {
      read.done.then(() => resolve(undefined), reject);
      void read.unreachable.then(resolve);
      stopListening = this.#followLogin(read, resolve);
    });
    // The observation may outlast its caller, so it must not keep the process alive.
    const { signal } = backgroundController();
    ended.catch(() => {}); // The caller handles a failure that comes after the wait.
    try {
      for (let waitMs = this.#waitMs(read); waitMs > 0; waitMs = this.#waitMs(read)) {
        const result = await waitAtMost(waitMs, ended, { clock: this.#clock, signal });
        if (result !== undefined) return result.value;
      }
    } finally {
      stopListening?.();
    }
    // The silence of a paused read does not show that an outage continues.
    if (!(wasKnown && read.pauses?.check())) this.#remember(read);
    return this.#timedOut(read, `within ${fallbackAfterMs} ms`);
  }

  #timedOut(read: RunningRead, when: string): VaultError {
    const cause = this.lastFailure(read);
    const problem = cause
      ? withFailure(`no secret ${when}`, cause)
      : `no response ${when}${whileWaitingFor(awaitedNode(read.controller.signal))}`;
    return new VaultError('TIMEOUT', `${this.#where}: ${problem}`, { cause, retryable: true });
  }

  #waitMs(read: RunningRead): number {
    read.pauses?.check();
    return this.isKnown ? 0 : read.progressMs + fallbackAfterMs - this.#clock.monotonicMs();
  }

  /** Records an outage, unless another read got a response while this one was hanging or failing. */
  #remember({ progressMs }: RunningRead): void {
    if (this.#respondedMs <= progressMs) this.#untilMs = this.#clock.monotonicMs() + rememberMs;
  }

  /**
   * Follows the login, which is the only sign of the server's state until the session has a token for the
   * read.
   */
  #followLogin(read: RunningRead, onDown: (reason: VaultError) => void): (() => void) | undefined {
    if (this.#session.health?.().ready !== false) return undefined;
    const stop = this.#session.onEvent?.(event => {
      if (event.type === 'login') {
        read.progressMs = this.#clock.monotonicMs();
        stop?.();
      } else if (event.type === 'login-failed' && (event.code === 'NETWORK' || event.code === 'SEALED')) {
        if (isMisconfiguration(eventCauses.get(event))) return;
        onDown(new VaultError(event.code, event.message, { retryable: true }));
      }
    });
    return stop;
  }
}
