import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { publicKeysOf } from '../../engine-parts/read-public-key.ts';
import { verifyJwt } from '../../engine-parts/verify-jwt.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { checkAddress, grantOf } from '../login-grant.ts';
import { checkBoundClaims, checkToken, identityOf } from './claims.ts';
import { readConfig } from './jwt-config.ts';
import { type JwtRole, readRole } from './jwt-role.ts';
import { verifyWithJwks } from './verify-with-jwks.ts';

type LoginInput = { readonly role?: string; readonly jwt?: string };

export function roleToLogIn(storage: Call['storage'], name: string): JwtRole {
  if (name === '') throw errorResponse('missing role');
  const role = readRole(storage, name);
  if (role === undefined) throw errorResponse(`role ${goQuote(name)} could not be found`);
  return role;
}

export function logIn(call: Call<LoginInput, unknown>): LogicalResponse {
  const { storage, core, request, input } = call;
  if (!core.facts.openbao && request.data['distributed_claim_access_token'] !== undefined) {
    throw new UnsupportedByFake('distributed_claim_access_token of auth/jwt/login');
  }
  const config = readConfig(storage);
  if (config === undefined) throw errorResponse('could not load configuration');
  const role = roleToLogIn(storage, input.role || config.default_role);
  if (role.role_type === 'oidc') throw errorResponse('role with oidc role_type is not allowed');
  if (!input.jwt) throw errorResponse('missing token');
  checkAddress(call, role);
  const pubkeys = config.jwt_validation_pubkeys;
  const token =
    pubkeys.length > 0
      ? verifyJwt(input.jwt, publicKeysOf(pubkeys))
      : verifyWithJwks(call, config, input.jwt);
  checkToken(token, config, role, core);
  return grantFor(call, role, token.claims);
}

/** The login of the owner of a verified token, if the role accepts its claims. */
export function grantFor(
  call: Pick<Call, 'mount' | 'request'>,
  role: JwtRole,
  claims: JsonObject,
): LogicalResponse {
  const { name, metadata, groups } = identityOf(claims, role);
  checkBoundClaims(claims, role);
  if (name === '') throw new ErrorResponse(500, 'missing name in alias');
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
