import { VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import type { DrillStep } from './restore-drill-plan.ts';

/**
 * Thrown when a restore drill fails. `step` names the part of the recovery that did not work. The drill's
 * servers have been stopped. Its `code` is `RESTORE_NOT_APPLIED`, or `NO_ACTIVE_NODE` if the restored server
 * does not become active.
 */
export class DrillFailedError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'DrillFailedError';
  override readonly name: string = 'DrillFailedError';
  readonly step: DrillStep;

  constructor(step: DrillStep, cause: unknown) {
    const reason = messageOf(cause).replace(/^restoreDrill: /, '');
    super('RESTORE_NOT_APPLIED', `restoreDrill: "${step}" failed: ${reason}`, { cause });
    this.step = step;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), step: this.step };
  }
}
