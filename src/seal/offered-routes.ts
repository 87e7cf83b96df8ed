import { VaultError } from '../core/errors.ts';
import { isBlocked } from '../http/errors/intermediary.ts';
import type { CallOptions } from '../routes.ts';

/** Two families of routes for one job: OpenBao's needs a token, Vault's does not. */
export interface RouteFamilies<Api> {
  readonly withToken: Api;
  readonly withoutToken: Api;
  /** What the token must be allowed to do. */
  readonly policyPath: string;
  /** The same on Vault, which needs a token too from 2.0 on. */
  readonly vaultPolicyPath: string;
  /** What turns the routes without a token on, in the configuration of each product. */
  readonly openbaoOption: string;
  readonly vaultOption: string;
}

export interface OfferedRoutes<Api> {
  readonly api: Api;
  /** True where the node that was asked keeps the attempt for itself. */
  readonly keptByNode: boolean;
}

const serverCodes: ReadonlySet<string> = new Set(['PERMISSION_DENIED', 'UNSUPPORTED_BY_SERVER', 'NOT_FOUND']);

/**
 * Chooses the routes that this server offers to this client, by asking it.
 *
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER` when both are refused: it names the policy and the option.
 */
export async function offeredRoutes<Api extends { status(options?: CallOptions): Promise<unknown> }>(
  where: string,
  families: RouteFamilies<Api>,
  options: CallOptions,
): Promise<OfferedRoutes<Api>> {
  const { withToken, withoutToken, policyPath, vaultPolicyPath, openbaoOption, vaultOption } = families;
  const refused = await refusalOf(withToken, options);
  if (refused === undefined) return { api: withToken, keptByNode: true };
  const refusedToo = await refusalOf(withoutToken, options);
  if (refusedToo === undefined) return { api: withoutToken, keptByNode: false };
  // A gateway's rejection says nothing about the token or the server's configuration.
  const byGateway = [refused, refusedToo].find(({ code }) => !serverCodes.has(code));
  if (byGateway !== undefined) throw byGateway;
  const onOpenBao = refusedToo.code !== 'PERMISSION_DENIED';
  const token = `give the client a token that may create, read, update and delete ${onOpenBao ? policyPath : vaultPolicyPath}`;
  const option = onOpenBao
    ? `set ${openbaoOption} = false in the listener of the active node and restart it (a reload is not enough)`
    : `set ${vaultOption} in the configuration of the server and restart it`;
  throw new VaultError(
    'UNSUPPORTED_BY_SERVER',
    `${where}: the token is missing, has expired or lacks the rights: ${token}, or ${option}`,
    {
      cause: refused,
    },
  );
}

/** Why these routes cannot be used, or `undefined` when they can. Throws what has nothing to do with them. */
async function refusalOf(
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
