import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse, LoginGrant } from '../../endpoint/logical-response.ts';
import type { TokenEntry } from '../../records/token.ts';
import { sanitizePolicies } from '../../server/sanitize-policies.ts';
import { checkLockout, countFailure, forgetFailures } from '../../server/user-lockout.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { checkAddress, grantOf, limitsOf } from '../login-grant.ts';
import { tokenFieldsOnly } from '../token-fields.ts';
import {
  isPassword,
  knownUser,
  newPassword,
  oldNames,
  passwordFields,
  policiesFields,
  putUser,
  readUser,
  userFields,
  userView,
  writeUser,
} from './userpass-user.ts';

/** All of `login/` needs no token, but the servers have a route only for names that a user can have. */
function checkName({ params, core }: Call<unknown, { readonly username: string }>): void {
  if (/^\w(?:[\w.-]*\w)?$/.test(params.username)) return;
  throw core.facts.openbao
    ? errorResponse('unsupported path', 404)
    : errorResponse('failed to determine alias name from login request', 500);
}

function logIn(call: Call<{ readonly password?: string }, { readonly username: string }>): LogicalResponse {
  const { storage, core, input } = call;
  checkName(call);
  const username = call.params.username.toLowerCase();
  checkLockout(call, username);
  if (!input.password) {
    if (core.facts.openbao) throw new ErrorResponse(500, 'missing password');
    countFailure(call, username);
    throw errorResponse('invalid credentials');
  }
  const user = readUser(storage, username);
  if (user === undefined) throw errorResponse('invalid username or password');
  if (!isPassword(user, input.password)) {
    countFailure(call, username);
    throw errorResponse('invalid username or password');
  }
  checkAddress(call, user);
  forgetFailures(call, username);
  return {
    login: {
      ...grantOf(call, user, username),
      metadata: { username },
      alias: { name: username },
      internal: { username },
    },
  };
}

/**
 * Rejects the renewal if the user's policies have changed; OpenBao ignores a change of case. Does nothing if the
 * user was deleted.
 */
function renewed(
  entry: TokenEntry,
  storage: Call['storage'],
  core: Call['core'],
): Partial<LoginGrant> | undefined {
  const user = readUser(storage, String(entry.internal?.['username'] ?? ''));
  if (user === undefined) throw new ErrorResponse(204, null);
  const held = entry.policies.filter(policy => policy !== 'default');
  const granted = core.facts.openbao
    ? [...new Set(user.token_policies)].filter(policy => policy !== 'default').sort()
    : sanitizePolicies(user.token_policies).filter(policy => policy !== 'default');
  if (held.join('\n') !== granted.join('\n')) {
    throw multiErrorResponse('failed to renew entry: policies have changed, not renewing');
  }
  return limitsOf(user);
}

const routes = endpoints({
  'LIST /auth/{+userpass}/users': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('user/')),
  },
  'GET /auth/{+userpass}/users/{username}': {
    fields: {},
    run({ storage, params, core }) {
      const user = readUser(storage, params.username);
      return user && { data: userView(user, core.facts) };
    },
  },
  'POST /auth/{+userpass}/users/{username}': {
    fields: userFields,
    fieldsOnly: tokenFieldsOnly,
    exists: ({ storage, params }) => readUser(storage, params.username) !== undefined,
    run(call) {
      writeUser(call, call.params.username);
      return undefined;
    },
  },
  'DELETE /auth/{+userpass}/users/{username}': {
    fields: {},
    run({ storage, params }) {
      storage.delete(`user/${params.username.toLowerCase()}`);
      return undefined;
    },
  },
  'POST /auth/{+userpass}/users/{username}/password': {
    fields: passwordFields,
    run(call) {
      const user = knownUser(call.storage, call.params.username);
      putUser(call.storage, call.params.username, { ...user, passwordHash: newPassword(call) });
      return undefined;
    },
  },
  'POST /auth/{+userpass}/users/{username}/policies': {
    fields: policiesFields,
    run({ storage, params, input }) {
      const user = knownUser(storage, params.username);
      const named = input.token_policies && { token_policies: input.token_policies };
      putUser(storage, params.username, { ...user, ...named, ...oldNames(input) });
      return undefined;
    },
  },
  'POST /auth/{+userpass}/login/{+username}': {
    fields: { password: 'string' },
    unauthenticated: true,
    run: logIn,
  },
  'GET /auth/{+userpass}/login/{+username}': {
    fields: {},
    unauthenticated: true,
    run(call) {
      checkName(call);
      throw errorResponse('unsupported operation', 405);
    },
  },
});

/** Logins with name and password. */
export const userpassEngine: Engine = { type: 'userpass', class: 'auth', routes, renewed };
