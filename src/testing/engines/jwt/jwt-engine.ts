import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LoginGrant } from '../../endpoint/logical-response.ts';
import { openbao } from '../../engine-parts/settings.ts';
import type { TokenEntry } from '../../records/token.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { limitsOf } from '../login-grant.ts';
import { tokenFieldsOnly } from '../token-fields.ts';
import { configFields, configResponse, readConfig, writeConfig } from './jwt-config.ts';
import { logIn } from './jwt-login.ts';
import { readRole, roleFields, roleView, writeRole } from './jwt-role.ts';
import { oidcRoutes } from './oidc-routes.ts';

/** Applies the current limits of the role. */
function renewed(entry: TokenEntry, storage: Call['storage']): Partial<LoginGrant> {
  const name = String(entry.internal?.['role'] ?? '');
  const role = readRole(storage, name);
  if (role === undefined) {
    throw multiErrorResponse(`failed to renew entry: role ${name} does not exist during renewal`);
  }
  return limitsOf(role);
}

const loginFields = { role: 'lower-string', jwt: 'string' } as const;

const routes = endpoints({
  'GET /auth/{+jwt}/config': {
    fields: {},
    run({ storage, core }) {
      const config = readConfig(storage);
      return config && configResponse(config, core.facts);
    },
  },
  'POST /auth/{+jwt}/config': {
    fields: configFields,
    fieldsOnly: {
      jwks_pairs: vaultFlavors,
      override_allowed_server_names: openbao,
      skip_jwks_validation: openbao,
      unsupported_critical_cert_extensions: vaultFlavors,
    },
    run: writeConfig,
  },
  'LIST /auth/{+jwt}/role': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('role/')),
  },
  'GET /auth/{+jwt}/role/{name}': {
    fields: {},
    run({ storage, params, core }) {
      const role = readRole(storage, params.name);
      return role && { data: roleView(role, core.facts) };
    },
  },
  'POST /auth/{+jwt}/role/{name}': {
    fields: roleFields,
    fieldsOnly: { ...tokenFieldsOnly, poll_interval: openbao },
    exists: ({ storage, params }) => readRole(storage, params.name) !== undefined,
    run: call => writeRole(call, call.params.name),
  },
  'DELETE /auth/{+jwt}/role/{name}': {
    fields: {},
    run({ storage, params }) {
      storage.delete(`role/${params.name.toLowerCase()}`);
      return undefined;
    },
  },
  'POST /auth/{+jwt}/login': { fields: loginFields, unauthenticated: true, run: logIn },
});

/** Logins with a signed token. Its keys are in the configuration, or come from `setJwks`. */
export const jwtEngine: Engine = {
  type: 'jwt',
  class: 'auth',
  routes: { ...routes, ...oidcRoutes },
  renewed,
};
