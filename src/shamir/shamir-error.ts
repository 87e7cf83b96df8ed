import { VaultError } from '../core/errors.ts';

/**
 * Thrown when shares are unusable or contradict each other.
 *
 * `SHARES_INVALID` means that there are too few shares, or that one is malformed: it is too short, has a
 * different length, or has a zero or duplicate x coordinate. `SHARES_INCONSISTENT` means that each is
 * well-formed, but they do not belong to one secret; `diagnose` finds the wrong ones.
 */
export class ShamirError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'ShamirError';
  override readonly name: string = 'ShamirError';
  /**
   * The zero-based positions of the shares that the message refers to. It is empty if the error concerns the
   * whole list.
   */
  readonly positions: readonly number[];

  constructor(
    code: 'SHARES_INVALID' | 'SHARES_INCONSISTENT',
    message: string,
    positions: readonly number[] = [],
  ) {
    super(code, message);
    this.positions = positions;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), positions: this.positions };
  }
}
