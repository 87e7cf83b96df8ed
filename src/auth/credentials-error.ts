import { VaultError, type VaultErrorCode, type VaultErrorOptions } from '../core/errors.ts';
import { ResponseError } from '../http/errors/error-from-response.ts';

/** What can resolve a {@link CredentialsError}. */
export type CredentialsRemedy =
  /** The source of the credentials may return different ones later. */
  | 'ask-again'
  /** Nothing can, because the credentials are fixed values. */
  | 'none';

/**
 * There are no credentials to log in with, or only ones that the server has already rejected. No login
 * request was sent. Custom login methods throw this error too.
 */
export class CredentialsError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'CredentialsError';
  override readonly name: string = 'CredentialsError';
  readonly remedy: CredentialsRemedy;

  constructor(
    message: string,
    options: VaultErrorOptions & { readonly remedy?: CredentialsRemedy; readonly code?: VaultErrorCode } = {},
  ) {
    // The message replaces that of the server's rejection, which may have pointed out a mistake in the value.
    const hint = options.cause instanceof ResponseError ? options.cause.hint : undefined;
    super(
      options.code ?? 'CREDENTIALS_REJECTED',
      hint === undefined ? message : `${message} (${hint})`,
      options,
    );
    this.remedy = options.remedy ?? 'ask-again';
  }
}
