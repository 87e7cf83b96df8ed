import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { audiencesOf } from '../../engine-parts/read-claims.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { type ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { checkAddress } from '../login-grant.ts';
import { readConfig } from './jwt-config.ts';
import { grantFor, roleToLogIn } from './jwt-login.ts';
import { readRole } from './jwt-role.ts';

type Pending = {
  readonly role: string;
  readonly nonce: string;
  readonly client_nonce: string;
  readonly endMs: number;
};

export function loginFailed({ core }: Pick<Call, 'core'>, why: string): ErrorResponse {
  return errorResponse(`${core.facts.openbao ? 'OpenBao' : 'Vault'} login failed. ${why}`);
}

/** Servers ignore the port of a loopback address. */
function withoutPort(uri: string): string {
  return uri.replace(/^(\w+:\/\/(?:localhost|127\.0\.0\.1|\[::1\])):\d+/, '$1');
}

export function beginLogin({
  storage,
  core,
  input,
}: Call<{ readonly [Name in 'role' | 'redirect_uri' | 'client_nonce']?: string }>): LogicalResponse {
  const { redirect_uri, client_nonce = '' } = input;
  const config = readConfig(storage);
  if (config === undefined) throw errorResponse('could not load configuration');
  if (!config.oidc_client_id) throw errorResponse('OIDC login is not configured for this mount');
  const role = roleToLogIn(storage, input.role || config.default_role);
  if (!redirect_uri) throw errorResponse('missing redirect_uri');
  if (/direct|device/.test(role.callback_mode) || config.oidc_response_types.includes('id_token'))
    throw new UnsupportedByFake('an OIDC login without a code that returns to the client');
  if (!role.allowed_redirect_uris?.map(withoutPort).includes(withoutPort(redirect_uri)))
    return { data: { auth_url: '' } };
  const [state, nonce] = [`st_${core.random.base62(20)}`, `n_${core.random.base62(20)}`];
  storage.put(`pending/${state}`, {
    role: role.name,
    nonce,
    client_nonce,
    endMs: core.now() + 600_000,
  } satisfies Pending);
  const scope = ['openid', ...(role.oidc_scopes ?? [])].join(' ');
  const query = new URLSearchParams({
    client_id: config.oidc_client_id,
    nonce,
    redirect_uri,
    response_type: 'code',
    scope,
    state,
  });
  return { data: { auth_url: `${config.oidc_discovery_url.replace(/\/$/, '')}/authorize?${query}` } };
}

export function finishLogin(
  call: Call<{ readonly [Name in 'state' | 'code' | 'client_nonce']?: string }>,
): LogicalResponse {
  const { storage, core, input } = call;
  const config = readConfig(storage);
  if (config === undefined) throw loginFailed(call, 'Could not load configuration');
  const pending = storage.get<Pending>(`pending/${input.state}`);
  if (!pending || pending.endMs < core.now()) throw loginFailed(call, 'Expired or missing OAuth state.');
  storage.delete(`pending/${input.state}`);
  if (pending.client_nonce && pending.client_nonce !== input.client_nonce)
    throw errorResponse('invalid client_nonce');
  const role = readRole(storage, pending.role);
  if (role === undefined) throw loginFailed(call, 'Role could not be found');
  checkAddress(call, role);
  if (!input.code) throw loginFailed(call, 'No code or id_token received.');
  const claims: JsonObject = { aud: config.oidc_client_id, ...claimsIn(input.code) };
  const invalid = (what: string): ErrorResponse =>
    loginFailed(call, `Error exchanging oidc code: ${goQuote(`invalid id_token ${what}`)}.`);
  if (claims['nonce'] !== pending.nonce) throw invalid('nonce');
  if (role.bound_audiences?.length && !audiencesOf(claims).some(one => role.bound_audiences?.includes(one)))
    throw invalid('audiences');
  if (role.bound_subject && role.bound_subject !== claims['sub'])
    throw errorResponse('sub claim does not match bound subject', 500);
  return grantFor(call, role, claims);
}

function claimsIn(code: string): JsonObject {
  try {
    return JSON.parse(Buffer.from(code, 'base64url').toString()) as JsonObject;
  } catch {
    throw new UnsupportedByFake('an OIDC code that oidcRedirect did not create');
  }
}
