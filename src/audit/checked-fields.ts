/**
 * Reads the fields that decide which requests a generated policy allows. A log shipper may have changed their types.
 * Skipping such an entry would silently leave its request out of the policy, so these functions throw.
 */
import { InvalidInputError } from '../core/errors.ts';
import type { AuditLogEntry } from './entry.ts';
import { roleOf, timeMsOf } from './entry-predicates.ts';

export interface Grant {
  readonly name?: string;
  readonly namespace_path?: string;
}

export function hasRole(entry: AuditLogEntry, wanted: string): boolean {
  const role = roleOf(entry) ?? undefined;
  if (role !== undefined && typeof role !== 'string')
    throw wrongType(entry, 'the role in "auth.metadata"', 'a string');
  return role?.toLowerCase() === wanted.toLowerCase();
}

export function hasPolicy(entry: AuditLogEntry, wanted: string): boolean {
  const policies: unknown = entry.auth?.policies ?? [];
  // A list that was flattened into a string still has the names.
  if (!Array.isArray(policies) && typeof policies !== 'string')
    throw wrongType(entry, '"auth.policies"', 'a list');
  return policies.includes(wanted.toLowerCase());
}

/** Returns the first of the policies that allowed a request. Vault also logs items without a name. */
export function grantingPolicy(entry: AuditLogEntry): Grant | undefined {
  const grants = entry.auth?.policy_results?.granting_policies ?? [];
  if (!Array.isArray(grants)) throw wrongType(entry, '"auth.policy_results.granting_policies"', 'a list');
  return grants.find((grant: Grant | null) => grant?.name);
}

function wrongType(entry: AuditLogEntry, field: string, type: string): InvalidInputError {
  const time = new Date(timeMsOf(entry)).toISOString();
  return new InvalidInputError(
    'entries',
    `${field} of the entry at ${time} is not ${type}; pass the log as the audit device wrote it`,
  );
}
