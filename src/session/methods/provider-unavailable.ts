import { VaultError, type VaultErrorCode } from '../../core/errors.ts';

/**
 * A cloud provider cannot supply an identity at the moment. Its service may still be starting, so a session
 * retries. The process may also be running outside that cloud, so `firstOf` falls back to its next method.
 */
export class ProviderUnavailable extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'ProviderUnavailable';

  constructor(code: VaultErrorCode, message: string) {
    super(code, message, { retryable: true });
  }
}
