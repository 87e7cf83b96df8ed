import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { beginLogin, finishLogin, loginFailed } from './browser-login.ts';
import { readConfig } from './jwt-config.ts';

const openbao = ['openbao-2.7', 'openbao-2.6'] as const;

/** Browser logins, and the responses of a mount that has no CEL role. */
export const oidcRoutes: RouteTable = endpoints({
  'POST /auth/{+jwt}/oidc/auth_url': {
    fields: { role: 'string', redirect_uri: 'string', client_nonce: 'string' },
    unauthenticated: true,
    run: beginLogin,
  },
  'GET /auth/{+jwt}/oidc/callback': {
    fields: { state: 'string', code: 'string', client_nonce: 'string' },
    freeForm: true,
    unauthenticated: true,
    run: finishLogin,
  },
  'POST /auth/{+jwt}/oidc/callback': {
    fields: {},
    freeForm: true,
    unauthenticated: true,
    run(call) {
      const config = readConfig(call.storage);
      if (config === undefined) throw loginFailed(call, 'Could not load configuration.');
      if (config.oidc_client_id && config.oidc_response_mode === 'form_post')
        throw new UnsupportedByFake('a form that is posted to auth/oidc/oidc/callback');
      return { status: 405 };
    },
  },
  'POST /auth/{+jwt}/oidc/poll': {
    fields: { state: 'string', client_nonce: 'string' },
    only: openbao,
    unauthenticated: true,
    run(call) {
      throw loginFailed(call, 'Expired or missing OAuth state.');
    },
  },
  'POST /auth/{+jwt}/cel/login': {
    fields: { role: 'string', jwt: 'string' },
    only: openbao,
    unauthenticated: true,
    run({ storage, input }) {
      const { role = '' } = input;
      const config = readConfig(storage);
      if (config === undefined) throw errorResponse('could not load configuration');
      if (role === '' && config.default_role !== '') {
        throw new UnsupportedByFake('auth/jwt/cel/login with the default role');
      }
      throw errorResponse(role === '' ? 'missing role' : `role ${goQuote(role)} could not be found`);
    },
  },
  'LIST /auth/{+jwt}/cel/role': { fields: {}, only: openbao, run: () => undefined },
  'GET /auth/{+jwt}/cel/role/{name}': { fields: {}, only: openbao, run: () => undefined },
  'DELETE /auth/{+jwt}/cel/role/{name}': { fields: {}, only: openbao, run: () => undefined },
  'PATCH /auth/{+jwt}/cel/role/{name}': {
    fields: {},
    freeForm: true,
    only: openbao,
    run() {
      throw errorResponse('Unable to fetch cel role entry to patch');
    },
  },
  'POST /auth/{+jwt}/cel/role/{name}': {
    fields: {},
    freeForm: true,
    only: openbao,
    run() {
      throw new UnsupportedByFake('auth/jwt/cel/role');
    },
  },
});
