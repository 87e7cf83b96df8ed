import { VaultError } from '../core/errors.ts';
import { isBlocked } from '../http/errors/intermediary.ts';
import type { CallOptions } from '../routes.ts';

/**
 * The two sets of endpoints for one operation: OpenBao's authenticated ones, and Vault's unauthenticated
 * ones.
 */
export interface RouteFamilies<Api> {
  readonly withToken: Api;
  readonly withoutToken: Api;
  /** The policy path that the token needs on OpenBao. */
  readonly policyPath: string;
  /** The policy path on Vault, which also requires a token from version 2.0 on. */
  readonly vaultPolicyPath: string;
  /** The configuration option that enables the unauthenticated endpoints, for each product. */
  readonly openbaoOption: string;
  readonly vaultOption: string;
}

const serverCodes: ReadonlySet<string> = new Set(['PERMISSION_DENIED', 'UNSUPPORTED_BY_SERVER', 'NOT_FOUND']);

/**
 * Probes both sets of endpoints, and returns the one that this client can use on this server.
 *
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER` when both are rejected. The message names the policy
 *   path and the configuration option.
 */
export async function offeredRoutes<Api extends { status(options?: CallOptions): Promise<unknown> }>(
  where: string,
  families: RouteFamilies<Api>,
  options: CallOptions,
): Promise<Api> {
  const { withToken, withoutToken, policyPath, vaultPolicyPath, openbaoOption, vaultOption } = families;
  const withTokenError = await rejectionOf(withToken, options);
  if (withTokenError === undefined) return withToken;
  const withoutTokenError = await rejectionOf(withoutToken, options);
  if (withoutTokenError === undefined) return withoutToken;
  // A gateway's rejection says nothing about the token or the server's configuration.
  const byGateway = [withTokenError, withoutTokenError].find(({ code }) => !serverCodes.has(code));
  if (byGateway !== undefined) throw byGateway;
  const onOpenBao = withoutTokenError.code !== 'PERMISSION_DENIED';
  const token = `give the client a token that may create, read, update and delete ${onOpenBao ? policyPath : vaultPolicyPath}`;
  const option = onOpenBao
    ? `set ${openbaoOption} = false in the listener of the active node and restart it (a reload is not enough)`
    : `set ${vaultOption} in the configuration of the server and restart it`;
  throw new VaultError(
    'UNSUPPORTED_BY_SERVER',
    `${where}: the token is missing, has expired or lacks permission: ${token}, or ${option}`,
    {
      cause: onOpenBao ? withTokenError : withoutTokenError,
    },
  );
}

/**
 * Returns the error with which these endpoints are rejected, or `undefined` if they work. Throws any other
 * error.
 */
async function rejectionOf(
  api: { status(options?: CallOptions): Promise<unknown> },
  options: CallOptions,
): Promise<VaultError | undefined> {
  try {
    await api.status(options);
    return undefined;
  } catch (error) {
    if (isBlocked(error)) return error as VaultError;
    throw error;
  }
}
