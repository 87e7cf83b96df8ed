import type { Check } from '../check.ts';
import type { FindingSeverity } from '../finding.ts';
import {
  failToken,
  issuedTokens,
  loginTokens,
  reportUnknownBatchTokens,
  staysValidText,
} from '../grants/issued-credentials.ts';
import { durationText, lifetimeText, remainingLifetime, tokenRoleLifetime } from '../grants/lifetime.ts';
import { loginRoles } from '../grants/login-roles.ts';
import { lockoutPrecondition, NamespacePolicies } from '../grants/permissions.ts';
import { allows, hasLists, isOpenEnded, narrowerLists } from '../grants/token-roles.ts';
import type { NamespaceInspection } from '../inspection.ts';
import { olderSurvey } from '../seen.ts';
import { defaultMaxTtlSeconds } from '../survey-mounts.ts';
import { loginTypes } from '../survey-namespace.ts';
import type { SurveyedToken, SurveyedTokenRole } from '../types/credentials.ts';

const month = 30 * 86_400;

export const tokenChecks: readonly Check[] = [
  {
    id: 'TOK-1',
    needs: 'every namespace',
    severity: 'critical',
    title: 'No root token exists',
    advice:
      'Revoking a token also revokes its child tokens and leases. First replace those in use: "token create -orphan" creates a token without a parent.',
    run(it) {
      const permissions = new NamespacePolicies(it);
      for (const token of tokens(it))
        if (token.isRoot)
          report(it, permissions, token, 'is a root token', token.expires ? 'high' : 'critical');
    },
  },
  {
    id: 'TOK-2',
    needs: 'every namespace',
    severity: 'high',
    title: 'Every token expires',
    advice: 'First give its user another way to log in. Its child tokens and leases are revoked with it.',
    run(it) {
      const permissions = new NamespacePolicies(it);
      for (const token of tokens(it)) if (!token.expires) report(it, permissions, token, 'never expires');
    },
  },
  {
    id: 'TOK-3',
    needs: 'every namespace',
    severity: 'medium',
    title: 'No old token can be renewed forever',
    advice:
      'First give its user a new token, or a way to log in. Its child tokens and leases are revoked with it.',
    run(it) {
      // A token's period can come from its role, so this records a gap if the roles could not be read.
      tokenRoles(it);
      const permissions = new NamespacePolicies(it);
      // A token lookup does not show a period that was added to the login role after the token was issued.
      const periodic = loginTokens(it, ['approle', ...loginTypes], [...it.here.appRoles, ...loginRoles(it)])
        .filter(([token, role]) => !Number.isFinite(remainingLifetime(it, token, role)))
        .map(([token]) => token)
        .filter(token => !token.renewsForever);
      for (const token of [...tokens(it).filter(token => token.renewsForever), ...periodic])
        if (it.daysSince(token.createdAt) > it.limits.tokenAgeDays)
          report(it, permissions, token, 'is periodic and has no parent');
    },
  },
  {
    id: 'TOK-4',
    needs: 'every namespace',
    severity: 'high',
    title: 'Token roles limit what they grant',
    advice:
      'Add the policies that the role needs to allowed_policies. Tokens that exist keep their policies and expiry: revoke and replace them.',
    run(it) {
      const permissions = new NamespacePolicies(it);
      for (const [path, role] of tokenRoles(it)) {
        checkRolePolicies(it, permissions, path, role);
        checkRoleLifetime(it, permissions, path, role);
        if (role.token_type?.endsWith('batch')) reportUnknownBatchTokens(it, path);
      }
      for (const token of issuedTokens(it)) {
        if (!token.role?.startsWith('auth/token/')) continue;
        const privileged = privilegedAmong(token.policies, permissions);
        if (privileged.length > 0)
          failToken(it, permissions, token, `has administrator privileges: "${privileged.join('", "')}"`);
        // A renewal applies the role's current limits, so only the token's remaining TTL can exceed them.
        if (token.ttl > defaultMaxTtlSeconds)
          failToken(it, permissions, token, staysValidText(token.ttl), 'medium');
      }
    },
  },
  {
    id: 'TOK-5',
    needs: 'the cluster',
    severity: 'medium',
    title: 'The survey does not run as root',
    advice: 'Use a token with the policy that surveyPolicy() returns.',
    run(it) {
      if (it.see(it.settings?.ownToken)?.isRoot) it.fail('the survey ran with a root token');
    },
  },
];

