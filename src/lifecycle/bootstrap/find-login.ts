import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { isVaultError } from '../../core/errors.ts';
import { reveal } from '../../core/secret.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { keyStoreOf } from './init-seed.ts';
import type { KnownKeys } from './known-keys.ts';
import { howToGetRootToken } from './root-token-advice.ts';

/** The authenticated clients that apply the plan. */
export interface Login {
  /** A client of the active node. */
  readonly vault: VaultClient;
  /** Returns a client of the given node, with the same token. */
  readonly at: (node: ClusterNode) => VaultClient;
  /** False if no valid token was known, and the plan's administrator logged in instead. */
  readonly hasGivenToken: boolean;
}

/**
 * Chooses the client that applies the plan. It uses the known token while that is valid, and logs in as the
 * plan's administrator afterwards. One script therefore serves the first run and all later ones.
 *
 * @throws {@link NotConvergedError} when neither is available.
 */
export async function findLogin(run: BootstrapRun, active: ClusterNode, keys: KnownKeys): Promise<Login> {
  const { admin } = run.plan;
  const { token } = keys;
  // The root token does not exist yet, and nothing that needs it is sent.
  if (run.ledger.planOnly && run.ledger.isNewCluster)
    return { vault: active.vault, at: node => node.vault, hasGivenToken: true };
  if (token !== undefined) {
    const vault = active.vault.withToken(token);
    // Without `admin` to fall back on, the token is used unchecked. It may be valid but lack permission for
    // lookup-self, so the first denied request says more.
    if (admin === undefined || (await isTokenValid(run, vault))) {
      return { vault, at: node => node.vault.withToken(token), hasGivenToken: true };
    }
  }
  if (admin === undefined) {
    throw new NotConvergedError(
      'bootstrapCluster',
      [
        `a token: the cluster is initialized and unsealed; to check its members and apply the plan, pass "token". ${await accessAdvice(run, keys)}`,
      ],
      keys.none ? { code: 'ALREADY_INITIALIZED' } : {},
    );
  }
  try {
    const vault = await admin(active.vault.withToken(undefined));
    await vault.auth.token.lookupSelf(run.call);
    run.report('active', 'progress', active, 'logged in as the administrator');
    return { vault, at: node => vault.withNodes([addressOf(node)]), hasGivenToken: false };
  } catch (cause) {
    // The messages of other errors are left out, because they may quote a secret, such as a secret_id that
    // failed to parse as JSON.
    const { code } = (cause ?? {}) as { code?: unknown };
    const reason = isVaultError(cause) ? `: ${cause.message}` : typeof code === 'string' ? ` (${code})` : '';
    throw new NotConvergedError(
      'bootstrapCluster',
      [
        `a way to log in: ${token === undefined ? 'no token is known' : 'the known token was rejected'}, and "admin" failed${reason}. Pass another token as "token". ${await accessAdvice(run, keys)}`,
      ],
      { cause },
    );
  }
}

/**
 * Returns a login only if the caller has passed a valid token. It is for a cluster that must receive neither the stored
 * token nor the credentials of `admin`.
 */
export async function findCallerLogin(
  run: BootstrapRun,
  active: ClusterNode,
  { token, stored }: KnownKeys,
): Promise<Login | undefined> {
  if (token === undefined || reveal(token) === stored?.root_token) return undefined;
  const at = (node: ClusterNode): VaultClient => node.vault.withToken(token);
  const vault = at(active);
  return (await isTokenValid(run, vault)) ? { vault, at, hasGivenToken: true } : undefined;
}

/**
 * Returns advice on how to regain access. With auto-unseal, a cluster whose keys were lost during
 * initialization is unsealed and looks like any other, so that case is explained too.
 */
async function accessAdvice({ plan, statuses }: BootstrapRun, keys: KnownKeys): Promise<string> {
  const store = keyStoreOf(plan);
  const usual = howToGetRootToken(plan);
  if (store === undefined || !keys.none || !statuses.some(status => status.recovery_seal)) return usual;
  // A store whose shares only the holders can decrypt still has their mark, which shows that they were saved.
  if (await store.loadMark?.().catch(() => true)) return usual;
  return (
    `${usual}. No keys could be read from ${store.name}. If the cluster may be in use, find its keys and leave its data alone. ` +
    'Only if the first run was killed before it stored them, and the cluster was never used: stop its nodes, move each data directory aside, start them with empty ones, and run this again'
  );
}

export async function isTokenValid(run: BootstrapRun, vault: VaultClient): Promise<boolean> {
  try {
    await vault.auth.token.lookupSelf(run.call);
    return true;
  } catch (error) {
    if (isVaultError(error, 'PERMISSION_DENIED')) return false;
    throw error;
  }
}
