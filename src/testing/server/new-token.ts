import type { Random } from '../controls/seeded-random.ts';
import type { TokenSpec } from '../endpoint/core.ts';
import type { Namespace } from '../records/namespace.ts';
import type { TokenEntry, TokenLease } from '../records/token.ts';
import type { Facts } from '../wire/flavor.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { calculateTtl } from './calculate-ttl.ts';
import { sanitizePolicies } from './sanitize-policies.ts';
import { leaseSuffix } from './token-text.ts';

export interface NewTokenParts {
  readonly facts: Facts;
  readonly random: Random;
  /** The limits of the mount that issues it. */
  readonly limits: { readonly defaultSeconds: number; readonly maxSeconds: number };
  /** The cluster's salt, for lease ids. */
  readonly salt: string;
  readonly nowMs: number;
}

/** Builds the entry of a new token: its ids, and its TTL within the limits, with the server's warnings about it. */
export function newToken(
  spec: TokenSpec,
  { facts, random, limits, salt, nowMs }: NewTokenParts,
): { readonly entry: TokenEntry; readonly warnings: readonly string[] } {
  const suffix = namespaceSuffix(spec.namespace);
  const policies = sanitizePolicies(spec.policies);
  const isRoot = policies.includes('root');
  const type = spec.type ?? 'service';
  const period = spec.period ?? 0;
  const explicitMaxTtl = spec.explicitMaxTtl ?? 0;
  let ttl = spec.ttl ?? 0;
  let warnings: readonly string[] = [];
  if (!spec.uncapped && (period > 0 || ttl > 0 || !isRoot)) {
    const requested = { ttl, period, maxTtl: spec.maxTtl ?? 0, explicitMaxTtl, ...limits };
    ({ ttl, warnings } = calculateTtl({ ...requested, startMs: nowMs, nowMs }));
  } else if (ttl === 0 && explicitMaxTtl > 0) {
    ttl = explicitMaxTtl;
  }
  const id = spec.id ?? facts.servicePrefix + random.base62(24) + suffix;
  // A number this large was parsed as a bigint.
  if (!Number.isSafeInteger(Number(spec.numUses ?? 0)))
    throw new UnsupportedByFake('num_uses of 2^53 and more');
  const hasNoLease = type === 'batch' || (isRoot && ttl === 0 && spec.path === 'auth/token/root');
  const lease: TokenLease | null = hasNoLease
    ? null
    : {
        id: `${spec.path}/${leaseSuffix(id, spec.id !== undefined, salt)}${suffix}`,
        issueMs: nowMs,
        expireMs: ttl === 0 ? null : nowMs + ttl * 1000,
        lastRenewalMs: null,
        ttl,
        renewable: ttl > 0 && (spec.renewable ?? true),
        ...(spec.numUses && { numUses: spec.numUses }),
        ...(spec.entityId && { groupAliases: spec.groupAliases ?? [] }),
      };
  const entry: TokenEntry = {
    id,
    accessor: type === 'batch' ? '' : random.base62(24) + suffix,
    type,
    parent: spec.parent ?? '',
    path: spec.path,
    display_name: spec.displayName,
    policies,
    meta: spec.meta ?? null,
    num_uses: spec.numUses ?? 0,
    creationMs: nowMs,
    creation_ttl: Math.trunc(ttl),
    explicit_max_ttl: Math.trunc(explicitMaxTtl),
    max_ttl: spec.maxTtl ?? 0,
    period,
    role: spec.role ?? '',
    bound_cidrs: spec.boundCidrs ?? [],
    entity_id: spec.entityId ?? '',
    namespace: spec.namespace,
    lease,
    ...(spec.internal && { internal: spec.internal }),
  };
  return { entry, warnings };
}

/** Ids and accessors of tokens end with the id of their namespace. */
export function namespaceSuffix({ id }: Namespace): string {
  return id === 'root' ? '' : `.${id}`;
}
