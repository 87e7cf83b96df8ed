import { VaultError, type VaultErrorCode } from '../../core/errors.ts';

/**
 * A service of a cloud has no identity for us now. It may be starting, so a session tries again. This process may also
 * run outside that cloud, so `firstOf` goes on to its next method.
 */
export class ProviderUnavailable extends VaultError {
  constructor(code: VaultErrorCode, message: string) {
    super(code, message, { retryable: true });
  }
}
