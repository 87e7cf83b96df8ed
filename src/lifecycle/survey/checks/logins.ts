import { coversAllAddresses } from '../addresses.ts';
import type { Check } from '../check.ts';
import {
  failSecretId,
  failToken,
  issuedTokens,
  loginTokens,
  reportUnknownBatchTokens,
  secretIds,
  staysValidText,
} from '../grants/issued-credentials.ts';
import {
  durationText,
  issuesBatchTokens,
  leaseTimes,
  lifetimeText,
  loginLifetime,
  remainingLifetime,
} from '../grants/lifetime.ts';
import { loginRoles, policiesOf } from '../grants/login-roles.ts';
import { lockoutPrecondition, NamespacePolicies } from '../grants/permissions.ts';
import type { NamespaceInspection } from '../inspection.ts';
import type { SeenList } from '../seen.ts';
import { defaultMaxTtlSeconds } from '../survey-mounts.ts';
import { loginTypes } from '../survey-namespace.ts';
import type { SurveyedAppRole, SurveyedLoginRole } from '../types/credentials.ts';

const shortAndNarrow =
  'The service must log in again when its token expires. Narrow a privileged policy, or list it in adminPolicies.';
const replaceSecretIds =
  'Secret IDs that exist keep their limits. After changing the role, replace them with rotateSecretId, and destroy the old ones.';
const replaceTokens =
  'Tokens that exist keep their policies and limits. After changing the role, revoke them, so that their clients log in again.';

export const loginChecks: readonly Check[] = [
  {
    id: 'APR-1',
    needs: 'every namespace',
    severity: 'high',
    title: 'Secret IDs expire',
    advice: `First make sure that the service gets new secret IDs in time. ${replaceSecretIds}`,
    run(view) {
      const permissions = new NamespacePolicies(view);
      for (const [path, role] of view.each(view.here.appRoles))
        if (role.bind_secret_id && role.secret_id_ttl === 0 && !isBreakGlass(permissions, role))
          view.fail(`the secret IDs of ${path} never expire`, {
            command: ['write', path, 'secret_id_ttl=720h'],
            onlyIf: permissions.preconditionFor(policiesOf(role)),
          });
      for (const [id, role] of secretIds(view))
        if (!id.secret_id_ttl && !isBreakGlass(permissions, role)) failSecretId(view, id, 'never expires');
    },
  },
  {
    id: 'APR-2',
    needs: 'every namespace',
    severity: 'high',
    title: 'Secret IDs are limited in uses or to a network',
    advice:
      'Set secret_id_bound_cidrs to the network of the service, which also binds the secret IDs that exist. Or, if it gets a new secret ID for each login, limit the uses, and replace those that exist:',
    run(view) {
      const permissions = new NamespacePolicies(view);
      for (const [path, role] of view.each(view.here.appRoles))
        if (
          role.bind_secret_id &&
          role.secret_id_num_uses === 0 &&
          !isBound(role) &&
          !isBreakGlass(permissions, role)
        )
          view.fail(`a secret ID of ${path} works any number of times, from anywhere`, {
            command: ['write', path, 'secret_id_num_uses=1'],
            onlyIf: permissions.preconditionFor(policiesOf(role)),
          });
      for (const [id, role] of secretIds(view)) {
        // A login must match the CIDRs of both the secret ID and the role. For the token, the secret ID's
        // CIDRs replace the role's.
        const ofToken = id.token_bound_cidrs.length > 0 ? id.token_bound_cidrs : role.token_bound_cidrs;
        const isLimited =
          id.secret_id_num_uses > 0 || [id.cidr_list, role.secret_id_bound_cidrs, ofToken].some(restricts);
        if (!isLimited && !isBreakGlass(permissions, role))
          failSecretId(view, id, 'works any number of times, from anywhere');
      }
    },
  },
  {
    id: 'APR-3',
    needs: 'every namespace',
    severity: 'critical',
    title: 'A role ID alone does not log in from everywhere',
    advice:
      'The service needs a secret ID after this. Then revoke the tokens of the role: anyone may have logged in.',
    run(view) {
      const permissions = new NamespacePolicies(view);
      for (const [path, role] of view.each(view.here.appRoles))
        if (!role.bind_secret_id && !isBound(role))
          view.fail(`${path} needs no secret ID, from any network`, {
            command: ['write', path, 'bind_secret_id=true'],
            onlyIf: permissions.preconditionFor(policiesOf(role)),
          });
    },
  },
  {
    id: 'APR-4',
    needs: 'every namespace',
    severity: 'high',
    title: 'AppRole tokens are short-lived and not administrators',
    advice: shortAndNarrow,
    run: view => checkLoginTokens(view, ['approle'], view.here.appRoles),
  },
  {
    id: 'AUT-1',
    needs: 'every namespace',
    severity: 'medium',
    title: 'Password logins have a second factor and a lockout',
    advice: 'Add the mount to an identity/mfa/login-enforcement, and keep the lockout on.',
    run(view) {
      for (const { path, type, accessor, config } of view.see(view.here.authMethods) ?? []) {
        if (type !== 'userpass' && type !== 'ldap') continue;
        if (config.user_lockout_config?.user_lockout_disable)
          view.fail(`${path} never locks a user out`, {
            command: ['auth', 'tune', '-user-lockout-disable=false', '--', path.slice('auth/'.length)],
          });
        const rules = [...view.each(view.here.mfa)];
        const isCovered = rules.some(
          ([, rule]) =>
            rule.auth_method_accessors?.includes(accessor) || rule.auth_method_types?.includes(type),
        );
        if (!isCovered && rules.length === view.here.mfa.length)
          view.fail(`no MFA is enforced for all of ${path}`, {
            advice: 'Tokens of earlier logins stay valid without a second factor. Revoke them afterwards.',
          });
      }
    },
  },
  {
    id: 'AUT-2',
    needs: 'every namespace',
    severity: 'low',
    title: 'Auth methods are not listed publicly, and their tokens expire',
    run(view) {
      for (const { path, config } of view.see(view.here.authMethods) ?? []) {
        if (config.listing_visibility === 'unauth')
          view.fail(`${path} is listed without a token`, {
            command: ['write', `sys/${path}tune`, 'listing_visibility=hidden'],
          });
        const seconds = config.max_lease_ttl || (leaseTimes(view, config)?.max_lease_ttl ?? 0);
        // The server rejects a maximum TTL below the default TTL, so a longer default must be lowered too.
        const fields = [
          'max_lease_ttl',
          ...(config.default_lease_ttl > defaultMaxTtlSeconds ? ['default_lease_ttl'] : []),
        ];
        if (seconds > defaultMaxTtlSeconds)
          view.fail(`a token of ${path} may last ${lifetimeText(seconds)}`, {
            advice: 'Tokens that exist keep their expiry. Revoke those that have longer left.',
            command: [
              'write',
              `sys/${path}tune`,
              ...fields.map(field => `${field}=${durationText(defaultMaxTtlSeconds)}`),
            ],
            // The change also shortens existing tokens, and the holder of a token from the token store cannot
            // simply log in again.
            onlyIf: path === 'auth/token/' ? lockoutPrecondition : undefined,
          });
      }
      const permissions = new NamespacePolicies(view);
      for (const token of issuedTokens(view))
        if (token.ttl > defaultMaxTtlSeconds) failToken(view, permissions, token, staysValidText(token.ttl));
    },
  },
  {
    id: 'AUT-3',
    needs: 'every namespace',
    severity: 'high',
    title: 'Tokens of Kubernetes, JWT and certificate logins are short-lived and not administrators',
    advice: shortAndNarrow,
    run: view => checkLoginTokens(view, loginTypes, loginRoles(view)),
  },
];

