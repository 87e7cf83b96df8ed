import type { AuditLogEntry } from './entry.ts';

/** The path as a policy of the root namespace names it. */
export function fullPath({ request }: AuditLogEntry): string {
  return (request.namespace?.path ?? '') + request.path;
}

/** How the paths inside an auth method and inside a secrets engine begin, as far as this package tells them apart. */
const authEndpoint =
  /(?<=\/)(?:login|roles?|users|groups|certs|map|config|tidy|cel|oidc\/(?:auth_url|callback|poll))(?:\/.*)?$/s;
const engineEndpoint = /(?<=\/)(?:data|subkeys|(?:detailed-)?metadata|(?:un)?delete|destroy|root)(?:\/.*)?$/s;

/**
 * The path below its mount. A mount point includes the namespace. It is missing in the logs of older versions, and for
 * a rate-limited request: then the mount is taken to end before the first well-known endpoint.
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

/** Whether the server refused the token, or its policies did not allow the request. */
export function isDenied({ auth, error }: AuditLogEntry): boolean {
  return auth?.policy_results?.allowed === false || (error !== undefined && /permission denied/.test(error));
}

/** Whether the line shows that the server let the request in. One that is not denied may still be rejected otherwise. */
export function isAllowed(entry: AuditLogEntry): boolean {
  const { type, auth, request, error } = entry;
  if (isDenied(entry) || (type === 'request' && error)) return false;
  if (auth?.policy_results) return auth.policy_results.allowed === true;
  // Older versions log no verdict. There, a request line names its caller and has no error if a policy allowed it.
  if (hasFailed(entry)) return false;
  return type === 'response' || Boolean(auth?.policies?.length) || needsNoToken.test(request.path);
}

/** Where these need a token, the line has a verdict or an error. */
const needsNoToken = /^sys\/(?:generate-root|rekey)\b/;

const forwardingError =
  /(?:please forward to the active node|cannot write to readonly storage|node is not the leader)\s*$/;

/** Whether this is the response of an OpenBao standby that leaves the request to the active node, which logs it again. */
export function isForwarded(entry: AuditLogEntry): boolean {
  const { type, auth, request, error } = entry;
  if (type !== 'response' || !error) return false;
  if (forwardingError.test(error)) return true;
  // The standby has accepted the credentials, and cannot store the token. Vault has no `auth` in a failed login.
  return error === 'invalid request' && auth !== undefined && Boolean(request.mount_point) && isLogin(entry);
}

/** A standby that cannot store a new token logs the same error as for a malformed request. */
export function mayBeForwarded(entry: AuditLogEntry): boolean {
  const { request, error } = entry;
  return (
    isForwarded(entry) ||
    (request.path.startsWith('auth/token/create') && /invalid request/.test(error ?? ''))
  );
}

/** `cel/login` belongs to the JWT method of OpenBao. */
export function isLogin(entry: AuditLogEntry): boolean {
  return entry.request.path.startsWith('auth/') && /^(?:cel\/)?login(?:\/|$)/.test(pathInMount(entry));
}

export function isFailedLogin(entry: AuditLogEntry): boolean {
  return hasFailed(entry) && isLogin(entry) && !isForwarded(entry);
}

/** The role that the caller logged in with. Each auth method has its own word for it. */
export function roleOf({ auth }: AuditLogEntry): string | undefined {
  return auth?.metadata?.['role_name'] ?? auth?.metadata?.['role'] ?? auth?.metadata?.['cert_name'];
}

/** 0 if the time cannot be read. */
export function timeMsOf({ time }: AuditLogEntry): number {
  return Date.parse(time) || 0;
}
