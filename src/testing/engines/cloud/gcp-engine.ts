import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import type { JsonObject } from '../../wire/json.ts';
import { refuse } from '../../wire/refusal.ts';
import type { SettingsTable } from '../login-settings.ts';
import { cloudConfigRoutes, cloudRoleRoutes, listOf } from './cloud-routes.ts';
import { logIn, metadataNames, renewed } from './gcp-login.ts';

const config: SettingsTable = {
  credentials: ['string'],
  custom_endpoint: ['kv-pairs'],
  gce_alias: ['string'],
  gce_metadata: ['comma-strings', metadataNames.gce_metadata],
  iam_alias: ['string'],
  iam_metadata: ['comma-strings', metadataNames.iam_metadata],
};

function configView({ credentials, custom_endpoint, gce_alias, iam_alias }: JsonObject): JsonObject {
  try {
    const { client_email, client_id, private_key_id, project_id } = JSON.parse(
      String(credentials || '{}'),
    ) as JsonObject;
    return { client_email, client_id, private_key_id, project_id, custom_endpoint, gce_alias, iam_alias };
  } catch {
    throw refuse('failed to read credentials');
  }
}

const bounds = ['instance_groups', 'labels', 'projects', 'regions', 'service_accounts', 'zones'].map(
  name => `bound_${name}`,
);

const role: SettingsTable = {
  ...Object.fromEntries(bounds.map(name => [name, ['comma-strings']])),
  add_group_aliases: ['bool', false],
  allow_gce_inference: ['bool'],
  max_jwt_exp: ['duration'],
  type: ['string', ''],
};

function checkRole(own: JsonObject, before: JsonObject | undefined): void {
  const { type } = own;
  if (!type) throw refuse('role type cannot be empty');
  if (before && before['type'] !== type) throw refuse('role type cannot be changed for an existing role');
  if (type !== 'iam' && type !== 'gce') throw refuse(`role type '${type}' is invalid`);
  if (type === 'iam' && listOf(own, 'bound_service_accounts').length === 0)
    throw refuse('IAM role type must have at least one service account');
}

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
    ...cloudConfigRoutes('/auth/{+gcp}/config', { table: config, check: configView, view: configView }, {}),
    ...cloudRoleRoutes('gcp', { table: role, check: checkRole, view: roleView }, { data: null }),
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
