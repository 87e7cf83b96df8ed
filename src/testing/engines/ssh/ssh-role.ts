import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import {
  type FieldsOnly,
  openbao,
  requireDefaults,
  type Settings,
  shownSettings,
  splitList,
  withZeroes,
} from '../../engine-parts/settings.ts';
import { checkName } from '../../wire/check-name.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { firstWrongCidr } from '../parse-addresses.ts';

const appliedFields = {
  key_type: 'string',
  allowed_users: 'string',
  default_user: 'string',
  allowed_domains: 'string',
  allowed_extensions: 'string',
  allowed_critical_options: 'string',
  algorithm_signer: 'string',
  default_extensions: 'map',
  default_critical_options: 'map',
  ttl: 'duration',
  max_ttl: 'duration',
  not_before_duration: 'duration',
  allow_user_certificates: 'bool',
  allow_host_certificates: 'bool',
  allow_bare_domains: 'bool',
  allow_subdomains: 'bool',
  allow_empty_principals: 'bool',
  allow_user_key_ids: 'bool',
} as const;

/** Stored and shown. A role that changes one of them cannot sign on the fake. */
const storedFields = {
  issuer_ref: 'string',
  key_id_format: 'string',
  allowed_user_key_lengths: 'map',
  allowed_users_template: 'bool',
  allowed_domains_template: 'bool',
  default_user_template: 'bool',
  default_extensions_template: 'bool',
  allow_commas_in_identity_templates: 'bool',
  allow_wildcards_in_identity_templates: 'bool',
} as const;

const otpFields = { port: 'int', cidr_list: 'string', exclude_cidr_list: 'string' } as const;

const storedDefaults = withZeroes(storedFields, { issuer_ref: 'default' });

const fieldsOnly: FieldsOnly = {
  issuer_ref: openbao,
  allow_commas_in_identity_templates: openbao,
  allow_wildcards_in_identity_templates: ['openbao-2.7'],
};

export type Role = Settings<typeof appliedFields & typeof storedFields>;

/** Returns a role to sign with. */
export function usableRole(call: Call<unknown>, name: string): Role {
  const role = call.storage.get<Role>(`role/${name}`);
  if (role === undefined) throw errorResponse(`Unknown role: ${name}`);
  if (role.key_type === 'otp') throw new UnsupportedByFake('one-time passwords of the ssh engine');
  requireDefaults(call, role, storedDefaults);
  return role;
}

function checkRole(role: Role): void {
  if (role.key_type === 'dynamic') throw errorResponse('dynamic key type roles are no longer supported');
  if (role.key_type !== 'ca')
    throw errorResponse(role.key_type === '' ? 'missing key type' : 'invalid key type');
  if (!['default', 'ssh-rsa', 'rsa-sha2-256', 'rsa-sha2-512'].includes(role.algorithm_signer))
    throw multiErrorResponse(`unknown algorithm signer ${goQuote(role.algorithm_signer)}`);
  if (!role.allow_user_certificates && !role.allow_host_certificates) {
    throw errorResponse(
      "Either 'allow_user_certificates' or 'allow_host_certificates' must be set to 'true'",
    );
  }
  if (role.max_ttl > 0 && role.ttl > role.max_ttl)
    throw errorResponse('"ttl" value must be less than "max_ttl" when both are specified');
  for (const lengths of Object.values(role.allowed_user_key_lengths)) checkKeyLengths(lengths ?? null);
}

function checkKeyLengths(lengths: Json): void {
  const start = 'error processing allowed_user_key_lengths';
  for (const length of typeof lengths === 'string' ? splitList(lengths) : [lengths].flat()) {
    if (length === null || typeof length === 'boolean') continue;
    if (typeof length === 'object') throw errorResponse(`${start}: could not parse value from input`);
    if (!/^[-+]?\d+$/.test(String(length)))
      throw errorResponse(`${start}: strconv.ParseInt: parsing ${goQuote(String(length))}: invalid syntax`);
  }
}

/** Servers check the settings of one-time passwords for every type of role. */
function otpSettings(input: InputOf<typeof otpFields>): Settings<typeof otpFields> {
  for (const [name, list] of [
    ['cidr_list', input.cidr_list],
    ['exclude_cidr_list entry', input.exclude_cidr_list],
  ]) {
    const wrong = firstWrongCidr(splitList(list?.toLowerCase()));
    if (wrong !== undefined)
      throw multiErrorResponse(`failed to validate ${name}: invalid CIDR address: ${wrong}`);
  }
  const { port, cidr_list = '', exclude_cidr_list = '' } = input;
  return { port: port || 22, cidr_list, exclude_cidr_list };
}

export const roleRoutes: RouteTable = endpoints({
  'LIST /{+ssh}/roles': {
    fields: pageFields,
    run(call) {
      const page = listPage(call, call.storage.list('role/'));
      const keys = (page.data?.['keys'] ?? []) as readonly string[];
      const infos = keys.map(name => {
        const { key_type, issuer_ref } = call.storage.get(`role/${name}`) as Role;
        return [name, shownSettings(call, { key_type, issuer_ref }, fieldsOnly)];
      });
      return keys.length === 0 ? page : { ...page, data: { keys, key_info: Object.fromEntries(infos) } };
    },
  },
  'GET /{+ssh}/roles/{name}': {
    fields: {},
    run(call) {
      const role = call.storage.get<Role>(`role/${call.params.name}`);
      return role && { data: shownSettings(call, role, fieldsOnly) };
    },
  },
  'POST /{+ssh}/roles/{name}': {
    fields: { ...appliedFields, ...storedFields, ...otpFields },
    fieldsOnly,
    run(call) {
      const { storage, params } = call;
      const { port: _port, cidr_list: _included, exclude_cidr_list: _excluded, ...input } = call.input;
      // These names may also contain an at sign.
      checkName(params.name.replaceAll('@', '-'));
      const otp = otpSettings(call.input);
      if (input.key_type?.toLowerCase() === 'otp') {
        const { default_user, allowed_users = '' } = input;
        if (!default_user) throw errorResponse('missing default user');
        storage.put(`role/${params.name}`, { ...otp, key_type: 'otp', default_user, allowed_users });
        return undefined;
      }
      const role = {
        ...storedDefaults,
        ...withZeroes(appliedFields, { not_before_duration: 30 }),
        ...input,
        key_type: (input.key_type ?? '').toLowerCase(),
        algorithm_signer: input.algorithm_signer || 'default',
        issuer_ref: input.issuer_ref || 'default',
      };
      checkRole(role);
      storage.put(`role/${params.name}`, role);
      return undefined;
    },
  },
  'DELETE /{+ssh}/roles/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`role/${params.name}`),
  },
});
