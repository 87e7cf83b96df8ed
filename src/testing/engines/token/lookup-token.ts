import type { Core } from '../../endpoint/core.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { TokenEntry } from '../../records/token.ts';
import { goTime } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';

/** The response to a token lookup. `id` is the token as it was sent. */
export function tokenView(entry: TokenEntry, id: string, core: Core): JsonObject {
  const { lease, internal } = entry;
  // The lease has the limits of the role, but a lookup shows the requested values.
  const period = Number(internal?.['asked_period'] ?? entry.period);
  const explicitMaxTtl = Number(internal?.['asked_explicit_max_ttl'] ?? entry.explicit_max_ttl);
  const identityPolicies = core.identity.policiesOf(entry.entity_id);
  return {
    id,
    accessor: entry.accessor,
    // A batch token is a protobuf message, in which an empty list is the same as none.
    policies: entry.type === 'batch' && entry.policies.length === 0 ? null : entry.policies,
    path: entry.path,
    meta: entry.meta,
    display_name: entry.display_name,
    num_uses: entry.num_uses,
    orphan: entry.parent === '',
    creation_time: Math.floor(entry.creationMs / 1000),
    creation_ttl: entry.creation_ttl,
    expire_time: expireTime(entry),
    ttl: core.tokens.ttl(entry),
    explicit_max_ttl: explicitMaxTtl,
    entity_id: entry.entity_id,
    type: entry.type,
    ...(entry.role !== '' && { role: entry.role }),
    ...(period !== 0 && { period }),
    ...(entry.bound_cidrs.length > 0 && { bound_cidrs: entry.bound_cidrs }),
    ...(entry.namespace.id !== 'root' && { namespace_path: entry.namespace.path }),
    ...(lease?.lastRenewalMs != null && {
      last_renewal: goTime(lease.lastRenewalMs),
      last_renewal_time: Math.floor(lease.lastRenewalMs / 1000),
    }),
    ...(lease && { renewable: lease.renewable, issue_time: goTime(lease.issueMs) }),
    ...(entry.type === 'batch' && { renewable: false, issue_time: goTime(wholeSecond(entry.creationMs)) }),
    ...(entry.entity_id !== '' &&
      identityPolicies.length > 0 && {
        identity_policies: identityPolicies,
        external_namespace_policies: {},
      }),
  };
}

function expireTime({ lease, type, creationMs, creation_ttl }: TokenEntry): string | null {
  if (type === 'batch') return goTime(wholeSecond(creationMs) + creation_ttl * 1000);
  return lease?.expireMs == null ? null : goTime(lease.expireMs);
}

/** A batch token has whole seconds. */
function wholeSecond(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

/** Looks up a token by its value. Throws `bad token` if there is none. */
export function knownToken(text: string, { core }: Call): TokenEntry {
  const entry = core.tokens.find(text);
  if (entry === undefined) throw errorResponse('bad token', 403);
  return entry;
}
