import type { VaultClient } from '../../client.ts';
import { isLeaderUnavailable } from '../../cluster/find-leader.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { abortedError } from '../../core/on-abort.ts';
import { Deadline } from '../../core/poll.ts';
import { timeoutClock } from '../../core/timeout-clock.ts';
import { sleep, type WaitOptions, waitAtMost, waitFor } from '../../core/wait.ts';
import { revocationWarning } from './revocation-warning.ts';
import { TokenCount } from './token-count.ts';

export interface RevocationOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  readonly onProgress?:
    | ((progress: { readonly done: number; readonly total: number; readonly problem?: string }) => void)
    | undefined;
  /** Makes the first request an ordinary one: it has the client's timeout, and a prompt failure or an abort ends the call. */
  readonly failsFast?: boolean;
  /** The `cause` of the error, in place of the last failure. */
  readonly earlier?: unknown;
}

/** This outlasts an election or a restart. */
const minTimeoutMs = 60_000;
const requestTimeoutMs = 5000;
const checkIntervalMs = 2500;
const maxResendIntervalMs = 30_000;

/**
 * Revokes the client's own root token, and waits until the server has finished.
 *
 * A server revokes the children one by one, and accepts the token until they are gone. It goes on if the client
 * disconnects, and past its `max_request_duration`. A second request only walks the same tree beside the first, so
 * they are rare while the number of tokens changes. They never stop, because other tokens also come and go.
 */
export async function revokeWithRetries(
  root: VaultClient,
  where: string,
  options: RevocationOptions = {},
): Promise<void> {
  // A standby that has not replicated the token yet rejects it just as it would a revoked one.
  await new Revocation(root.withReads('leader'), where, options).run();
}

class Revocation {
  readonly #root: VaultClient;
  readonly #where: string;
  readonly #options: RevocationOptions;
  readonly #deadline: Deadline;
  readonly #tokens: TokenCount;
  /** No request is cut before the call ends, because it may still be on its way. */
  readonly #stop = new AbortController();
  readonly #requests: Promise<void>[] = [];
  #firstSentMs = Number.POSITIVE_INFINITY;
  #accessor = '';
  #isSlow = false;

  constructor(root: VaultClient, where: string, options: RevocationOptions) {
    this.#root = root;
    this.#where = where;
    this.#options = options;
    const timeoutMs = Math.max(options.timeoutMs ?? 0, minTimeoutMs);
    this.#deadline = new Deadline(root.clock, timeoutMs);
    this.#tokens = new TokenCount(root, { timeoutMs, signal: this.#stop.signal }, count => {
      this.#deadline.record(count);
      notify(options.onProgress, this.#tokens.progress);
    });
  }

  /** An abort counts once the first request has had the time that an ordinary revocation needs. */
  get #waiting(): WaitOptions {
    const { failsFast, signal } = this.#options;
    return failsFast || timeoutClock.monotonicMs() - this.#firstSentMs >= requestTimeoutMs ? { signal } : {};
  }

  async run(): Promise<void> {
    try {
      await this.#retry();
    } catch (error) {
      throw isVaultError(error, 'ABORTED') ? this.#unfinished('ABORTED', error, error.cause) : error;
    } finally {
      this.#stop.abort();
    }
  }

  async #retry(): Promise<void> {
    for (let problem: string | undefined; ; await sleep(this.#root.clock, 500, this.#waiting)) {
      try {
        return await this.#attempt();
      } catch (error) {
        if (isVaultError(error, 'ABORTED') || (this.#options.failsFast && !this.#isSlow)) throw error;
        // The token is already revoked, either by an earlier attempt or by the caller's `work`.
        if (isVaultError(error, 'PERMISSION_DENIED')) return;
        if (this.#deadline.leftMs <= 0) {
          if (await waitFor(this.#anySucceeds(), this.#waiting)) return;
          throw this.#unfinished('NOT_CONVERGED', error, error);
        }
        if (this.#tokens.isFalling || problem === messageOf(error)) continue;
        problem = messageOf(error);
        notify(this.#options.onProgress, { ...this.#tokens.progress, problem });
      }
    }
  }

  /** Sends a request, and throws when the next one is due. Like the timeouts of requests, it runs on the system clock. */
  async #attempt(): Promise<void> {
    const { token } = this.#root.auth;
    const { failsFast, signal } = this.#options;
    if (!failsFast) this.#accessor ||= (await token.lookupSelf({ timeoutMs: requestTimeoutMs })).accessor;
    else if (signal?.aborted) throw abortedError(signal, this.#where);
    const limit = failsFast && this.#requests.length === 0 ? {} : { timeoutMs: requestTimeoutMs };
    const sentMs = timeoutClock.monotonicMs();
    // The request has its own signal, so that a server that is busy with it is not reported as silent.
    const request = token.revokeSelf({ ...limit, signal: this.#stop.signal });
    this.#requests.push(request);
    this.#firstSentMs = Math.min(this.#firstSentMs, sentMs);
    let failure: VaultError | undefined;
    const revoked = new Promise<true>((resolve, reject) => {
      void this.#anySucceeds().then(hasSucceeded => hasSucceeded && resolve(true));
      request.catch((error: unknown) => {
        // The server may be at work on a slow request although the client or a gateway has given it up.
        if (timeoutClock.monotonicMs() - sentMs >= checkIntervalMs && isLeaderUnavailable(error))
          failure = error;
        else reject(error);
      });
    });
    while (!(await waitAtMost(checkIntervalMs, revoked, this.#waiting))) {
      this.#isSlow = true;
      const counted = Promise.race([revoked, this.#tokens.update()]);
      if ((await waitAtMost(checkIntervalMs, counted, this.#waiting))?.value) return;
      if (timeoutClock.monotonicMs() - sentMs >= this.#resendIntervalMs)
        throw failure ?? new VaultError('TIMEOUT', 'the request got no response', { retryable: true });
    }
  }

  /** Logins can outnumber the revoked tokens, and a child with many leases holds up a revocation. */
  get #resendIntervalMs(): number {
    if (this.#tokens.isFalling) return maxResendIntervalMs;
    if (!this.#tokens.hasChanged) return requestTimeoutMs;
    return Math.min(12_500 * this.#requests.length, maxResendIntervalMs);
  }

  async #anySucceeds(): Promise<boolean> {
    return await Promise.any(this.#requests).then(
      () => true,
      () => false,
    );
  }

  #unfinished(code: 'ABORTED' | 'NOT_CONVERGED', error: unknown, cause: unknown): VaultError {
    const accessor = this.#accessor || this.#tokens.ownAccessor;
    const token = `the root token${accessor === '' ? '' : ` (accessor ${accessor})`}`;
    const hasProgressed = this.#tokens.progress.done > 0;
    const outlook = hasProgressed
      ? 'Its revocation appears to be in progress, and goes on without this call'
      : 'If the server has received the request, the revocation goes on';
    const state =
      this.#isSlow || (code === 'ABORTED' && this.#requests.length > 0)
        ? `${token} may still be valid. ${outlook}. Check with findRootTokens, and revoke it again if it is left`
        : `${token} could not be revoked and is still valid; find it with findRootTokens and revoke it`;
    const message = `${this.#where}: ${state} (${messageOf(error)})${hasProgressed ? '' : `. ${revocationWarning}`}`;
    return new VaultError(code, message, { cause: this.#options.earlier ?? cause });
  }
}
