import type { Call } from '../endpoint/engine.ts';
import type { LoginGrant } from '../endpoint/logical-response.ts';
import type { TokenEntry } from '../records/token.ts';
import { inCidrs } from '../server/cidr.ts';
import { sanitizePolicies } from '../server/sanitize-policies.ts';
import { type ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import type { TokenSettings } from './token-fields.ts';

/** Denies a login from an address that the role does not allow. */
export function checkAddress({ request }: Pick<Call, 'request'>, settings: TokenSettings): void {
  if (!inCidrs(request.remoteAddress, settings.token_bound_cidrs))
    throw errorResponse('permission denied', 403);
}

/** The part of a login that follows from the token settings of its role. */
export function grantOf(
  { mount, request }: Pick<Call, 'mount' | 'request'>,
  settings: TokenSettings,
  displayName: string,
): LoginGrant {
  return {
    ...limitsOf(settings),
    policies: settings.token_policies,
    displayName: mount.path.replace(/^auth\//, '').replaceAll('/', '-') + displayName,
    explicitMaxTtl: settings.token_explicit_max_ttl,
    numUses: settings.token_num_uses,
    noDefaultPolicy: settings.token_no_default_policy,
    boundCidrs: settings.token_strictly_bind_ip ? [request.remoteAddress] : settings.token_bound_cidrs,
    tokenType: settings.token_type,
  };
}

/** The settings that also apply at a renewal. */
export function limitsOf(settings: TokenSettings): Pick<LoginGrant, 'ttl' | 'maxTtl' | 'period'> {
  return { ttl: settings.token_ttl, maxTtl: settings.token_max_ttl, period: settings.token_period };
}

/** Rejects a renewal if a login would now get other policies than the token has. */
export function checkSamePolicies(
  entry: TokenEntry,
  policies: readonly string[],
  error?: ErrorResponse,
): void {
  const listed = (names: readonly string[]): string => sanitizePolicies(names, true).join('\n');
  if (listed(entry.policies) !== listed(policies))
    throw error ?? multiErrorResponse('failed to renew entry: policies have changed, not renewing');
}
