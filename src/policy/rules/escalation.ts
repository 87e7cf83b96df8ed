import type { LintContext, Problem } from '../finding.ts';
import { powerOf } from '../powers.ts';
import type { PolicyBlock } from '../read-policy.ts';

/** Reports a block that allows privilege escalation: a token can grant permissions that it does not have. */
export function escalation(block: PolicyBlock, { grants }: LintContext): Problem | undefined {
  const power = powerOf(block, grants);
  if (power === undefined) return undefined;
  return {
    rule: 'escalation',
    severity: 'warning',
    message: `lets a token ${power}; grant this to administrators only`,
  };
}
