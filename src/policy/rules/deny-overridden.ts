import { wildcardsOf } from '../../hcl/index.ts';
import type { LintContext, Problem } from '../finding.ts';
import { allowsAnything } from '../grants.ts';
import { covers, exampleOf, overlap } from '../patterns.ts';
import type { PolicyBlock } from '../read-policy.ts';

/** A `deny` that loses to another pattern. One that lies wholly inside it is an intended exception. */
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
