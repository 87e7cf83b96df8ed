import type { VaultClient } from '../../client.ts';
import { isLeaderUnavailable } from '../../cluster/find-leader.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { abortedError } from '../../core/on-abort.ts';
import { Deadline } from '../../core/poll.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { revokedWithIt } from './revoked-with-it.ts';

export interface RevocationOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  readonly onProgress?:
    | ((progress: { readonly done: number; readonly total: number; readonly problem?: string }) => void)
    | undefined;
  /** Nobody else has the token, so an abort counts only while the server is seen to be revoking it. */
  readonly isOnlyHolder?: boolean;
  /** Sends the request without a lookup, and throws its error if it fails at once. */
  readonly failsFast?: boolean;
  /** The `cause` of the error, in place of the last failure. */
  readonly earlier?: unknown;
}

/** This outlasts an election or a restart. */
const minTimeoutMs = 60_000;
const requestTimeoutMs = 5000;
const checkIntervalMs = 2500;
/** A child with many leases holds up a revocation, and a busy server can miss a check. */
const maxChecksWithoutProgress = 3;

/**
 * Revokes the client's own root token, and waits until the server has finished.
 *
 * A server revokes the children one by one, and accepts the token until they are gone. It goes on if the client
 * disconnects, and past its `max_request_duration`. A second request would only walk the same tree beside the first,
 * so one is sent only if the number of tokens does not fall, as when the first was lost or the leader is frozen.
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
  readonly #timeoutMs: number;
  readonly #deadline: Deadline;
  #accessor = '';
  #progress = { done: 0, total: 1 };
  #firstCount: number | undefined;
  /** What is known of the requests so far. */
  #state: 'unsent' | 'sent' | 'slow' | 'begun' = 'unsent';
  #isWorking = false;

  constructor(root: VaultClient, where: string, options: RevocationOptions) {
    this.#root = root;
    this.#where = where;
    this.#options = options;
    this.#timeoutMs = Math.max(options.timeoutMs ?? 0, minTimeoutMs);
    this.#deadline = new Deadline(root.clock, this.#timeoutMs);
  }

  get #signal(): AbortSignal | undefined {
    return this.#options.isOnlyHolder && !this.#isWorking ? undefined : this.#options.signal;
  }

  async run(): Promise<void> {
    let problem: string | undefined;
    for (;;) {
      try {
        if (problem !== undefined) await sleep(this.#root.clock, 500, { signal: this.#signal });
        return await this.#attempt();
      } catch (error) {
        if (isVaultError(error, 'ABORTED')) throw this.#unfinished('ABORTED', error, error.cause);
        if (this.#options.failsFast && this.#state === 'sent') throw error;
        // The token is already revoked, either by an earlier attempt or by the caller's `work`.
        if (isVaultError(error, 'PERMISSION_DENIED')) return;
        if (this.#deadline.leftMs <= 0) throw this.#unfinished('NOT_CONVERGED', error, error);
        if (problem !== messageOf(error))
          notify(this.#options.onProgress, { ...this.#progress, problem: messageOf(error) });
        problem = messageOf(error);
      }
    }
  }

  async #attempt(): Promise<void> {
    const { token } = this.#root.auth;
    const signal = this.#signal;
    if (!this.#options.failsFast)
      this.#accessor ||= (await token.lookupSelf({ timeoutMs: requestTimeoutMs, signal })).accessor;
    if (signal?.aborted) throw abortedError(signal, this.#where);
    // The request has its own signal, so that a server that is busy with it is not reported as silent.
    const stop = new AbortController();
    const request = token.revokeSelf({ timeoutMs: requestTimeoutMs, signal: stop.signal });
    if (this.#state === 'unsent') this.#state = 'sent';
    try {
      // Like the timeouts of requests, this runs on the system clock.
      if (await waitAtMost(checkIntervalMs, request, { signal })) return;
      if (this.#state === 'sent') this.#state = 'slow';
      await this.#follow(request);
    } finally {
      this.#isWorking = false;
      stop.abort();
    }
  }

  /** Waits for a slow request while the number of tokens falls, also after it has timed out. */
  async #follow(request: Promise<void>): Promise<void> {
    let failure: VaultError | undefined;
    const response = request.catch((error: unknown) => {
      if (!isLeaderUnavailable(error)) throw error;
      failure = error;
      return new Promise<never>(() => {});
    });
    response.catch(() => {}); // It may reject while the tokens are being counted.
    let least: number | undefined;
    for (let idleChecks = 0; ; ) {
      const count = await this.#countTokens();
      if (count !== undefined && (least === undefined || count < least)) {
        this.#record(count, least !== undefined);
        least = count;
        idleChecks = 0;
      } else if (!this.#isWorking || ++idleChecks === maxChecksWithoutProgress) {
        const message = 'the request got no response, and the number of tokens is not seen to fall';
        throw failure ?? new VaultError('TIMEOUT', message, { retryable: true });
      }
      if (await waitAtMost(checkIntervalMs, response, { signal: this.#signal })) return;
    }
  }

  /**
   * Returns the number of the cluster's tokens, because no endpoint counts the children of one.
   *
   * @throws {@link VaultError} `PERMISSION_DENIED` once the token is revoked.
   */
  async #countTokens(): Promise<number | undefined> {
    const { token } = this.#root.auth;
    const call = { signal: this.#signal, repeat: 'never' };
    let isValid = false;
    try {
      // A long list is slow, so only this lookup can show in time that the leader is frozen.
      const { accessor } = await token.lookupSelf(addedCheck({ ...call, timeoutMs: checkIntervalMs }));
      this.#accessor = accessor;
      isValid = true;
      return (await token.accessors(addedCheck({ ...call, timeoutMs: this.#timeoutMs }))).length;
    } catch (error) {
      if (isVaultError(error, 'ABORTED') || (!isValid && isVaultError(error, 'PERMISSION_DENIED')))
        throw error;
      return undefined;
    }
  }

  #record(count: number, hasFallen: boolean): void {
    this.#isWorking = hasFallen;
    if (hasFallen) this.#state = 'begun';
    this.#deadline.record(count);
    this.#firstCount ??= count;
    const done = Math.max(this.#progress.done, this.#firstCount - count);
    this.#progress = { done, total: Math.max(this.#firstCount, 1) };
    notify(this.#options.onProgress, this.#progress);
  }

  #unfinished(code: 'ABORTED' | 'NOT_CONVERGED', error: unknown, cause: unknown): VaultError {
    const token = `the root token${this.#accessor === '' ? '' : ` (accessor ${this.#accessor})`}`;
    const mayHaveArrived = this.#state === 'slow' || (this.#state === 'sent' && code === 'ABORTED');
    const state =
      this.#state === 'begun'
        ? `${token} is valid until the server has revoked its child tokens. That has begun, and goes on without this call. Check later with findRootTokens, and revoke it again if it is left`
        : mayHaveArrived
          ? `${token} may still be valid. If the server has received the request, the revocation goes on. Check with findRootTokens, and revoke it again if it is left`
          : `${token} could not be revoked and is still valid; find it with findRootTokens and revoke it`;
    const advice = this.#state === 'begun' ? '' : `. ${revokedWithIt}`;
    const message = `${this.#where}: ${state} (${messageOf(error)})${advice}`;
    return new VaultError(code, message, { cause: this.#options.earlier ?? cause });
  }
}
