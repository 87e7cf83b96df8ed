import type { AlertType } from './alert.ts';
import type { AuditLogEntry } from './entry.ts';
import { isLogin, isRead, isWrite, pathInMount } from './entry-predicates.ts';
import type { EntryPredicate } from './path-filter.ts';

/** The alert type that a write to each of these paths triggers. */
const writeRules: readonly (readonly [AlertType, RegExp])[] = [
  ['audit-change', /^sys\/(?:audit|config\/auditing)\//],
  ['rekey', /^sys\/(?:rekey|rotate)\b/],
  ['restore', /^sys\/storage\/raft\/snapshot(?:-force)?$/],
  ['snapshot', /^sys\/storage\/raft\/snapshot-(?:auto|load)\b/],
  // Entities and groups have policies attached, and raw storage contains the policies themselves.
  ['policy-change', /^sys\/(?:policy|policies|raw)\b|^identity\/(?:entity|group|alias|persona)\b/],
  // The paths of a remount are hashed in the log, so any remount may have moved an auth method.
  ['auth-change', /^sys\/(?:auth\/|mounts\/auth\/|remount$)|^identity\/mfa\/|^auth\/token\/roles\//],
  ['auth-change', /^sys\/plugins\/(?:catalog|pins)\/auth\//],
];

/**
 * The writes, other than logins, that use an auth method without reconfiguring it. Every other write counts
 * as a configuration change, so that the settings of unknown plugins are covered too.
 */
const authUsagePaths =
  /^(?:tidy|oidc\/(?:auth_url|callback|poll))(?:\/|$)|^role\/[^/]+\/(?:custom-)?secret-id(?:-accessor)?(?:\/|$)/;

/** Returns the alert types that apply to a request that the server allowed, the most severe first. */
export function alertTypesOf(entry: AuditLogEntry, isSensitive: EntryPredicate): AlertType[] {
  const { path } = entry.request;
  const types: AlertType[] = [];
  if (usesRootToken(entry) || issuesRootToken(entry) || generatesRoot(entry)) types.push('root-token');
  if (isRead(entry)) {
    if (path === 'sys/storage/raft/snapshot') types.push('snapshot');
    if (/^sys\/raw\b/.test(path) || isSensitive(entry)) types.push('sensitive-read');
  } else if (isWrite(entry) && !isDeviceProbe(entry)) {
    if (tunesHashing(entry)) types.push('audit-change');
    for (const [type, paths] of writeRules) if (paths.test(path)) types.push(type);
    if (configuresAuth(entry)) types.push('auth-change');
    if (deletesNamespace(entry)) types.push('policy-change', 'auth-change');
    if (isSensitive(entry) && !isLogin(entry)) types.push('sensitive-read');
  }
  return types;
}

/**
 * Returns whether a response entry can trigger an alert that its request entry could not. Only the response
 * shows that a root token was issued, and a new audit device logs only the response to its own creation.
 */
export function mayAlertOnlyInResponse(entry: AuditLogEntry): boolean {
  const { path, operation } = entry.request;
  return (
    (path.startsWith('sys/audit/') && operation !== 'delete') ||
    (issuesRootToken(entry) && !usesRootToken(entry))
  );
}

function usesRootToken({ auth }: AuditLogEntry): boolean {
  return hasRoot(auth?.policies);
}

function issuesRootToken({ response }: AuditLogEntry): boolean {
  return hasRoot(response?.auth?.policies);
}

function hasRoot(policies: unknown): boolean {
  return Array.isArray(policies) && policies.includes('root');
}

function generatesRoot(entry: AuditLogEntry): boolean {
  return isWrite(entry) && entry.request.path.startsWith('sys/generate-root');
}

/**
 * Returns whether this is the test entry that a server writes when an audit device is enabled. A real request
 * for a device named `test` has the same path, but it has a token.
 */
function isDeviceProbe({ request }: AuditLogEntry): boolean {
  return request.path === 'sys/audit/test' && !request.client_token && !request.remote_address;
}

function configuresAuth(entry: AuditLogEntry): boolean {
  return (
    /^auth\/(?!token\/)/.test(entry.request.path) &&
    !isLogin(entry) &&
    !authUsagePaths.test(pathInMount(entry))
  );
}

/** Deleting a namespace also deletes its policies and auth methods. */
function deletesNamespace({ request: { operation, path } }: AuditLogEntry): boolean {
  return operation === 'delete' && path.startsWith('sys/namespaces/');
}

/**
 * Returns whether a request tunes which keys of a mount are logged unhashed. An empty string counts too,
 * because it clears the list. It only appears as empty on a device with `log_raw`.
 */
function tunesHashing({ request: { path, data } }: AuditLogEntry): boolean {
  const keys = data?.['audit_non_hmac_request_keys'] ?? data?.['audit_non_hmac_response_keys'] ?? null;
  return keys !== null && /^sys\/(?:mounts|auth)\/.+\/tune$/.test(path);
}
