import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import { certificatesIn } from '../../engine-parts/certificates-in.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { ErrorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkSamePolicies, limitsOf } from '../login-grant.ts';
import {
  fieldsOf,
  type LoginSettings,
  mergeSettings,
  type SettingsTable,
  settingsView,
} from '../login-settings.ts';
import { limitProblems, rejectFirst } from '../setting-rules.ts';
import { logIn } from './cert-login.ts';

const list = ['comma-strings', null] as const;
const roleSettings: SettingsTable = {
  allowed_common_names: list,
  allowed_dns_sans: list,
  allowed_email_sans: list,
  allowed_metadata_extensions: list,
  allowed_names: list,
  allowed_organizational_units: list,
  allowed_organizations: [...list, 'vault'],
  allowed_uri_sans: list,
  bound_cidrs: ['comma-strings'],
  certificate: ['string', ''],
  display_name: ['string', ''],
  lease: ['int'],
  max_ttl: ['duration'],
  ocsp_ca_certificates: ['string', ''],
  ocsp_enabled: ['bool', false],
  ocsp_fail_open: ['bool', false],
  ocsp_max_retries: ['int', 4, 'vault'],
  ocsp_query_all_servers: ['bool', false],
  ocsp_servers_override: list,
  ocsp_this_update_max_age: ['duration', 0, 'vault'],
  period: ['duration'],
  policies: ['comma-strings'],
  required_extensions: list,
  ttl: ['duration'],
};

function writeRole(call: Call): undefined {
  const name = String(call.params['name']).toLowerCase();
  const role = mergeSettings(call, `cert/${name}`);
  rejectFirst([
    Number(role.own['ocsp_max_retries']) < 0 &&
      multiErrorResponse('ocsp_max_retries can not be a negative number'),
    ...limitProblems(call, role, { ttl: 'ttl should be shorter than max_ttl' }),
    certificatesIn(role.own['certificate']).length === 0 && 'failed to parse certificate',
  ]);
  call.storage.put(`cert/${name}`, {
    ...role,
    own: { ...role.own, display_name: role.own['display_name'] || name },
  });
}

const noCrls = {
  fields: {},
  run(): never {
    throw new UnsupportedByFake('auth/cert/crls');
  },
};

const routes = endpoints({
  'GET /auth/{+cert}/config': {
    fields: {},
    run: ({ storage, core }) => ({
      data: {
        disable_binding: false,
        enable_identity_alias_metadata: false,
        ocsp_cache_size: 0,
        ...(!core.facts.openbao && { enable_metadata_on_failures: false, role_cache_size: 0 }),
        ...storage.get<JsonObject>('config'),
      },
    }),
  },
  'POST /auth/{+cert}/config': {
    fields: {
      disable_binding: 'bool',
      enable_identity_alias_metadata: 'bool',
      enable_metadata_on_failures: 'bool',
      ocsp_cache_size: 'int',
      role_cache_size: 'int',
    },
    fieldsOnly: { enable_metadata_on_failures: vaultFlavors, role_cache_size: vaultFlavors },
    run({ storage, input, core }) {
      const { ocsp_cache_size = 2, role_cache_size = 0 } = input;
      rejectFirst([
        (ocsp_cache_size < 2 || ocsp_cache_size > 100_000) &&
          `invalid ${core.facts.openbao ? '' : 'ocsp '}cache size, must be >= 2 and <= 100000`,
        (role_cache_size < -1 || role_cache_size > 100_000) &&
          'invalid role cache size, must be <= 100000 or -1 to disable role caching',
      ]);
      return void storage.put('config', { ...storage.get<JsonObject>('config'), ...input });
    },
  },
  'LIST /auth/{+cert}/certs': { fields: pageFields, run: call => listPage(call, call.storage.list('cert/')) },
  'GET /auth/{+cert}/certs/{name}': {
    fields: {},
    run({ storage, params, core }) {
      const role = storage.get<LoginSettings>(`cert/${params.name.toLowerCase()}`);
      return role && { data: settingsView(roleSettings, role, core.facts) };
    },
  },
  'POST /auth/{+cert}/certs/{name}': { ...fieldsOf(roleSettings), run: writeRole },
  'DELETE /auth/{+cert}/certs/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`cert/${params.name.toLowerCase()}`),
  },
  'POST /auth/{+cert}/crls/{name}': noCrls,
  'GET /auth/{+cert}/crls/{name}': noCrls,
  'DELETE /auth/{+cert}/crls/{name}': noCrls,
  'LIST /auth/{+cert}/crls': noCrls,
  'POST /auth/{+cert}/login': { fields: { name: 'lower-string' }, unauthenticated: true, run: logIn },
});

/** Logins with a client certificate, on a TLS listener. A renewal does not require the certificate again. */
export const certEngine: Engine = {
  type: 'cert',
  class: 'auth',
  routes,
  renewed(entry, storage) {
    const role = storage.get<LoginSettings>(`cert/${entry.internal?.['cert_name']}`);
    if (role === undefined) throw new ErrorResponse(204, null);
    checkSamePolicies(entry, role.token_policies);
    return limitsOf(role);
  },
};
