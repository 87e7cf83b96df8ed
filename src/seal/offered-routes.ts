import { VaultError } from '../core/errors.ts';
import { isBlocked } from '../http/ignore-failure.ts';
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

interface HasStatus {
  status(options?: CallOptions): Promise<unknown>;
}

export interface Offered<Api extends HasStatus> {
  readonly api: Api;
  readonly status: Awaited<ReturnType<Api['status']>>;
}

const serverCodes: ReadonlySet<string> = new Set(['PERMISSION_DENIED', 'UNSUPPORTED_BY_SERVER', 'NOT_FOUND']);

/**
 * Probes both sets of endpoints, and returns the one that this client can use on this server, with its status.
 *
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER` when both are rejected. The message names the policy
 *   path and the configuration option.
 */
export async function offeredRoutes<Api extends HasStatus>(
  where: string,
  families: RouteFamilies<Api>,
  options: CallOptions,
): Promise<Offered<Api>> {
  const { withToken, withoutToken, policyPath, vaultPolicyPath, openbaoOption, vaultOption } = families;
  const errors: unknown[] = [];
  for (const api of [withToken, withoutToken]) {
    try {
      return { api, status: await api.status(options) } as Offered<Api>;
    } catch (error) {
      if (!isBlocked(error)) throw error;
      errors.push(error);
    }
  }
  const [withTokenError, withoutTokenError] = errors as [VaultError, VaultError];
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
