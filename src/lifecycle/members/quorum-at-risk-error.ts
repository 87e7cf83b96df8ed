import { VaultError } from '../../core/errors.ts';
import type { MembershipPlan } from './quorum.ts';

/** A change of membership, or a restart, was refused and not made. `plan` shows before and after. */
export class QuorumAtRiskError extends VaultError {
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
