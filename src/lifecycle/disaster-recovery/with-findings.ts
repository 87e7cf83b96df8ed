/** Adds the audit's findings about availability to a plan whose action follows from the states of the nodes. */
import type { AvailabilityProblem } from '../survey/availability.ts';
import { plan, type RecoveryPlan, type RecoverySituation, type TroubledNode } from './recovery-plan.ts';

/** Adds a step for each risk, and keeps the action. */
export function withRisks(
  planned: RecoveryPlan,
  problems: readonly AvailabilityProblem[],
  { nodes }: RecoverySituation,
): RecoveryPlan {
  const serving = nodes.flatMap(({ id, state }) => (state === 'active' || state === 'standby' ? id : []));
  const isIdle = planned.action === 'nothing';
  const risks = problems.filter(
    ({ isOutage, node }) => !isOutage && (isIdle || node === undefined || serving.includes(node)),
  );
  if (risks.length === 0) return planned;
  return {
    ...planned,
    reason: `${planned.reason}${isIdle ? ', but' : ';'} ${evidenceOf(risks)}`,
    steps: [...planned.steps, ...new Set(risks.map(({ step }) => step))],
  };
}

/**
 * Puts the repair of an outage before any other action.
 *
 * @param leader - The leader, if it has a quorum. Otherwise its requests may fail for that reason, so the action stays.
 */
export function withOutages(
  planned: RecoveryPlan,
  problems: readonly AvailabilityProblem[],
  leader: TroubledNode | undefined,
): RecoveryPlan {
  const outages = problems.filter(({ isOutage }) => isOutage);
  if (outages.length === 0) return planned;
  const repairs = outages.map(({ step }) => step);
  if (leader === undefined) return { ...planned, steps: [...planned.steps, ...repairs] };
  return plan('wait', [leader], evidenceOf(outages), [...repairs, ...planned.steps]);
}

function evidenceOf(problems: readonly AvailabilityProblem[]): string {
  return problems.map(({ evidence }) => evidence).join('; ');
}
