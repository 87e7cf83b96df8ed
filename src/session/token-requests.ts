import type { TokenInfo } from '../auth/routes.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { uncached } from '../http/request/uncached.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';
import type { RenewalConfig } from '../renewal/config.ts';
import { type Grant, lifetimeOf, warnsOfMaximum } from '../renewal/state.ts';
import type { Requester } from '../routes.ts';
import type { GrantedToken } from './methods/auth-method.ts';

interface Sent {
  readonly sentMs: number;
  readonly signal: AbortSignal;
}

/**
 * Returns what a login granted, after checking that its token can be sent in a header.
 *
 * @throws {@link VaultError} `PROTOCOL`.
 */
export function grantOf(where: string, granted: GrantedToken, sentMs: number): Grant {
  const response: Partial<GrantedToken> = granted ?? {};
  const { client_token, num_uses, token_type, given = false } = response;
  if (typeof client_token !== 'string' || !/^[\x21-\x7e]+$/.test(client_token))
    throw new VaultError('PROTOCOL', `${where}: the login returned no token that can be sent in a header`);
  return {
    ...lifetimeOf(where, response, sentMs),
    // The server reports -1 if the lookup itself consumed the last use.
    uses: num_uses ? Math.max(num_uses, 0) : undefined,
    batch: token_type === 'batch',
    replaceable: !given,
  };
}

/** OIDC's direct mode needs the address and the namespace. A custom client may have neither. */
export type LoginClient = Requester & {
  readonly nodes?: readonly string[] | undefined;
  readonly requestNamespace?: string | undefined;
};

/**
 * Returns the client for a login method. Its requests bypass the cache of an agent or proxy, and have priority
 * even if the method does not pass on the session's signal.
 */
export function loginClient(base: LoginClient): LoginClient {
  const request = base.request.bind(base) as (route: string, options: object) => unknown;
  return {
    nodes: base.nodes,
    requestNamespace: base.requestNamespace,
    request: ((route: string, options?: object) =>
      request(route, uncached({ ...options, skipsQueue: true }))) as Requester['request'],
    // The state machine retries logins with its own backoff, to which the client's delays would be added.
    send: call => base.send(uncached({ retryWaits: false, ...call, skipsQueue: true })),
  };
}

/** Renews a token through `renew-self`. */
export async function renewSelf(
  vault: Requester,
  token: string,
  { incrementMs, operationMs }: RenewalConfig,
  { sentMs, signal }: Sent,
): Promise<Grant> {
  const { body } = await vault.send(
    uncached({
      route: 'POST /auth/token/renew-self',
      authority: { current: () => token },
      body: incrementMs === undefined ? {} : { increment: `${Math.round(incrementMs / 1000)}s` },
      repeat: 'safe',
      retryWaits: false,
      signal,
      timeoutMs: operationMs,
    }),
  );
  const response = (body ?? {}) as { auth: GrantedToken; warnings?: unknown };
  const grant = grantOf('renew-self', { ...response.auth, client_token: token }, sentMs);
  return { ...grant, warnsOfMaximum: warnsOfMaximum(response) };
}

/**
 * Looks up whether a token is valid, and its TTL. Never throws: `alive` is `undefined` if the lookup failed.
 */
export async function lookUpSelf(
  vault: Requester,
  token: string,
  { operationMs }: RenewalConfig,
  { sentMs, signal }: Sent,
): Promise<{
  readonly alive: boolean | undefined;
  readonly grant: Pick<Grant, 'sentMs' | 'ttlMs'> | undefined;
}> {
  try {
    const { body } = await vault.send({
      route: 'GET /auth/token/lookup-self',
      authority: { current: () => token },
      signal,
      timeoutMs: operationMs,
    });
    const { ttl } = (body as { data: TokenInfo }).data;
    const known = typeof ttl === 'number' && ttl >= 0;
    return { alive: true, grant: known ? { sentMs, ttlMs: ttl * 1000 } : undefined };
  } catch (error) {
    // If a policy denies the lookup, the token is valid.
    const denied = isVaultError(error, 'PERMISSION_DENIED');
    return { alive: denied ? !isInvalidTokenError(error) : undefined, grant: undefined };
  }
}
