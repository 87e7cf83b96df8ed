import { isVaultError } from '../../core/errors.ts';
import { sessionOf } from '../../core/session-link.ts';
import { isInvalidTokenError } from '../../renewal/classify-failure.ts';
import { isInvalidLeaseError } from '../../renewal/end-lease.ts';
import { CallerFallback } from '../caller-fallback.ts';
import type { LeaseClient } from './lease.ts';
import { lookUpLease } from './lease-requests.ts';

/** One check of whether a lease was revoked, which concurrent calls of `ready({ verify: true })` share. */
export class LeaseVerification {
  readonly #callers: CallerFallback;
  #hasCaller = false;

  /** Call this in the async context that has requested the lease. */
  constructor(vault: LeaseClient, leaseId: string, onResult: (isRevoked: boolean) => void) {
    this.#callers = new CallerFallback(vault);
    void this.#isRevoked(vault, leaseId).then(onResult);
  }

  addCaller(): void {
    this.#hasCaller = true;
    this.#callers.offer();
  }

  async #isRevoked(vault: LeaseClient, leaseId: string): Promise<boolean> {
    let hasTokenEnded: boolean | undefined;
    try {
      await this.#callers.send(() =>
        lookUpLease(vault, leaseId).catch((error: unknown) => {
          // A session reports the loss of its token itself.
          hasTokenEnded ??= isInvalidTokenError(error) && sessionOf(vault) === undefined;
          throw error;
        }),
      );
      return false;
    } catch (error) {
      if (!isVaultError(error, 'PERMISSION_DENIED')) return isInvalidLeaseError(error);
      // A lease ends with its token. A pool needs no such inference, because the database tells it.
      return hasTokenEnded === true && this.#hasCaller;
    }
  }
}
