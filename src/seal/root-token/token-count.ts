import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { addedCheck } from '../../http/request/added-check.ts';

type Limits = { readonly timeoutMs: number; readonly signal: AbortSignal };

const lookupTimeoutMs = 2500;

/** Follows the number of a cluster's tokens during a revocation, because no endpoint counts the children of one. */
export class TokenCount {
  ownAccessor = '';
  /** Whether the last count was the lowest so far. */
  isFalling = false;
  hasChanged = false;
  readonly #root: VaultClient;
  readonly #limits: Limits;
  readonly #onCount: (count: number) => void;
  #first: number | undefined;
  #least = 0;
  #pending: Promise<void> | undefined;

  constructor(root: VaultClient, limits: Limits, onCount: (count: number) => void) {
    this.#root = root;
    this.#limits = limits;
    this.#onCount = onCount;
  }

  get progress(): { readonly done: number; readonly total: number } {
    return { done: (this.#first ?? 0) - this.#least, total: this.#first || 1 };
  }

  /**
   * Counts the tokens, or joins a count that is still running.
   *
   * @throws {@link VaultError} `PERMISSION_DENIED` once the client's token is revoked.
   */
  update(): Promise<void> {
    this.#pending ??= this.#count().finally(() => {
      this.#pending = undefined;
    });
    return this.#pending;
  }

  async #count(): Promise<void> {
    const { token } = this.#root.auth;
    const call = addedCheck({ ...this.#limits, repeat: 'never' });
    let isValid = false;
    try {
      // Only this lookup tells a revoked token from a list that is denied.
      this.ownAccessor = (await token.lookupSelf({ ...call, timeoutMs: lookupTimeoutMs })).accessor;
      isValid = true;
      this.#record((await token.accessors(call)).length);
    } catch (error) {
      this.isFalling = false;
      if (!isValid && isVaultError(error, 'PERMISSION_DENIED')) throw error;
    }
  }

  #record(count: number): void {
    this.isFalling = count < this.#least;
    if (this.isFalling || this.#first === undefined) this.#least = count;
    this.#first ??= count;
    this.hasChanged ||= count !== this.#first;
    this.#onCount(count);
  }
}
