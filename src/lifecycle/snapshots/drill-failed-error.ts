import { VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import type { DrillStep } from './restore-drill-plan.ts';

/** A drill that failed: the step is what cannot be relied on. The servers are stopped. */
export class DrillFailedError extends VaultError {
  override readonly name: string = 'DrillFailedError';
  readonly step: DrillStep;

  constructor(step: DrillStep, cause: unknown) {
    const reason = messageOf(cause);
    super('RESTORE_NOT_APPLIED', `restoreDrill: "${step}" failed: ${reason}`, { cause });
    this.step = step;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), step: this.step };
  }
}
