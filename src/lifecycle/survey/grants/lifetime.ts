import type { Inspection, NamespaceInspection } from '../inspection.ts';
import { defaultMaxTtlSeconds } from '../survey-mounts.ts';
import type { IssuedToken, SurveyedLoginRole, SurveyedTokenRole } from '../types/credentials.ts';
import type { LeaseTimes, SurveyedMount } from '../types/settings.ts';

const forever = Number.POSITIVE_INFINITY;

/**
 * Returns the initial TTL of a token from this role, and its total lifetime if it is renewed for as long as
 * the server allows. Both are in seconds.
 */
export function loginLifetime(
  view: NamespaceInspection,
  path: string,
  role: SurveyedLoginRole,
): { readonly first: number; readonly total: number } | undefined {
  const mount = mountAt(view, path);
  const times = mount && leaseTimes(view, mount);
  if (mount === undefined || times === undefined) return undefined;
  const explicitMaxTtl = role.token_explicit_max_ttl || forever;
  const maxTtl = Math.min(times.max_lease_ttl, role.token_max_ttl || forever, explicitMaxTtl);
  const first = Math.min(role.token_period || role.token_ttl || times.default_lease_ttl, maxTtl);
  if (isBatch(mount.token_type, role.token_type)) return { first, total: first };
  return { first, total: role.token_period ? explicitMaxTtl : maxTtl };
}

/**
 * Returns the seconds that a token from a login has left if it is renewed for as long as the server allows. A
 * renewal takes the period and the maximum TTL from the role's current settings, but `explicit_max_ttl` from
 * the token. It fails if the role was deleted.
 */
export function remainingLifetime(
  view: NamespaceInspection,
  token: IssuedToken,
  role: SurveyedLoginRole | undefined,
): number {
  if (role === undefined || !token.renewable) return token.ttl;
  const mount = mountAt(view, token.role ?? '');
  const times = mount && leaseTimes(view, mount);
  if (times === undefined) return token.ttl;
  const maxTtl = role.token_period ? forever : Math.min(times.max_lease_ttl, role.token_max_ttl || forever);
  return Math.max(token.ttl, Math.min(maxTtl, token.explicit_max_ttl || forever) - token.ageSeconds);
}

/** Whether a login with this role gets a batch token. */
export function issuesBatchTokens(view: NamespaceInspection, path: string, role: SurveyedLoginRole): boolean {
  // Only the current token type is known, so batch tokens from before a change of that type are missed.
  return isBatch(mountAt(view, path)?.token_type, role.token_type);
}

/**
 * Returns the longest lifetime in seconds that a token role allows, per token type. It is 0 for a type that
 * the role does not issue.
 */
export function tokenRoleLifetime(
  view: NamespaceInspection,
  role: SurveyedTokenRole,
): { readonly service: number; readonly batch: number } {
  const mount = mountAt(view, 'auth/token/');
  const maxTtl = (mount && leaseTimes(view, mount))?.max_lease_ttl ?? 0;
  const explicitMaxTtl = role.token_explicit_max_ttl || forever;
  const service =
    role.token_period && role.renewable !== false
      ? explicitMaxTtl
      : Math.min(maxTtl, role.token_period || forever, explicitMaxTtl);
  // A batch token ignores the limits of its role.
  return {
    service: role.token_type === 'batch' ? 0 : service,
    batch: role.token_type === 'service' ? 0 : maxTtl,
  };
}

/** Returns a mount's effective TTLs. A TTL of 0 falls back to the system's. */
export function leaseTimes(view: Inspection, mount: LeaseTimes): LeaseTimes | undefined {
  const server = view.see(view.settings?.leaseTimes) ?? configuredTimes(view);
  return (
    server && {
      default_lease_ttl: mount.default_lease_ttl || server.default_lease_ttl,
      max_lease_ttl: mount.max_lease_ttl || server.max_lease_ttl,
    }
  );
}

/**
 * Returns the TTLs from the leader's configuration. They are the only source in a survey from an older
 * release, or one that ran with an older survey policy.
 */
function configuredTimes(view: Inspection): LeaseTimes | undefined {
  const config = view.see(view.see(view.leader?.settings)?.config);
  return (
    config && {
      default_lease_ttl: config.defaultLeaseSeconds || defaultMaxTtlSeconds,
      max_lease_ttl: config.maxLeaseSeconds || defaultMaxTtlSeconds,
    }
  );
}

function mountAt(view: NamespaceInspection, path: string): SurveyedMount['config'] | undefined {
  const mount = view.see(view.here.authMethods)?.find(one => path.startsWith(one.path));
  if (mount === undefined) view.unknown(`the mount of ${view.namespace}${path}`);
  return mount?.config;
}

/**
 * Whether a login gets a batch token, which cannot be renewed. The mount's token type overrides the role's,
 * unless it is only a default.
 */
function isBatch(ofMount: string | undefined, ofRole: string | undefined): boolean {
  if (ofMount === 'batch' || ofMount === 'service') return ofMount === 'batch';
  return ofRole === 'batch' || (ofRole === 'default' && ofMount === 'default-batch');
}

/** Formats a lifetime for a message. */
export function lifetimeText(seconds: number): string {
  return seconds === forever ? 'forever' : durationText(seconds);
}

/** Formats a duration as a CLI argument. */
export function durationText(seconds: number): string {
  if (seconds % 3600 === 0) return `${seconds / 3600}h`;
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}
