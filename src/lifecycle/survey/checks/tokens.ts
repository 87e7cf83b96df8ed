import type { Check } from '../check.ts';
import type { FindingSeverity } from '../finding.ts';
import { doubtBatchTokens, failToken, issuedTokens, loginTokens, staysValidText } from '../grants/issued.ts';
import { durationText, remainingLifetime, spanText, tokenRoleLifetime } from '../grants/lifetime.ts';
import { loginRoles } from '../grants/login-roles.ts';
import { anotherWayIn, Rights } from '../grants/rights.ts';
import { allows, hasLists, isOpenEnded, narrowerLists } from '../grants/token-roles.ts';
import type { NamespaceInspection } from '../inspection.ts';
import { olderSurvey } from '../seen.ts';
import { longestSeconds } from '../survey-mounts.ts';
import { loginTypes } from '../survey-namespace.ts';
import type { SurveyedToken, SurveyedTokenRole } from '../types/credentials.ts';

const month = 30 * 86_400;

export const tokenChecks: readonly Check[] = [
  {
    id: 'TOK-1',
    needs: 'every namespace',
    severity: 'critical',
    title: 'No root token exists',
    advice: 'Revoking a token also revokes the tokens that it created.',
    run(it) {
      const rights = new Rights(it);
      for (const token of tokens(it))
        if (token.isRoot) report(it, rights, token, 'is a root token', token.expires ? 'high' : 'critical');
    },
  },
  {
    id: 'TOK-2',
    needs: 'every namespace',
    severity: 'high',
    title: 'Every token expires',
    advice: 'First give its user another way to log in.',
    run(it) {
      const rights = new Rights(it);
      for (const token of tokens(it)) if (!token.expires) report(it, rights, token, 'never expires');
    },
  },
  {
    id: 'TOK-3',
    needs: 'every namespace',
    severity: 'medium',
    title: 'No old token can be renewed forever',
    advice: 'First give its user a new token, or a way to log in.',
    run(it) {
      // A token's period can come from its role, so this records a gap if the roles could not be read.
      tokenRoles(it);
      const rights = new Rights(it);
      // A token lookup does not show a period that was added to the login role after the token was issued.
      const periodic = loginTokens(it, ['approle', ...loginTypes], [...it.here.appRoles, ...loginRoles(it)])
        .filter(([token, role]) => !Number.isFinite(remainingLifetime(it, token, role)))
        .map(([token]) => token)
        .filter(token => !token.renewsForever);
      for (const token of [...tokens(it).filter(token => token.renewsForever), ...periodic])
        if (it.daysSince(token.createdAt) > it.limits.tokenAgeDays)
          report(it, rights, token, 'is periodic and has no parent');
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
      const rights = new Rights(it);
      for (const [path, role] of tokenRoles(it)) {
        judgePolicies(it, rights, path, role);
        judgeLifetime(it, rights, path, role);
        if (role.token_type?.endsWith('batch')) doubtBatchTokens(it, path);
      }
      for (const token of issuedTokens(it)) {
        if (!token.role?.startsWith('auth/token/')) continue;
        const powerful = powerfulAmong(token.policies, rights);
        if (powerful.length > 0)
          failToken(it, rights, token, `has administrator privileges: "${powerful.join('", "')}"`);
        // A renewal applies the role's current limits, so only the token's remaining TTL can exceed them.
        if (token.ttl > longestSeconds) failToken(it, rights, token, staysValidText(token.ttl), 'medium');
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
function policiesFor(role: SurveyedTokenRole, rights: Rights): readonly string[] {
  if (!hasLists(role)) return [];
  return [...new Set([...(role.allowed_policies ?? []), ...rights.names()])].filter(name =>
    allows(role, name),
  );
}

function powerfulAmong(policies: readonly string[], rights: Rights): readonly string[] {
  const alone = policies.filter(name => rights.isAdmin(name) || rights.powerOf([name]));
  return alone.length === 0 && rights.powerOf(policies) ? policies.filter(name => name !== 'default') : alone;
}

function judgePolicies(it: NamespaceInspection, rights: Rights, path: string, role: SurveyedTokenRole): void {
  const granted = policiesFor(role, rights);
  const powerful = powerfulAmong(granted, rights);
  const fix = {
    command: ['write', path, ...narrowerLists(role, powerful)],
    onlyIf: rights.beforeLimiting(granted),
  };
  if (isOpenEnded(role)) it.fail(`${path} grants every policy that it does not forbid`, fix);
  if (powerful.length > 0)
    it.fail(`${path} grants administrator privileges: "${powerful.join('", "')}"`, fix);
  if (role.orphan && !hasLists(role))
    it.fail(`${path} creates orphan tokens with any policy of its caller`, {
      command: ['write', path, 'allowed_policies=default'],
      onlyIf: anotherWayIn,
    });
}

function judgeLifetime(it: NamespaceInspection, rights: Rights, path: string, role: SurveyedTokenRole): void {
  const { service, batch } = tokenRoleLifetime(it, role);
  const seconds = Math.max(service, batch);
  if (seconds <= longestSeconds) return;
  const end = Math.min(role.token_explicit_max_ttl || month, month);
  it.fail(`${path} issues tokens that can last ${spanText(seconds)}`, {
    severity: 'medium',
    command: [
      'write',
      path,
      `token_explicit_max_ttl=${durationText(end)}`,
      ...(batch > longestSeconds ? ['token_type=service'] : []),
    ],
    // The change also expires existing tokens. If the role has no policy lists, those tokens have their
    // creator's policies, which may be an administrator's.
    onlyIf: hasLists(role) ? rights.beforeLimiting(policiesFor(role, rights)) : anotherWayIn,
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
  rights: Rights,
  token: SurveyedToken,
  problem: string,
  severity?: FindingSeverity,
): void {
  const command = token.accessor ? ['token', 'revoke', '-accessor', token.accessor] : undefined;
  const onlyIf = token.policies ? rights.beforeLimiting(token.policies) : anotherWayIn;
  it.fail(`"${token.displayName}" of ${token.createdAt} ${problem}`, { severity, command, onlyIf });
}
