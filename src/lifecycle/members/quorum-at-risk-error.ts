import { VaultError } from '../../core/errors.ts';
import type { MembershipPlan } from './quorum.ts';

/**
 * Thrown instead of a membership change or a restart that would put the quorum at risk. `plan` shows the
 * quorum before and after the rejected change.
 */
export class QuorumAtRiskError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'QuorumAtRiskError';
  override readonly name: string = 'QuorumAtRiskError';
  readonly plan: MembershipPlan;

  constructor(
    plan: MembershipPlan,
    outcome = 'Nothing was changed',
    where = `${plan.change.kind} ${plan.change.id}`,
  ) {
    super('QUORUM_AT_RISK', `${where}: ${plan.refusals.join('; ')}. ${outcome}`);
    this.plan = plan;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), plan: this.plan };
  }
}
