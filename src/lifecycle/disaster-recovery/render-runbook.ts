import { InvalidInputError } from '../../core/errors.ts';
import type { RecoveryPlan } from './recovery-plan.ts';

/**
 * Returns a recovery plan as a Markdown page: the reason, what would be lost, and the steps in order.
 *
 * @example
 * ```ts
 * console.log(renderRunbook(planRecovery(await surveyCluster(vault))));
 * ```
 */
export function renderRunbook(plan: RecoveryPlan): string {
  if (!Array.isArray(plan?.steps)) throw new InvalidInputError('plan', 'must be the result of planRecovery');
  const lines = [
    `# ${plan.action}${plan.on.length > 0 ? `: ${plan.on.join(', ')}` : ''}`,
    '',
    `Why: ${plan.reason}.`,
  ];
  if (plan.dataLoss !== undefined) lines.push('', `**Data loss: ${plan.dataLoss}.**`);
  if (plan.steps.length > 0) lines.push('', ...plan.steps.map((step, index) => `${index + 1}. ${step}`));
  return `${lines.join('\n')}\n`;
}
