import type { VaultClient } from '../../client.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import type { SnapshotOrigin } from '../../raft/archive/snapshot-origin.ts';
import { compareVersions } from '../upgrade/versions.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';

const names = { openbao: 'OpenBao', vault: 'Vault' } as const;

/**
 * Returns whether another product or version wrote the snapshot. A listener that hides its version cannot be compared.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` for the other product, or a newer major or minor version.
 */
export async function checkVersion(
  leader: VaultClient,
  origin: SnapshotOrigin,
  { signal, allowVersionMismatch }: RestoreSnapshotOptions,
): Promise<'product' | 'version' | undefined> {
  const written = [...origin.versions].sort((one, other) => compareVersions(one, other, 3)).at(-1);
  if (written === undefined) return undefined;
  const health = await leader.sys.health({ signal }).catch(unknownIfRefused);
  if (!health?.version) return undefined;
  const product = productOf(health);
  const { product: writer = product } = origin;
  if (writer === product) {
    if (compareVersions(written, health.version, 3) === 0) return undefined;
    if (compareVersions(written, health.version, 2) <= 0 || (await hasRun(leader, written, signal)))
      return 'version';
  }
  if (allowVersionMismatch === true) return writer === product ? 'version' : 'product';
  const needed = `${names[writer]} ${written}`;
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: the snapshot was written by ${needed}, but ${leader.nodes[0]} runs ${names[product]} ${health.version}. Nothing was changed. ` +
      'A server that cannot read the data never becomes active, and then no other snapshot can be restored. ' +
      `Restore it on ${needed} or later, or choose a backup of this version. To try it anyway, set "allowVersionMismatch"`,
  );
}

/** For what a restore can do without: a cluster that answers with errors may be the reason for the restore. */
export function unknownIfRefused(error: unknown): undefined {
  if (!isVaultError(error) || ['ABORTED', 'NETWORK', 'TIMEOUT'].includes(error.code)) throw error;
}

/** After a downgrade that worked, the cluster's own backups still name the newer version. */
async function hasRun(
  leader: VaultClient,
  version: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const history = await leader.list('sys/version-history', { signal }).catch(unknownIfRefused);
  return history?.data.keys?.includes(version) === true;
}
