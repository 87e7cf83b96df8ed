import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { compareVersions } from '../../core/compare-versions.ts';
import { VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import { isRejection, undefinedIf } from '../../http/ignore-failure.ts';
import type { SnapshotOrigin } from '../../raft/archive/snapshot-origin.ts';
import { hasRootKeyShares } from '../../seal/key-generation/root-key-shares.ts';
import { forceWarning } from './key-change.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';

const names = { openbao: 'OpenBao', vault: 'Vault' } as const;

export interface VersionCheck {
  /** The server's product, or the snapshot's if the server does not report it. */
  readonly product: SnapshotOrigin['product'];
  /** Set if another product or version wrote the snapshot. */
  readonly difference?: 'product' | 'version';
}

export const otherProductWarning: string =
  'the snapshot was written by the other product, which may store data that this server cannot read: check every auth method and secrets engine, and keep the original cluster and its backups until then';

/**
 * Compares the server that wrote the snapshot with the leader. A listener that hides its version cannot be compared.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` for the other product, or a newer major or minor version.
 */
export async function checkVersion(
  leader: VaultClient,
  origin: SnapshotOrigin,
  { signal, force, allowVersionMismatch }: RestoreSnapshotOptions,
): Promise<VersionCheck> {
  const snapshotVersion = [...origin.versions].sort((one, other) => compareVersions(one, other, 3)).at(-1);
  if (snapshotVersion === undefined) return { product: origin.product };
  const health = await leader.sys.health({ signal }).catch(undefinedIf(isRejection));
  if (!health?.version) return { product: origin.product };
  const product = productOf(health);
  const { product: snapshotProduct = product } = origin;
  if (snapshotProduct === product) {
    if (compareVersions(snapshotVersion, health.version, 3) === 0) return { product };
    if (
      compareVersions(snapshotVersion, health.version, 2) <= 0 ||
      (await hasRun(leader, snapshotVersion, signal))
    )
      return { product, difference: 'version' };
  }
  // OpenBao is a fork of Vault 1.x, and a forced restore is how clusters migrate to it.
  const isMigration =
    snapshotProduct === 'vault' && product === 'openbao' && snapshotVersion.startsWith('1.');
  if (allowVersionMismatch === true || (isMigration && force === true))
    return { product, difference: snapshotProduct === product ? 'version' : 'product' };
  const needed = `${names[snapshotProduct]} ${snapshotVersion}`;
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: the snapshot was written by ${needed}, but ${leader.nodes[0]} runs ${names[product]} ${health.version}. Nothing was changed. ` +
      'A server that cannot read the data never becomes active, and then no other snapshot can be restored. ' +
      `Restore it on ${needed} or later, or choose a backup of this version. To try it anyway, set ${isMigration ? `"force". ${forceWarning}` : '"allowVersionMismatch"'}`,
  );
}

/** Throws if OpenBao could never unseal the data of a snapshot. No option overrules this. */
export function expectOpenBaoCanUnseal(records: ReadonlyMap<string, Uint8Array>): void {
  if (!hasRootKeyShares(records)) return;
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    'restoreSnapshot: the snapshot has key shares from before Vault 1.3, which OpenBao cannot unseal; nothing was changed. Rekey that cluster on Vault, and take a new backup',
  );
}

/** After a downgrade that worked, the cluster's own backups still name the newer version. */
async function hasRun(
  leader: VaultClient,
  version: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const history = await optionalRequest(
    leader,
    (node, call) => node.list('sys/version-history', undefined, { signal: call.signal }),
    signal,
  );
  return history?.data.keys?.includes(version) === true;
}
