import type { NamespaceInspection } from '../inspection.ts';
import { olderSurvey, type SeenList } from '../seen.ts';
import type {
  IssuedToken,
  SurveyedAppRole,
  SurveyedLoginRole,
  SurveyedSecretId,
} from '../types/credentials.ts';
import type { SurveyedMount } from '../types/settings.ts';
import type { Failure } from '../verdict.ts';
import { durationText } from './lifetime.ts';
import type { NamespacePolicies } from './permissions.ts';

/** Returns the existing secret IDs, each with the current settings of its role. */
export function secretIds(view: NamespaceInspection): readonly [SurveyedSecretId, SurveyedAppRole][] {
  const roles = new Map([...view.each(view.here.appRoles)].filter(([, role]) => role.bind_secret_id));
  if (roles.size === 0) return [];
  return [...view.each(view.here.secretIds ?? [{ path: '', ...olderSurvey('secret IDs') }])].flatMap(
    ([, id]) => {
      const role = roles.get(id.role);
      return role === undefined ? [] : [[id, role]];
    },
  );
}

/**
 * Returns the issued tokens. If `mounts` is given, tokens that were not looked up only count as a gap if
 * their path prefix contains one of these mounts.
 */
export function issuedTokens(
  view: NamespaceInspection,
  mounts?: readonly SurveyedMount[],
): readonly IssuedToken[] {
  const tokens = view.here.issuedTokens ?? [
    { path: '', ...olderSurvey('the tokens that roles have issued') },
  ];
  const isElsewhere = ({ path, unseen }: SeenList<IssuedToken>[number]): boolean =>
    unseen?.code === 'NOT_ASKED' && mounts?.every(mount => !mount.path.startsWith(path)) === true;
  return Array.from(view.each(tokens.filter(entry => !isElsewhere(entry))), ([, token]) => token);
}

/**
 * Returns the tokens issued by auth methods of these types, each with the current settings of its role, or
 * `undefined` if the role was deleted.
 */
export function loginTokens(
  view: NamespaceInspection,
  types: readonly string[],
  roles: SeenList<SurveyedLoginRole>,
): readonly [IssuedToken, SurveyedLoginRole | undefined][] {
  // Disabling an auth method revokes its tokens. Deleting a role does not.
  const mounts = (view.see(view.here.authMethods) ?? []).filter(({ type }) => types.includes(type));
  if (mounts.length === 0) return [];
  // A token's metadata can keep the role name in the letter case that the login used.
  const byPath = new Map(Array.from(view.each(roles), ([path, role]) => [path.toLowerCase(), role]));
  return issuedTokens(view, mounts).flatMap(token => {
    const { role = '' } = token;
    if (!mounts.some(({ path }) => role.startsWith(path))) return [];
    if (role.endsWith('/')) view.unknown(`which role in ${view.namespace}${role} has issued a token`);
    return [[token, byPath.get(role.toLowerCase())]];
  });
}

/** Servers do not store batch tokens, so nothing shows what a role allowed when it issued them. */
export function reportUnknownBatchTokens(view: NamespaceInspection, role: string): void {
  view.unknown(`the batch tokens of ${view.namespace}${role}, which no API lists`);
}

export function failToken(
  view: NamespaceInspection,
  permissions: NamespacePolicies,
  token: IssuedToken,
  problem: string,
  severity?: Failure['severity'],
): void {
  const issuer = token.role === undefined ? '' : ` from ${token.role}`;
  view.fail(`the token "${token.displayName}" of ${token.createdAt}${issuer} ${problem}`, {
    severity,
    command: ['token', 'revoke', '-accessor', token.accessor],
    onlyIf: permissions.preconditionFor(token.policies) ?? 'its client can get a new token',
  });
}

export function failSecretId(view: NamespaceInspection, id: SurveyedSecretId, problem: string): void {
  view.fail(`the secret ID of ${id.createdAt} from ${id.role} ${problem}`, {
    command: ['write', `${id.role}/secret-id-accessor/destroy`, `secret_id_accessor=${id.accessor}`],
    onlyIf: 'its client has a new secret ID',
  });
}

export function staysValidText(seconds: number): string {
  if (!Number.isFinite(seconds)) return 'can be renewed forever';
  return `stays valid for up to ${durationText(Math.ceil(seconds / 3600) * 3600)}`;
}
