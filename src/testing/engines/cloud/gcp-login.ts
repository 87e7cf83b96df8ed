import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { audiencesOf, claimAt, timeClaim } from '../../engine-parts/read-claims.ts';
import { goQuoteList } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { checkAddress, checkSamePolicies, grantOf, limitsOf } from '../login-grant.ts';
import { claimsOf, configOf, listOf, requireUnset, roleOf } from './cloud-routes.ts';

type Metadata = Readonly<Record<string, string>>;

const ofAccount = ['role', 'service_account_id', 'service_account_email'];
export const metadataNames: Readonly<Record<'iam_metadata' | 'gce_metadata', readonly string[]>> = {
  iam_metadata: ['project_id', ...ofAccount],
  gce_metadata: [
    'instance_creation_timestamp',
    'instance_id',
    'instance_name',
    'project_id',
    'project_number',
    ...ofAccount,
    'zone',
  ],
};

/**
 * Takes from the token what a real server would fetch from Google. Without an `email`, the ID serves as the
 * address.
 */
function metadataOf(claims: JsonObject, role: string, isMachine: boolean): Metadata {
  const { sub, email = sub } = claims;
  if (!sub) throw errorResponse("expected JWT to have 'sub' claim with service account id or email");
  const machine = isMachine ? (claimAt(claims, '/google/compute_engine') as JsonObject | undefined) : {};
  if (!machine) throw errorResponse('expected JWT to have claims with GCE metadata');
  const project_id = /@([^.]+)/.exec(String(email))?.[1];
  const all: JsonObject = {
    project_id,
    ...machine,
    role,
    service_account_id: sub,
    service_account_email: email,
  };
  const names = metadataNames[isMachine ? 'gce_metadata' : 'iam_metadata'];
  return Object.fromEntries(names.map(name => [name, String(all[name] ?? '')]));
}

function boundsProblem(own: JsonObject, metadata: Metadata): string | undefined {
  const { service_account_id: id, service_account_email: email, project_id, instance_id, zone } = metadata;
  const lacks = (name: string, ...values: unknown[]): readonly string[] | undefined => {
    const bound = listOf(own, `bound_${name}`);
    return bound.length > 0 && !bound.some(one => values.includes(one)) ? bound : undefined;
  };
  const isMachine = own['type'] === 'gce';
  const who = isMachine
    ? `instance "${instance_id}" (project "${project_id}")`
    : `service account "${email}"`;
  const projects = lacks('projects', project_id);
  if (projects) return `${who} not in bound projects [${projects.join(' ')}]`;
  const zones = lacks('zones', zone);
  if (zones) return `instance not in bound zones ${goQuoteList(zones)}`;
  const accounts = lacks('service_accounts', '*', id, email);
  if (!accounts) return undefined;
  return isMachine
    ? `service account "${id}" ("${email}") is not in bound service accounts ${goQuoteList(accounts)}`
    : `service account ${email} (id: ${id}) is not authorized for role`;
}

export function logIn(call: Call<{ readonly role?: string; readonly jwt?: string }>): LogicalResponse {
  const { storage, core } = call;
  const { role: name, jwt } = call.input;
  if (!name) throw errorResponse('role is required');
  const role = roleOf(storage, name);
  if (role === undefined) throw errorResponse(`role "${name}" not found`);
  requireUnset(role.own, ['add_group_aliases', 'bound_instance_groups', 'bound_labels', 'bound_regions']);
  requireUnset(configOf(storage), ['iam_alias', 'gce_alias', ...Object.keys(metadataNames)]);
  if (jwt === undefined) throw errorResponse('jwt argument is required');
  const claims = claimsOf(jwt, 'unable to parse signed JWT');
  const leftSeconds = timeClaim(claims, 'exp') - core.now() / 1000;
  if (leftSeconds < -60) throw errorResponse("JWT is expired or does not have proper 'exp' claim");
  if (!audiencesOf(claims).every(one => one.endsWith(`vault/${name}`)))
    throw errorResponse(`at least one of the JWT claim 'aud' must end in "vault/${name}"`);
  const { type, role_id, max_jwt_exp = 900 } = role.own;
  const metadata = metadataOf(claims, name, type === 'gce');
  checkAddress(call, role);
  if (type === 'iam' && leftSeconds > Number(max_jwt_exp))
    throw errorResponse(`role requires that service account JWTs expire within ${max_jwt_exp} seconds`);
  const problem = boundsProblem(role.own, metadata);
  if (problem !== undefined) throw errorResponse(problem);
  return {
    login: {
      ...grantOf(call, role, metadata['instance_name'] ?? metadata['service_account_email'] ?? ''),
      metadata,
      alias: { name: String(role_id), metadata },
      internal: metadata,
    },
  };
}

export const renewed: NonNullable<Engine['renewed']> = (entry, storage) => {
  const metadata = entry.internal as Metadata;
  const { role: name = '' } = metadata;
  const role = roleOf(storage, name);
  if (role === undefined) throw errorResponse(`role "${name}" no longer exists`);
  checkSamePolicies(
    entry,
    role.token_policies,
    errorResponse(`policies on role "${name}" have changed, cannot renew`),
  );
  const problem = boundsProblem(role.own, metadata);
  if (problem === undefined) return limitsOf(role);
  throw errorResponse(
    role.own['type'] === 'gce'
      ? `could not renew token for role ${name}: ${problem}`
      : `service account is no longer authorized for role ${name}`,
  );
};