function tokenRoles(it: NamespaceInspection): readonly [string, SurveyedTokenRole][] {
  const roles = [...it.each(it.here.tokenRoles)];
  if (roles.some(([, role]) => role.disallowed_policies === undefined))
    it.see(olderSurvey('some fields of token roles'));
  return roles;
}

/** The policies that a caller can get from a role without having them. */
function policiesFor(role: SurveyedTokenRole, permissions: NamespacePolicies): readonly string[] {
  if (!hasLists(role)) return [];
  return [...new Set([...(role.allowed_policies ?? []), ...permissions.names()])].filter(name =>
    allows(role, name),
  );
}

function privilegedAmong(policies: readonly string[], permissions: NamespacePolicies): readonly string[] {
  const alone = policies.filter(name => permissions.isAdmin(name) || permissions.adminPrivilegeOf([name]));
  return alone.length === 0 && permissions.adminPrivilegeOf(policies)
    ? policies.filter(name => name !== 'default')
    : alone;
}

function checkRolePolicies(
  it: NamespaceInspection,
  permissions: NamespacePolicies,
  path: string,
  role: SurveyedTokenRole,
): void {
  const granted = policiesFor(role, permissions);
  const privileged = privilegedAmong(granted, permissions);
  const fix = {
    command: ['write', path, ...narrowerLists(role, privileged)],
    onlyIf: permissions.preconditionFor(granted),
  };
  if (isOpenEnded(role)) it.fail(`${path} grants every policy that it does not forbid`, fix);
  if (privileged.length > 0)
    it.fail(`${path} grants administrator privileges: "${privileged.join('", "')}"`, fix);
  if (role.orphan && !hasLists(role))
    it.fail(`${path} creates orphan tokens with any policy of its caller`, {
      command: ['write', path, 'allowed_policies=default'],
      onlyIf: lockoutPrecondition,
    });
}

function checkRoleLifetime(
  it: NamespaceInspection,
  permissions: NamespacePolicies,
  path: string,
  role: SurveyedTokenRole,
): void {
  const { service, batch } = tokenRoleLifetime(it, role);
  const seconds = Math.max(service, batch);
  if (seconds <= defaultMaxTtlSeconds) return;
  const explicitMaxTtl = Math.min(role.token_explicit_max_ttl || month, month);
  it.fail(`${path} issues tokens that can last ${lifetimeText(seconds)}`, {
    severity: 'medium',
    command: [
      'write',
      path,
      `token_explicit_max_ttl=${durationText(explicitMaxTtl)}`,
      ...(batch > defaultMaxTtlSeconds ? ['token_type=service'] : []),
    ],
    // The change also expires existing tokens. If the role has no policy lists, those tokens have their
    // creator's policies, which may be an administrator's.
    onlyIf: hasLists(role)
      ? permissions.preconditionFor(policiesFor(role, permissions))
      : lockoutPrecondition,
  });
}

/** The survey's own token is known even if the others were not looked up. */
function tokens(it: NamespaceInspection): readonly SurveyedToken[] {
  const own = it.see(it.settings?.ownToken);
  const isHere = own !== undefined && (own.namespace ?? '') === it.namespace;
  return [...Array.from(it.each(it.here.tokens), ([, token]) => token), ...(isHere ? [own] : [])];
}

function report(
  it: NamespaceInspection,
  permissions: NamespacePolicies,
  token: SurveyedToken,
  problem: string,
  severity?: FindingSeverity,
): void {
  const command = token.accessor ? ['token', 'revoke', '-accessor', token.accessor] : undefined;
  const onlyIf = token.policies ? permissions.preconditionFor(token.policies) : lockoutPrecondition;
  it.fail(`"${token.displayName}" of ${token.createdAt} ${problem}`, { severity, command, onlyIf });
}