function checkLoginTokens(
  view: NamespaceInspection,
  types: readonly string[],
  roles: SeenList<SurveyedLoginRole & Partial<SurveyedAppRole>>,
): void {
  const permissions = new NamespacePolicies(view);
  const limit = Math.ceil(view.limits.loginHours * 3600);
  const isExempt = (policies: readonly string[]): boolean =>
    types.includes('approle') && permissions.onlyGeneratesRoot(policies);
  for (const [path, role] of view.each(roles)) {
    const policies = policiesOf(role);
    if (isExempt(policies)) continue;
    if (issuesBatchTokens(view, path, role)) reportUnknownBatchTokens(view, path);
    const { first = 0, total = 0 } = loginLifetime(view, path, role) ?? {};
    const renewed = total > first ? `, and ${lifetimeText(total)} if it is renewed` : '';
    const kept = Object.entries(role.resetByWrite ?? {}).map(([field, value]) => `${field}=${value}`);
    // Some auth methods reject every write to a role while its period exceeds the mount's maximum TTL.
    if (role.token_period > first) kept.push(`token_period=${durationText(first)}`);
    if (total > limit)
      view.fail(`a token of ${path} lasts ${lifetimeText(first)}${renewed}`, {
        severity: first > limit ? 'high' : 'medium',
        advice: replaceTokens,
        // token_explicit_max_ttl caps all other TTLs, and also limits periodic tokens.
        command: ['write', path, `token_explicit_max_ttl=${durationText(limit)}`, ...kept],
        // If the role's secret IDs expire or run out of uses, the token may be its holder's only remaining
        // credential.
        onlyIf:
          role.secret_id_ttl || role.secret_id_num_uses ? permissions.preconditionFor(policies) : undefined,
      });
    const privilege = unintendedPrivilege(permissions, policies);
    if (privilege !== undefined) view.fail(`${path} grants ${privilege}`, { advice: replaceTokens });
  }
  for (const [token, role] of loginTokens(view, types, roles)) {
    if (isExempt(token.policies)) continue;
    const seconds = remainingLifetime(view, token, role);
    if (seconds > limit)
      failToken(view, permissions, token, staysValidText(seconds), token.ttl > limit ? 'high' : 'medium');
    const privilege = unintendedPrivilege(permissions, token.policies);
    if (privilege !== undefined) failToken(view, permissions, token, `has ${privilege}`);
  }
}

function unintendedPrivilege(
  permissions: NamespacePolicies,
  policies: readonly string[],
): string | undefined {
  const others = policies.filter(name => !permissions.isAdmin(name));
  const privilege = permissions.adminPrivilegeOf(others);
  return privilege && `"${others.join('", "')}", which lets a token ${privilege}`;
}

/**
 * Break-glass roles are exempt, because they must still work years later and from any machine, and are
 * useless without key shares.
 */
function isBreakGlass(permissions: NamespacePolicies, role: SurveyedAppRole): boolean {
  return permissions.onlyGeneratesRoot(policiesOf(role));
}

function isBound(role: SurveyedAppRole): boolean {
  return [role.secret_id_bound_cidrs, role.token_bound_cidrs].some(restricts);
}

function restricts(networks: readonly string[] | null): boolean {
  return Boolean(networks?.length && !coversAllAddresses(networks));
}
