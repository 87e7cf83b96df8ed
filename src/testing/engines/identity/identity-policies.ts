import type { Facts } from '../../wire/flavor.ts';
import { errorResponse } from '../../wire/server-error.ts';

/** Policies of an entity or group as they are stored: sorted and deduplicated. Vault keeps upper case. */
export function identityPolicies(policies: readonly string[], facts: Facts): readonly string[] {
  const trimmed = policies.map(policy => policy.trim()).filter(policy => policy !== '');
  const names = facts.openbao ? trimmed.map(policy => policy.toLowerCase()) : trimmed;
  const kept = [...new Set(names)].sort();
  if (kept.some(name => name.toLowerCase() === 'root')) throw errorResponse('policies cannot contain root');
  return kept;
}
