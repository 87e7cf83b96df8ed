import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import type { JsonObject } from '../../wire/json.ts';
import type { SettingsTable } from '../login-settings.ts';
import { oldNameRows } from '../old-token-fields.ts';
import type { LimitMessages } from '../setting-rules.ts';
import { cloudConfigRoutes, cloudRoleRoutes } from './cloud-routes.ts';
import { logIn, metadataNames, renewed } from './gcp-login.ts';
import { configProblems, oldBounds, renamedBounds, roleProblems } from './gcp-rules.ts';

const config: SettingsTable = {
  credentials: ['string'],
  custom_endpoint: ['kv-pairs'],
  gce_alias: ['string'],
  gce_metadata: ['comma-strings', metadataNames.gce_metadata],
  google_certs_endpoint: ['string'],
  iam_alias: ['string'],
  iam_metadata: ['comma-strings', metadataNames.iam_metadata],
  service_account_email: ['string'],
};

function configView({ credentials, custom_endpoint, gce_alias, iam_alias }: JsonObject): JsonObject {
  const { client_email, client_id, private_key_id, project_id } = JSON.parse(
    String(credentials || '{}'),
  ) as JsonObject;
  return { client_email, client_id, private_key_id, project_id, custom_endpoint, gce_alias, iam_alias };
}

const bounds = ['instance_groups', 'labels', 'projects', 'regions', 'service_accounts', 'zones'].map(
  name => `bound_${name}`,
);

const role: SettingsTable = {
  ...Object.fromEntries(bounds.map(name => [name, ['comma-strings']])),
  ...Object.fromEntries(Object.keys(oldBounds).map(name => [name, ['string']])),
  ...oldNameRows('max_ttl', 'period', 'policies', 'ttl'),
  add_group_aliases: ['bool', false],
  allow_gce_inference: ['bool'],
  max_jwt_exp: ['duration'],
  service_accounts: ['comma-strings'],
  type: ['string', ''],
};

const limits: LimitMessages = {
  ttl: 'ttl should be shorter than max_ttl',
  period: (period, longest) =>
    `'period' of '${period}' is greater than the backend's maximum lease TTL of '${longest}'`,
};

function roleView(own: JsonObject): JsonObject {
  const { type, role_id, allow_gce_inference = true, max_jwt_exp = 900 } = own;
  return {
    ...Object.fromEntries(bounds.map(name => [name, own[name]])),
    ...(type === 'iam' && { allow_gce_inference, max_jwt_exp }),
    role_id,
  };
}

/** Logins of service accounts and machines of Google Cloud. The signature of a token is trusted. */
export const gcpEngine: Engine = {
  type: 'gcp',
  class: 'auth',
  routes: {
    ...cloudConfigRoutes(
      '/auth/{+gcp}/config',
      { table: config, problems: configProblems, isStrict: true, view: configView },
      {},
    ),
    ...cloudRoleRoutes(
      'gcp',
      { table: role, problems: roleProblems, limits, renamed: renamedBounds, isStrict: true, view: roleView },
      { data: null },
    ),
    ...endpoints({
      'POST /auth/{+gcp}/login': {
        fields: { role: 'string', jwt: 'string' },
        unauthenticated: true,
        run: logIn,
      },
    }),
  },
  unmatched: unsupportedRoute,
  renewed,
};
