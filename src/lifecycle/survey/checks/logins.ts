import type { Check } from '../inspection.ts';
import type { SurveyedAppRole } from '../surveyed-roles.ts';
import { powerfulPolicies } from './policies.ts';

const day = 86_400;
const lockout =
  'Do not let the secret ID of your only administrator or of an emergency login run out: that locks you out.';

export const loginChecks: readonly Check[] = [
  {
    id: 'APR-1',
    severity: 'high',
    title: 'Secret IDs expire',
    advice: `${lockout} First make sure that the service gets new secret IDs in time. Those that exist keep their lifetime.`,
    run(it) {
      for (const [path, role] of it.each(it.settings?.appRoles))
        if (role.bind_secret_id && role.secret_id_ttl === 0)
          it.fail(`the secret IDs of ${path} never expire`, {
            command: ['write', path, 'secret_id_ttl=720h'],
          });
    },
  },
  {
    id: 'APR-2',
    severity: 'high',
    title: 'Secret IDs are limited in uses or to a network',
    advice: `${lockout} Set secret_id_bound_cidrs to the network of the service. Or, if it gets a new secret ID for each login:`,
    run(it) {
      for (const [path, role] of it.each(it.settings?.appRoles))
        if (role.bind_secret_id && role.secret_id_num_uses === 0 && !isBound(role))
          it.fail(`a secret ID of ${path} works any number of times, from anywhere`, {
            command: ['write', path, 'secret_id_num_uses=1'],
          });
    },
  },
  {
    id: 'APR-3',
    severity: 'critical',
    title: 'A role ID alone does not log in from everywhere',
    advice: 'The service needs a secret ID after this.',
    run(it) {
      for (const [path, role] of it.each(it.settings?.appRoles))
        if (!role.bind_secret_id && !isBound(role))
          it.fail(`${path} needs no secret ID, from any network`, {
            command: ['write', path, 'bind_secret_id=true'],
          });
    },
  },
  {
    id: 'APR-4',
    severity: 'high',
    title: 'AppRole tokens are short-lived and not administrators',
    advice:
      "Give the role short tokens and a narrow policy. Name an administrator's policy in adminPolicies.",
    run(it) {
      const powerful = powerfulPolicies(it);
      for (const [path, role] of it.each(it.settings?.appRoles)) {
        const command = ['write', path, 'token_ttl=1h', 'token_max_ttl=24h', 'token_period=0'];
        const lifetime = role.token_period || role.token_ttl;
        if (lifetime > day) it.fail(`a token of ${path} lasts ${lifetime / 3600} hours`, { command });
        else if (!role.token_max_ttl && !role.token_explicit_max_ttl)
          it.fail(`${path} sets no maximum lifetime for its tokens`, {
            command,
            severity: lifetime > 0 ? 'medium' : 'high',
          });
        for (const policy of role.token_policies ?? [])
          if (policy === 'root' || powerful.has(policy))
            it.fail(`${path} hands out the powerful policy "${policy}"`);
      }
    },
  },
  {
    id: 'AUT-1',
    severity: 'medium',
    title: 'Password logins have a second factor and a lockout',
    advice: 'Add the mount to an identity/mfa/login-enforcement, and keep the lockout on.',
    run(it) {
      for (const { path, type, accessor, config } of it.see(it.settings?.authMethods) ?? []) {
        if (type !== 'userpass' && type !== 'ldap') continue;
        if (config.user_lockout_config?.user_lockout_disable)
          it.fail(`${path} never locks a user out`, {
            command: ['auth', 'tune', '-user-lockout-disable=false', '--', path.slice('auth/'.length)],
          });
        const rules = [...it.each(it.settings?.mfa)];
        const isCovered = rules.some(
          ([, rule]) =>
            rule.auth_method_accessors?.includes(accessor) || rule.auth_method_types?.includes(type),
        );
        if (!isCovered && rules.length === it.settings?.mfa.length)
          it.fail(`no MFA is enforced for all of ${path}`);
      }
    },
  },
  {
    id: 'AUT-2',
    severity: 'low',
    title: 'Auth methods are not listed publicly, and their tokens end',
    run(it) {
      for (const { path, config } of it.see(it.settings?.authMethods) ?? []) {
        if (config.listing_visibility === 'unauth')
          it.fail(`${path} is listed without a token`, {
            command: ['write', `sys/${path}tune`, 'listing_visibility=hidden'],
          });
        if (config.max_lease_ttl > 32 * day)
          it.fail(`a token of ${path} may last ${config.max_lease_ttl / 3600} hours`, {
            command: ['write', `sys/${path}tune`, 'max_lease_ttl=768h'],
          });
      }
    },
  },
];

function isBound(role: SurveyedAppRole): boolean {
  return [role.secret_id_bound_cidrs, role.token_bound_cidrs].some(
    networks => networks?.length && networks.every(network => !network.endsWith('/0')),
  );
}
