import type { AlertType } from './alert.ts';
import type { AuditLogEntry } from './entry.ts';
import type { EntryTest } from './path-filter.ts';
import { isLogin, isRead, isWrite, pathInMount } from './request-facts.ts';

/** What a write to these paths is. */
const writes: readonly (readonly [AlertType, RegExp])[] = [
  ['audit-change', /^sys\/(?:audit|config\/auditing)\//],
  ['rekey', /^sys\/(?:rekey|rotate)\b/],
  ['restore', /^sys\/storage\/raft\/snapshot(?:-force)?$/],
  ['snapshot', /^sys\/storage\/raft\/snapshot-(?:auto|load)\b/],
  // Entities and groups carry policies. Raw storage holds them.
  ['policy-change', /^sys\/(?:policy|policies|raw)\b|^identity\/(?:entity|group|alias|persona)\b/],
  // What a remount moves is hashed, so any may be an auth method.
  ['auth-change', /^sys\/(?:auth\/|mounts\/auth\/|remount$)|^identity\/mfa\/|^auth\/token\/roles\//],
  ['auth-change', /^sys\/plugins\/(?:catalog|pins)\/auth\//],
];

/** Writes besides logins that use an auth method. Any other changes it, so that the settings of unknown plugins count too. */
const usesOfAuth =
  /^(?:tidy|oidc\/(?:auth_url|callback|poll))(?:\/|$)|^role\/[^/]+\/(?:custom-)?secret-id(?:-accessor)?(?:\/|$)/;

/** What is notable about a request that the server let in, the gravest first. */
export function actsOf(entry: AuditLogEntry, isSensitive: EntryTest): AlertType[] {
  const { path } = entry.request;
  const acts: AlertType[] = [];
  if (isByRoot(entry) || handsOutRoot(entry) || generatesRoot(entry)) acts.push('root-token');
  if (isRead(entry)) {
    if (path === 'sys/storage/raft/snapshot') acts.push('snapshot');
    if (/^sys\/raw\b/.test(path) || isSensitive(entry)) acts.push('sensitive-read');
  } else if (isWrite(entry) && !isDeviceProbe(entry)) {
    if (tunesHashing(entry)) acts.push('audit-change');
    for (const [act, paths] of writes) if (paths.test(path)) acts.push(act);
    if (configuresAuth(entry)) acts.push('auth-change');
    if (deletesNamespace(entry)) acts.push('policy-change', 'auth-change');
    if (isSensitive(entry) && !isLogin(entry)) acts.push('sensitive-read');
  }
  return acts;
}

/** Whether a response may tell what no request line did. A new device logs only the response to its creation. */
export function mayBeNews(entry: AuditLogEntry): boolean {
  const { path, operation } = entry.request;
  return (
    (path.startsWith('sys/audit/') && operation !== 'delete') || (handsOutRoot(entry) && !isByRoot(entry))
  );
}

function isByRoot({ auth }: AuditLogEntry): boolean {
  return hasRoot(auth?.policies);
}

function handsOutRoot({ response }: AuditLogEntry): boolean {
  return hasRoot(response?.auth?.policies);
}

function hasRoot(policies: unknown): boolean {
  return Array.isArray(policies) && policies.includes('root');
}

function generatesRoot(entry: AuditLogEntry): boolean {
  return isWrite(entry) && entry.request.path.startsWith('sys/generate-root');
}

/** The line with which a server tries a new device. A request for a device named `test` has a token. */
function isDeviceProbe({ request }: AuditLogEntry): boolean {
  return request.path === 'sys/audit/test' && !request.client_token && !request.remote_address;
}

function configuresAuth(entry: AuditLogEntry): boolean {
  return (
    /^auth\/(?!token\/)/.test(entry.request.path) && !isLogin(entry) && !usesOfAuth.test(pathInMount(entry))
  );
}

/** Its policies and auth methods go with it. */
function deletesNamespace({ request: { operation, path } }: AuditLogEntry): boolean {
  return operation === 'delete' && path.startsWith('sys/namespaces/');
}

/** An empty string clears a list. Only a device with `log_raw` shows it as empty. */
function tunesHashing({ request: { path, data } }: AuditLogEntry): boolean {
  const keys = data?.['audit_non_hmac_request_keys'] ?? data?.['audit_non_hmac_response_keys'] ?? null;
  return keys !== null && /^sys\/(?:mounts|auth)\/.+\/tune$/.test(path);
}
