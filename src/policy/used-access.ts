import { hasTokenInPath } from '../audit/caller.ts';
import { type Grant, grantingPolicy, hasPolicy, hasRole } from '../audit/checked-fields.ts';
import { type AuditLogEntry, checkEntry } from '../audit/entry.ts';
import {
  fullPath,
  hasFailed,
  isAllowed,
  isLogin,
  isRead,
  isWrite,
  pathInMount,
} from '../audit/entry-predicates.ts';
import { InvalidInputError } from '../core/errors.ts';
import { sudoPaths } from '../core/sudo-paths.ts';
import type { Capability, Need } from './needs.ts';
import { covers } from './patterns.ts';
import { pkiSudoPaths } from './rules/missing-sudo.ts';

/** Selects the callers whose requests are included. If neither option is set, all requests are included. */
export interface CallerFilter {
  /** Includes only tokens from a login with this role, in any auth method. */
  readonly role?: string | undefined;
  /** Includes only tokens that have this policy. */
  readonly policy?: string | undefined;
}

/**
 * Collects the capabilities that the requests of an audit log used. Its memory grows with the number of
 * paths, not of entries.
 */
export class UsedAccess {
  readonly #filter: CallerFilter;
  readonly #needs = new Map<string, Need>();
  #namespace: string | undefined;

  constructor(filter: CallerFilter = {}) {
    // Silently ignoring a misspelled filter would put the permissions of all callers into the policy.
    const isValidFilter = ([name, value]: [string, unknown]): boolean =>
      value === undefined || ((name === 'role' || name === 'policy') && typeof value === 'string');
    if (typeof filter !== 'object' || filter === null || !Object.entries(filter).every(isValidFilter))
      throw new InvalidInputError('options', 'takes only "role" and "policy", each a string');
    this.#filter = filter;
  }

  add(entry: unknown): void {
    checkEntry(entry);
    const grant = grantOf(entry);
    if (grant === undefined || grant.name === 'response-wrapping' || !this.#isIncluded(entry)) return;
    const namespace = grant.namespace_path ?? '';
    this.#namespace ??= namespace;
    if (namespace !== this.#namespace)
      throw new InvalidInputError(
        'entries',
        'were allowed by policies of several namespaces; pass those of one',
      );
    const path = fullPath(entry).slice(namespace.length);
    const operation = entry.request.operation as Capability;
    const key = `${operation} ${path}`;
    if (path !== '' && !this.#needs.has(key))
      this.#needs.set(key, { path, capabilities: needsSudo(entry) ? [operation, 'sudo'] : [operation] });
  }

  /**
   * Returns the collected needs. It throws if there are none, because a misspelled role must not produce a
   * policy that locks its service out.
   */
  needs(): readonly Need[] {
    if (this.#needs.size > 0) return [...this.#needs.values()];
    throw new InvalidInputError(
      'entries',
      'have no allowed request of these callers; check "role" and "policy", and the time that the log covers',
    );
  }

  #isIncluded(entry: AuditLogEntry): boolean {
    const { role, policy } = this.#filter;
    if (role !== undefined && !hasRole(entry, role)) return false;
    if (policy !== undefined && !hasPolicy(entry, policy)) return false;
    // Current servers do not have these paths, and the policy would reveal the token.
    if (hasTokenInPath(entry)) return false;
    // This endpoint checks for sudo itself, after the request was logged as allowed.
    if (entry.request.path === 'auth/token/revoke-orphan')
      return entry.type === 'response' && !hasFailed(entry);
    return isAllowed(entry) && (isRead(entry) || isWrite(entry));
  }
}

/** Servers log a seal and a step-down before they check policies. The other paths need no policy. */
const neverGranted = /^sys\/(?:seal$|step-down$|wrapping\/(?:unwrap|lookup)$|internal\/ui\/)/;

/** Returns the policy that allowed a request. Older versions of Vault log only the policies of the token. */
function grantOf(entry: AuditLogEntry): Grant | undefined {
  const { auth, request } = entry;
  if (auth?.policy_results) return grantingPolicy(entry);
  // In the response to a login, `auth` is the new token.
  if (isLogin(entry) || entry.response?.auth || neverGranted.test(request.path)) return undefined;
  const name = auth?.policies?.[0];
  return name === undefined ? undefined : { name };
}

function needsSudo(entry: AuditLogEntry): boolean {
  const { path, mount_type: type } = entry.request;
  if (type === 'pki') return pkiSudoPaths.includes(pathInMount(entry));
  return (
    sudoPaths.some(one => covers(one, path)) ||
    (type === undefined && pkiSudoPaths.includes(pathInMount(entry)))
  );
}
