import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import { affixGlobMatches } from '../../wire/affix-glob.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { findAccount } from '../directory/accounts.ts';
import { checkAddress, grantOf, limitsOf } from '../login-grant.ts';
import type { LoginSettings, SettingsTable } from '../login-settings.ts';
import { oldNameRows } from '../old-token-fields.ts';
import { clientProblems, roleProblems } from './aws-rules.ts';
import {
  cloudConfigRoutes,
  cloudRoleRoutes,
  configOf,
  listOf,
  requireUnset,
  roleOf,
} from './cloud-routes.ts';

const client: SettingsTable = {
  access_key: ['string', ''],
  allowed_sts_header_values: ['comma-strings', null],
  endpoint: ['string', ''],
  iam_endpoint: ['string', ''],
  iam_server_id_header_value: ['string', ''],
  max_retries: ['int', -1],
  role_arn: ['string', ''],
  secret_key: ['string'],
  sts_endpoint: ['string', ''],
  sts_region: ['string', ''],
  use_sts_region_from_client: ['bool', false],
};

const ofEc2: SettingsTable = {
  allow_instance_migration: ['bool', false],
  bound_account_id: ['comma-strings', []],
  bound_ami_id: ['comma-strings', []],
  bound_ec2_instance_id: ['comma-strings', null],
  bound_iam_instance_profile_arn: ['comma-strings', []],
  bound_iam_role_arn: ['comma-strings', []],
  bound_region: ['comma-strings', []],
  bound_subnet_id: ['comma-strings', []],
  bound_vpc_id: ['comma-strings', []],
  disallow_reauthentication: ['bool', false],
  inferred_aws_region: ['string', ''],
  inferred_entity_type: ['string', ''],
  role_tag: ['string', ''],
};

const loginFields = {
  role: 'string',
  iam_http_request_method: 'string',
  iam_request_url: 'string',
  iam_request_body: 'string',
  iam_request_headers: 'any',
} as const;

/** Clients send the headers as an object, or as its JSON in base64. */
function headerOf(sent: Json, name: string): string {
  try {
    const headers = typeof sent === 'string' ? (JSON.parse(atob(sent)) as object) : sent;
    return String(
      Object.entries(headers ?? {}).find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1] ?? '',
    );
  } catch {
    throw new UnsupportedByFake('iam_request_headers that are neither an object nor JSON in base64');
  }
}

/** Roles are bound to the IAM role, not to one session of it. */
function principalOf(arn: string): string {
  return arn.replace(/:sts::(\d+):assumed-role\/([^/]+).*/, ':iam::$1:role/$2');
}

function isBound({ own }: LoginSettings, principal: string): boolean {
  return listOf(own, 'bound_iam_principal_arn').some(arn =>
    arn.endsWith('*') ? affixGlobMatches(arn, principal) : arn === principal,
  );
}

function logIn(call: Call<InputOf<typeof loginFields>>): LogicalResponse {
  const { storage, input, request } = call;
  requireUnset(request.data, ['pkcs7', 'identity']);
  if (!input.iam_request_headers) throw errorResponse("didn't supply required authentication values");
  const header = 'X-Vault-AWS-IAM-Server-ID';
  const wanted = configOf(storage)['iam_server_id_header_value'];
  const sent = headerOf(input.iam_request_headers, header);
  if (wanted && sent !== wanted) {
    const why = sent ? `expected "${wanted}" but got "${sent}"` : `missing header "${header}"`;
    throw errorResponse(`error validating ${header} header: ${why}`);
  }
  const [, keyId = ''] =
    /Credential=([^/]+)/.exec(headerOf(input.iam_request_headers, 'authorization')) ?? [];
  const arn = findAccount(storage, keyId)?.name;
  if (arn === undefined)
    throw errorResponse(
      'error making upstream request: received error code 403 from STS: InvalidClientTokenId',
    );
  const principal = principalOf(arn);
  const name = input.role || principal.replace(/.*\//, '');
  const role = roleOf(storage, name);
  if (role === undefined) throw errorResponse(`entry for role ${name} not found`);
  requireUnset(role.own, Object.keys(ofEc2));
  checkAddress(call, role);
  if (!isBound(role, principal))
    throw errorResponse(`IAM Principal "${arn}" does not belong to the role "${name}"`);
  const role_id = String(role.own['role_id']);
  const metadata = { account_id: arn.split(':')[4] ?? '', auth_type: 'iam' };
  return {
    login: {
      ...grantOf(call, role, arn.replace(/.*:assumed-role\/|.*\//, '')),
      metadata: { ...metadata, role_id },
      alias: { name: role_id, metadata },
      internal: { name, principal },
    },
  };
}

/** Logins of the IAM identities that `setDirectory` names, by their access key id. Signatures are trusted. */
export const awsEngine: Engine = {
  type: 'aws',
  class: 'auth',
  routes: {
    ...cloudConfigRoutes('/auth/{+aws}/config/client', {
      table: client,
      problems: clientProblems,
      checksExistence: true,
    }),
    ...cloudRoleRoutes('aws', {
      table: {
        ...ofEc2,
        ...oldNameRows('max_ttl', 'period', 'policies', 'ttl'),
        auth_type: ['string', 'iam'],
        bound_iam_principal_arn: ['comma-strings', []],
        resolve_aws_unique_ids: ['bool', true],
      },
      problems: roleProblems,
      limits: {
        ttl: 'ttl should be shorter than max ttl',
        period: (period, longest) =>
          `period of "${period}" is greater than the backend's maximum lease TTL of "${longest}"`,
      },
      view: ({ role_id }) => ({ role_id, bound_iam_principal_id: [] }),
    }),
    ...endpoints({ 'POST /auth/{+aws}/login': { fields: loginFields, unauthenticated: true, run: logIn } }),
  },
  unmatched: unsupportedRoute,
  renewed(entry, storage) {
    const { name, principal } = entry.internal as Readonly<Record<'name' | 'principal', string>>;
    const role = roleOf(storage, name);
    if (role && isBound(role, principal)) return limitsOf(role);
    const why = role ? `"${name}" no longer bound to ARN "${principal}"` : 'entry not found';
    throw multiErrorResponse(`failed to renew entry: role ${why}`);
  },
};
