import { VaultError } from '../../core/errors.ts';

/** The result of a copy or a move. Paths are those of the source, relative to its mount. */
export interface FolderReport {
  /** Secrets that are at the target now, including those that were there already. */
  readonly done: readonly string[];
  /** Secrets whose newest version is deleted or destroyed. They were not touched. */
  readonly skipped: readonly string[];
  /**
   * What to check, if anything: copies that expire at another time or lack metadata, or a source without
   * secrets.
   */
  readonly nextSteps: readonly string[];
}

export interface LeftSecret {
  /** The path at the source. It ends in a slash for a folder that could not be listed. */
  readonly path: string;
  /**
   * - `conflict`: the target has other data.
   * - `changed`: someone wrote to the source during the move.
   * - `failed`: see `error`.
   * - `not-tried`: an outage or the signal stopped the transfer before it reached this secret.
   */
  readonly reason: 'conflict' | 'changed' | 'failed' | 'not-tried';
  readonly error?: VaultError;
}

/**
 * Thrown if a copy or a move did not finish. Each secret in `left` is at the source, the target, or both. Run
 * the same call again to resume. The code is `ABORTED` if your signal stopped it, otherwise `NOT_CONVERGED`.
 */
export class FolderIncompleteError extends VaultError implements FolderReport {
  /** @internal */
  static override readonly vaultBrand: string = 'FolderIncompleteError';
  override readonly name: string = 'FolderIncompleteError';
  readonly done: readonly string[];
  readonly skipped: readonly string[];
  readonly nextSteps: readonly string[];
  readonly left: readonly LeftSecret[];

  constructor(where: string, { done, skipped, nextSteps }: FolderReport, left: readonly LeftSecret[]) {
    const counts = new Map<string, number>();
    for (const { reason, error } of left) {
      const label = error?.code ?? reason;
      counts.set(label, (counts.get(label) ?? 0) + 1);
    }
    const reasons = [...counts].map(([label, count]) => `${count} ${label}`).join(', ');
    const advice = counts.has('conflict') ? '; "overwrite" replaces other data at the target' : '';
    const cause = left.find(({ error }) => error)?.error;
    const failure = cause === undefined ? '' : `. The first failure was: ${cause.message}`;
    super(
      counts.has('ABORTED') ? 'ABORTED' : 'NOT_CONVERGED',
      `${where}: ${done.length} done, ${left.length} left (${reasons}); see "left", then run it again${advice}${failure}`,
      { cause },
    );
    this.done = done;
    this.skipped = skipped;
    this.nextSteps = nextSteps;
    this.left = left;
  }
}
