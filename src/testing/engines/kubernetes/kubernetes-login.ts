import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { globMatches } from '../../engine-parts/glob-matches.ts';
import { audiencesOf, claimAt, timeClaim } from '../../engine-parts/read-claims.ts';
import { publicKeysOf } from '../../engine-parts/read-public-key.ts';
import { verifyJwt } from '../../engine-parts/verify-jwt.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { checkAddress, grantOf } from '../login-grant.ts';
import type { KubernetesConfig } from './kubernetes-config.ts';
import { type KubernetesRole, readRole } from './kubernetes-role.ts';

const skewSeconds = 60;
const wrongAudience = 'invalid audience (aud) claim: audience claim does not match any expected audience';

export type ServiceAccount = {
  readonly name: string;
  readonly namespace: string;
  readonly audiences: readonly string[];
};

/** Runs every check that the server does locally. The TokenReview that would follow is assumed to pass. */
export function logIn(
  call: Call<{ readonly role?: string; readonly jwt?: string }, unknown>,
): LogicalResponse {
  const { storage, core, input } = call;
  if (!input.role) throw errorResponse('missing role');
  if (!input.jwt) throw errorResponse('missing jwt');
  const role = readRole(storage, input.role);
  if (role === undefined) throw errorResponse(`invalid role name ${goQuote(input.role)}`);
  checkAddress(call, role);
  const config = storage.get<KubernetesConfig>('config');
  if (config === undefined) throw errorResponse('could not load backend configuration', 500);
  const claims = claimsOf(input.jwt, config);
  const problem = problemOf(claims, config, role, core.now() / 1000);
  if (problem !== undefined) throw errorResponse(problem, 403);

  // Projected tokens nest their claims; the tokens in old secrets do not.
  const claim = (projected: string, old: string): string =>
    String(
      claimAt(claims, `/kubernetes.io/${projected}`) ?? claims[`kubernetes.io/serviceaccount/${old}`] ?? '',
    );
  const name = claim('serviceaccount/name', 'service-account.name');
  const uid = claim('serviceaccount/uid', 'service-account.uid');
  const namespace = claim('namespace', 'namespace');
  const account = { name, namespace, audiences: audiencesOf(claims) };
  const unbound = bindingProblem(role, account);
  if (unbound !== undefined) throw errorResponse(unbound, 403);
  if (uid === '') throw errorResponse('could not parse UID from claims', 500);
  const metadata = {
    service_account_name: name,
    service_account_namespace: namespace,
    service_account_secret_name: String(claims['kubernetes.io/serviceaccount/secret.name'] ?? ''),
    service_account_uid: uid,
  };
  return {
    login: {
      ...grantOf(call, role, `${namespace}-${name}`),
      metadata: { role: input.role, ...metadata },
      alias: { name: role.aliasSource === 'serviceaccount_uid' ? uid : `${namespace}/${name}`, metadata },
      internal: { role: input.role, account },
    },
  };
}

/** Returns why a role does not allow a service account. */
export function bindingProblem(role: KubernetesRole, account: ServiceAccount): string | undefined {
  if (role.audience !== '' && !account.audiences.includes(role.audience)) return wrongAudience;
  if (!role.names.some(glob => globMatches(glob, account.name))) return 'service account name not authorized';
  return role.namespaces.some(glob => globMatches(glob, account.namespace))
    ? undefined
    : 'namespace not authorized';
}

function claimsOf(jwt: string, { pem_keys }: KubernetesConfig): JsonObject {
  try {
    return verifyJwt(jwt, pem_keys.length > 0 ? publicKeysOf(pem_keys) : 'any').claims;
  } catch (error) {
    throw error instanceof ErrorResponse ? errorResponse('permission denied', 403) : error;
  }
}

function problemOf(
  claims: JsonObject,
  config: KubernetesConfig,
  role: KubernetesRole,
  now: number,
): string | undefined {
  if (!config.disable_iss_validation && config.issuer !== '' && claims['iss'] !== config.issuer) {
    return 'invalid issuer (iss) claim';
  }
  if (role.audience !== '' && !audiencesOf(claims).includes(role.audience)) return wrongAudience;
  if (now + skewSeconds < (timeClaim(claims, 'nbf') || timeClaim(claims, 'iat'))) {
    return 'invalid not before (nbf) claim: token not yet valid';
  }
  const isExpired = now - skewSeconds > (timeClaim(claims, 'exp') || now);
  return isExpired ? 'invalid expiration time (exp) claim: token is expired' : undefined;
}
