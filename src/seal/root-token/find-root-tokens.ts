import type { TokenInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { isVaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';

/** A root token that is alive. Revoke it with `vault.auth.token.revokeAccessor`. */
export interface RootTokenInfo {
  readonly accessor: string;
  readonly createdAt: Date;
  /** `auth/token/root` for one from an init or from key shares; else how it was created. */
  readonly path: string;
  readonly displayName: string;
  /** Seconds left; 0 when it never expires. */
  readonly ttlSeconds: number;
}

export interface FindRootTokensOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?:
    | ((progress: {
        readonly looked: number;
        readonly tokens: number;
        readonly done?: number;
        readonly total?: number;
      }) => void)
    | undefined;
}

/** Lookups that are under way at the same time. */
const lanes = 8;

/**
 * Lists the root tokens that are alive, except the one of this client. A cluster should have none: root tokens never
 * expire by themselves.
 *
 * Wire: `LIST /auth/token/accessors`, `POST /auth/token/lookup-accessor` for each. Token: list and sudo, update.
 * Retried: yes.
 */
export async function findRootTokens(
  source: ClientOrSession<VaultClient>,
  options: FindRootTokensOptions = {},
): Promise<readonly RootTokenInfo[]> {
  const client = clientOf(source);
  const { signal, onProgress } = options;
  // A standby of OpenBao does not know yet what others have just made, and refuses to look it up.
  const vault = client.withReads('leader');
  const { token } = vault.auth;
  const own = (await token.lookupSelf({ signal })).accessor;
  const accessors = (await token.accessors({ signal })).filter(accessor => accessor !== own);
  const found: RootTokenInfo[] = [];
  let next = 0;
  let looked = 0;
  const lane = async (): Promise<void> => {
    while (next < accessors.length) {
      const accessor = accessors[next++] as string;
      const info = await lookupIfAlive(vault, accessor, signal);
      if (info?.policies?.includes('root')) found.push(describe(accessor, info));
      looked++;
      notify(onProgress, { done: looked, total: accessors.length, looked, tokens: accessors.length });
    }
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  return found.sort((a, b) => a.createdAt.getTime() - b.createdAt.getTime());
}

async function lookupIfAlive(
  vault: VaultClient,
  accessor: string,
  signal: AbortSignal | undefined,
): Promise<TokenInfo | undefined> {
  try {
    return await vault.auth.token.lookupAccessor(accessor, { signal });
  } catch (error) {
    // It has ended since it was listed.
    if (isVaultError(error) && 'status' in error && /invalid accessor|bad token/.test(error.message))
      return undefined;
    throw error;
  }
}

function describe(accessor: string, info: TokenInfo): RootTokenInfo {
  return {
    accessor,
    createdAt: new Date(info.creation_time * 1000),
    path: info.path,
    displayName: info.display_name,
    ttlSeconds: info.ttl,
  };
}
