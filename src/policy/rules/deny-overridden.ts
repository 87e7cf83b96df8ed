import { wildcardsOf } from '../../hcl/index.ts';
import type { LintContext, Problem } from '../finding.ts';
import type { Grant } from '../grants.ts';
import { canOverlap, covers, exampleOf, overlap } from '../patterns.ts';
import type { BlockAccess } from '../read-policy.ts';

/**
 * Reports a `deny` that a pattern with higher priority overrides. A pattern that lies entirely inside the
 * denied one is an intended exception.
 */
export function denyOverridden(
  { path, capabilities }: BlockAccess,
  { grants }: LintContext,
): Problem | undefined {
  if (!capabilities.includes('deny')) return undefined;
  const denied = wildcardsOf(path);
  if (!canOverlap(denied)) return undefined;
  const overrides = (grant: Grant): boolean => {
    grants.spend(4 * (denied.segments.length + grant.pattern.segments.length));
    const both = overlap(denied, grant.pattern);
    return both !== undefined && !covers(path, exampleOf(grant.path)) && grants.at(both) === grant;
  };
  // A request with a literal "*" can equal the path of a grant, which `at` then prefers at any priority.
  const floor = denied.path.includes('*') ? undefined : denied;
  const winner = grants.allowingPatterns.find(denied, overrides, floor);
  if (winner === undefined) return undefined;
  return {
    rule: 'deny-overridden',
    severity: 'error',
    message: `does not deny ${JSON.stringify(overlap(denied, winner.pattern))}, because ${JSON.stringify(winner.path)} has priority there; add a "deny" that begins like that block`,
  };
}
