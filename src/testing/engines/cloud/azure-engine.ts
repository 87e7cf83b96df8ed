import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { audiencesOf, timeClaim } from '../../engine-parts/read-claims.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import { goQuote, goQuoteList } from '../../wire/go-quote.ts';
import { goTime } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { checkAddress, grantOf, limitsOf } from '../login-grant.ts';
import { oldNameRows } from '../old-token-fields.ts';
import { enterpriseProblems, type Problem, scheduleProblem } from '../setting-rules.ts';
import {
  claimsOf,
  cloudConfigRoutes,
  cloudRoleRoutes,
  configOf,
  hasBounds,
  listOf,
  requireUnset,
  roleOf,
  type SettingsWrite,
} from './cloud-routes.ts';

const loginFields = {
  role: 'string',
  jwt: 'string',
  subscription_id: 'string',
  resource_group_name: 'string',
  vm_name: 'string',
  vmss_name: 'string',
  resource_id: 'string',
} as const;

type Login = InputOf<typeof loginFields>;

function tokenProblem(claims: JsonObject, { resource }: JsonObject, nowMs: number): string | undefined {
  if (!resource) return 'tenant_id is required';
  const audiences = audiencesOf(claims);
  if (!audiences.includes(String(resource)))
    return `oidc: expected audience "${resource}" got ${goQuoteList(audiences)}`;
  const endMs = timeClaim(claims, 'exp') * 1000;
  if (endMs >= nowMs) return undefined;
  return `oidc: token is expired (Token Expiry: ${goTime(endMs).replace(/T(.*)Z/, ' $1')} +0000 UTC)`;
}

function boundsProblem(own: JsonObject, claims: JsonObject, login: Login): string | undefined {
  const bound = (name: string): readonly string[] => listOf(own, `bound_${name}`);
  const lacks = (name: string, values: readonly unknown[]): boolean =>
    bound(name).length > 0 &&
    !bound(name).some(one => values.some(value => String(value).toLowerCase() === one.toLowerCase()));
  if (['', '**'].includes(`${bound('service_principal_ids')}${bound('group_ids')}`))
    return "expected specific bound_group_ids or bound_service_principal_ids; both cannot be empty or '*'";
  if (lacks('service_principal_ids', ['*', claims['oid']]))
    return `service principal not authorized: ${claims['oid']}`;
  const groups = listOf(claims, 'groups');
  if (lacks('group_ids', ['*', ...groups])) return `groups not authorized: [${groups.join(' ')}]`;
  if (['subscription_ids', 'resource_groups', 'scale_sets'].flatMap(bound).length === 0) return undefined;
  if (!login.subscription_id || !login.resource_group_name)
    return 'subscription_id and resource_group_name are required';
  if (lacks('scale_sets', [login.vmss_name])) return 'scale set not authorized';
  if (lacks('subscription_ids', [login.subscription_id])) return 'subscription not authorized';
  return lacks('resource_groups', [login.resource_group_name]) ? 'resource group not authorized' : undefined;
}

function logIn(call: Call<Login>): LogicalResponse {
  const { storage, core, input } = call;
  const { role: name, jwt, subscription_id = '', resource_group_name = '', ...machine } = input;
  if (!jwt || !name) throw errorResponse(`${jwt ? 'role' : 'jwt'} is required`);
  const role = roleOf(storage, name);
  if (role === undefined) throw errorResponse(`invalid role name "${name}"`);
  requireUnset(role.own, ['bound_locations']);
  checkAddress(call, role);
  if (!/^(?:[\da-f-]{36})?$/i.test(subscription_id))
    throw errorResponse(`invalid subscription id "${subscription_id}"`);
  const claims = claimsOf(jwt, 'oidc: malformed jwt', 500);
  const problem =
    tokenProblem(claims, configOf(storage), core.now()) ?? boundsProblem(role.own, claims, input);
  if (problem !== undefined) throw errorResponse(problem, 500);
  const principal = String(claims['oid'] ?? '');
  const known = Object.entries({ ...machine, app_id: String(claims['appid'] ?? '') }).filter(
    ([, value]) => value,
  );
  const metadata = { ...Object.fromEntries(known), subscription_id, resource_group_name };
  return {
    login: {
      ...grantOf(call, role, principal),
      metadata: { ...metadata, role: name },
      alias: { name: principal, metadata },
      groupAliases: listOf(claims, 'groups'),
      internal: { name },
    },
  };
}

const bounds = [
  'group_ids',
  'locations',
  'resource_groups',
  'scale_sets',
  'service_principal_ids',
  'subscription_ids',
];

function configProblems({ own }: SettingsWrite): Problem[] {
  const environment = String(own['environment'] ?? '').toUpperCase();
  return [
    scheduleProblem(own),
    Boolean(own['client_secret'] && own['identity_token_audience']) &&
      "only one of 'client_secret' or 'identity_token_audience' can be set",
    ...['tenant_id', 'resource'].map(name => !own[name] && multiErrorResponse(`${name} is required`)),
    !/^(AZURE(PUBLIC|CHINA|USGOVERNMENT)CLOUD)?$/.test(environment) &&
      multiErrorResponse(`err: no cloud configuration matching the name ${goQuote(environment)}`),
    ...enterpriseProblems(own),
  ];
}

/** Logins with an Entra ID access token. The fake trusts its signature, and the machine details in the login. */
export const azureEngine: Engine = {
  type: 'azure',
  class: 'auth',
  routes: {
    ...cloudConfigRoutes('/auth/{+azure}/config', {
      table: {
        client_id: ['string', ''],
        client_secret: ['string'],
        environment: ['string', ''],
        max_retries: ['int', 3],
        max_retry_delay: ['signed-duration'],
        resource: ['string', ''],
        retry_delay: ['signed-duration'],
        root_password_ttl: ['duration', 15_768_000],
        tenant_id: ['string', ''],
      },
      problems: configProblems,
      checksExistence: true,
      view: ({ max_retry_delay = 60, retry_delay = 4 }) => ({
        max_retry_delay: Number(max_retry_delay) * 1e9,
        retry_delay: Number(retry_delay) * 1e9,
      }),
    }),
    ...cloudRoleRoutes('azure', {
      table: {
        ...Object.fromEntries(bounds.map(name => [`bound_${name}`, ['comma-strings', null]])),
        ...oldNameRows('max_ttl', 'num_uses', 'period', 'policies', 'ttl'),
      },
      problems: ({ own }) => [
        !hasBounds(own) && 'must have at least one bound constraint when creating/updating a role',
      ],
      limits: {
        uses: 'token num uses cannot be negative',
        ttl: 'ttl should not be greater than max_ttl',
        period: (period, longest) =>
          `token period of "${period}" is greater than the backend's maximum lease TTL of "${longest}"`,
      },
    }),
    ...endpoints({ 'POST /auth/{+azure}/login': { fields: loginFields, unauthenticated: true, run: logIn } }),
  },
  unmatched: unsupportedRoute,
  renewed(entry, storage) {
    const name = String(entry.internal?.['name']);
    const role = roleOf(storage, name);
    if (role === undefined)
      throw multiErrorResponse(`failed to renew entry: role ${name} does not exist during renewal`);
    return limitsOf(role);
  },
};
