import type { AuditLogEntry } from './entry.ts';

/** Returns the path with its namespace, as a policy of the root namespace spells it. */
export function fullPath({ request }: AuditLogEntry): string {
  return (request.namespace?.path ?? '') + request.path;
}

/** The well-known endpoints of auth methods and secrets engines that this package needs to recognize. */
const authEndpoint =
  /(?<=\/)(?:login|roles?|users|groups|certs|map|config|tidy|cel|oidc\/(?:auth_url|callback|poll))(?:\/.*)?$/s;
const engineEndpoint = /(?<=\/)(?:data|subkeys|(?:detailed-)?metadata|(?:un)?delete|destroy|root)(?:\/.*)?$/s;

/**
 * Returns the path relative to its mount. The logged mount point includes the namespace. Older versions and
 * rate-limited requests log no mount point; the mount is then assumed to end before the first well-known
 * endpoint.
 */
export function pathInMount(entry: AuditLogEntry): string {
  const { path, mount_point: mount } = entry.request;
  const full = fullPath(entry);
  if (mount && full.startsWith(mount)) return full.slice(mount.length);
  const endpoint = path.startsWith('auth/') ? authEndpoint.exec(path.slice(5)) : engineEndpoint.exec(path);
  return endpoint?.[0] ?? path.replace(/^(?:auth\/)?[^/]*\/?/, '');
}

export function isRead({ request: { operation } }: AuditLogEntry): boolean {
  return operation === 'read' || operation === 'list' || operation === 'scan';
}

export function isWrite({ request: { operation } }: AuditLogEntry): boolean {
  return operation === 'update' || operation === 'create' || operation === 'patch' || operation === 'delete';
}

export function hasFailed({ error, response }: AuditLogEntry): boolean {
  return Boolean(error) || response?.data?.['error'] !== undefined;
}

/** Returns whether the server rejected the token, or its policies did not allow the request. */
export function isDenied({ auth, error }: AuditLogEntry): boolean {
  return auth?.policy_results?.allowed === false || (error !== undefined && /permission denied/.test(error));
}

/**
 * Returns whether the entry shows that the server allowed the request. This is not the opposite of
 * `isDenied`, because a request can also be rejected for other reasons.
 */
export function isAllowed(entry: AuditLogEntry): boolean {
  const { type, auth, request, error } = entry;
  if (isDenied(entry) || (type === 'request' && error)) return false;
  if (auth?.policy_results) return auth.policy_results.allowed === true;
  // Older versions log no `policy_results`. There, an allowed request has an entry that names its caller and
  // has no error.
  if (hasFailed(entry)) return false;
  return type === 'response' || Boolean(auth?.policies?.length) || needsNoToken.test(request.path);
}

/**
 * These endpoints can be called without a token. On servers that do require one, the entry has
 * `policy_results` or an error.
 */
const needsNoToken = /^sys\/(?:generate-root|rekey)\b/;

const forwardingError =
  /(?:please forward to the active node|cannot write to readonly storage|node is not the leader)\s*$/;

/**
 * Returns whether this is the response of an OpenBao standby that forwards the request to the active node,
 * which logs it again.
 */
export function isForwarded(entry: AuditLogEntry): boolean {
  const { type, auth, request, error } = entry;
  if (type !== 'response' || !error) return false;
  if (forwardingError.test(error)) return true;
  // In a forwarded login, the standby has accepted the credentials but cannot store the token. Vault logs no
  // `auth` for a failed login, so that does not match.
  return error === 'invalid request' && auth !== undefined && Boolean(request.mount_point) && isLogin(entry);
}

/**
 * Like `isForwarded`, but includes an ambiguous case: a standby that cannot store a new token logs the same
 * error as for a malformed request.
 */
export function mayBeForwarded(entry: AuditLogEntry): boolean {
  const { request, error } = entry;
  return (
    isForwarded(entry) ||
    (request.path.startsWith('auth/token/create') && /invalid request/.test(error ?? ''))
  );
}

/** Returns whether the request is a login. `cel/login` belongs to the JWT method of OpenBao. */
export function isLogin(entry: AuditLogEntry): boolean {
  return entry.request.path.startsWith('auth/') && /^(?:cel\/)?login(?:\/|$)/.test(pathInMount(entry));
}

export function isFailedLogin(entry: AuditLogEntry): boolean {
  return hasFailed(entry) && isLogin(entry) && !isForwarded(entry);
}

/** Returns the role that the caller logged in with. The metadata key differs between auth methods. */
export function roleOf({ auth }: AuditLogEntry): string | undefined {
  return auth?.metadata?.['role_name'] ?? auth?.metadata?.['role'] ?? auth?.metadata?.['cert_name'];
}

/** Returns the time of an entry, or 0 if it cannot be parsed. */
export function timeMsOf({ time }: AuditLogEntry): number {
  return Date.parse(time) || 0;
}
