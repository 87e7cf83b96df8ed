import { VaultError, type VaultErrorCode, type VaultErrorOptions } from '../core/errors.ts';

/**
 * Thrown when a node rejects a set of key shares. At least one of them belongs to another cluster or to
 * another key generation.
 */
export class SharesRejectedError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'SharesRejectedError';
  override readonly name: string = 'SharesRejectedError';
  readonly node: string;

  constructor(node: string, message: string, options?: VaultErrorOptions) {
    super('SHARES_REJECTED', message, options);
    this.node = node;
  }
}

/**
 * Thrown when a procedure stops before reaching its goal. `missing` lists the remaining steps in order. Run
 * the procedure again to resume it.
 */
export class NotConvergedError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'NotConvergedError';
  override readonly name: string = 'NotConvergedError';
  readonly missing: readonly string[];

  constructor(
    where: string,
    missing: readonly string[],
    options?: VaultErrorOptions & { readonly code?: VaultErrorCode },
  ) {
    super(options?.code ?? 'NOT_CONVERGED', `${where}: still missing: ${missing.join('; ')}`, options);
    this.missing = missing;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), missing: this.missing };
  }
}
