import type { Answer, LoginGrant } from '../../endpoint/answer.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { TokenEntry } from '../../records/token.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { Refusal, refuse, refuseMulti } from '../../wire/refusal.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkAddress, grantOf, limitsOf } from '../login-grant.ts';
import { checkBoundClaims, checkToken, identityOf } from './claims.ts';
import { configFields, configView, readConfig, writeConfig } from './jwt-config.ts';
import { readRole, roleFields, roleView, writeRole } from './jwt-role.ts';
import { oidcRoutes } from './oidc-routes.ts';
import { readPublicKey, verifyJwt } from './verify-jwt.ts';

type LoginInput = { readonly role?: string; readonly jwt?: string };

function logIn(call: Call<LoginInput, unknown>): Answer {
  const { storage, core, request, input } = call;
  if (!core.facts.openbao && request.data['distributed_claim_access_token'] !== undefined) {
    throw new UnsupportedByFake('distributed_claim_access_token of auth/jwt/login');
  }
  const config = readConfig(storage);
  if (config === undefined) throw refuse('could not load configuration');
  const roleName = input.role || config.default_role;
  if (roleName === '') throw refuse('missing role');
  const role = readRole(storage, roleName);
  if (role === undefined) throw refuse(`role ${goQuote(roleName)} could not be found`);
  if (role.role_type === 'oidc') throw refuse('role with oidc role_type is not allowed');
  if (!input.jwt) throw refuse('missing token');
  checkAddress(call, role);
  const token = verifyJwt(input.jwt, config.jwt_validation_pubkeys.map(readPublicKey));
  checkToken(token, config, role, core.now());
  const { name, metadata, groups } = identityOf(token.claims, role);
  checkBoundClaims(token.claims, role);
  if (name === '') throw new Refusal(500, 'missing name in alias');
  return {
    login: {
      ...grantOf(call, role, name),
      metadata,
      alias: { name, metadata },
      groupAliases: groups,
      internal: { role: role.name },
    },
  };
}

/** Applies the present limits of the role. */
function renewed(entry: TokenEntry, storage: Call['storage']): Partial<LoginGrant> {
  const name = String(entry.internal?.['role'] ?? '');
  const role = readRole(storage, name);
  if (role === undefined) {
    throw refuseMulti(`failed to renew entry: role ${name} does not exist during renewal`);
  }
  return limitsOf(role);
}

const loginFields = { role: 'lower-string', jwt: 'string' } as const;

const routes = endpoints({
  'GET /auth/{+jwt}/config': {
    fields: {},
    run({ storage, core }) {
      const config = readConfig(storage);
      return config && { data: configView(config, core.facts.openbao) };
    },
  },
  'POST /auth/{+jwt}/config': { fields: configFields, run: writeConfig },
  'LIST /auth/{+jwt}/role': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('role/')),
  },
  'GET /auth/{+jwt}/role/{name}': {
    fields: {},
    run({ storage, params, core }) {
      const role = readRole(storage, params.name);
      return role && { data: roleView(role, core.facts.openbao) };
    },
  },
  'POST /auth/{+jwt}/role/{name}': {
    fields: roleFields,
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

/** Logins with a signed token. Its keys are configured, not fetched. */
export const jwtEngine: Engine = {
  type: 'jwt',
  class: 'auth',
  routes: { ...routes, ...oidcRoutes },
  renewed,
};
