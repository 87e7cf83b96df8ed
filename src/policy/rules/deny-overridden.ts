import { wildcardsOf } from '../../hcl/index.ts';
import type { LintContext, Problem } from '../finding.ts';
import { allowsAnything } from '../grants.ts';
import { covers, exampleOf, overlap } from '../patterns.ts';
import type { PolicyBlock } from '../read-policy.ts';

/**
 * Reports a `deny` that a pattern with higher priority overrides. A pattern that lies entirely inside the
 * denied one is an intended exception.
 */
export function denyOverridden(
  { path, capabilities }: PolicyBlock,
  { grants }: LintContext,
): Problem | undefined {
  if (!capabilities.includes('deny')) return undefined;
  const denied = wildcardsOf(path);
  for (const grant of grants.patterns) {
    const both = allowsAnything(grant.capabilities) ? overlap(denied, grant.pattern) : undefined;
    if (both === undefined || grants.at(both) !== grant || covers(path, exampleOf(grant.path))) continue;
    return {
      rule: 'deny-overridden',
      severity: 'error',
      message: `does not deny ${JSON.stringify(both)}, because ${JSON.stringify(grant.path)} has priority there; add a "deny" that begins like that block`,
    };
  }
  return undefined;
}
