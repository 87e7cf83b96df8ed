import type { AuditLogEntry } from './entry.ts';

/** The path as a policy of the root namespace names it. */
export function fullPath({ request }: AuditLogEntry): string {
  return (request.namespace?.path ?? '') + request.path;
}

/** The path below its mount. A mount point includes the namespace, and is missing if nothing is mounted there. */
export function pathInMount(entry: AuditLogEntry): string {
  const { path, mount_point: mount } = entry.request;
  const full = fullPath(entry);
  return mount && full.startsWith(mount)
    ? full.slice(mount.length)
    : path.replace(/^(?:auth\/)?[^/]*\/?/, '');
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

/** `cel/login` belongs to the JWT method of OpenBao. */
export function isLogin(entry: AuditLogEntry): boolean {
  return entry.request.path.startsWith('auth/') && /^(?:cel\/)?login(?:\/|$)/.test(pathInMount(entry));
}

export function isFailedLogin(entry: AuditLogEntry): boolean {
  return hasFailed(entry) && isLogin(entry);
}

/** The role that the caller logged in with. Each auth method has its own word for it. */
export function roleOf({ auth }: AuditLogEntry): string | undefined {
  return auth?.metadata?.['role_name'] ?? auth?.metadata?.['role'] ?? auth?.metadata?.['cert_name'];
}

/** 0 if the time cannot be read. */
export function timeMsOf({ time }: AuditLogEntry): number {
  return Date.parse(time) || 0;
}
