import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { storesInRaft } from '../../cluster/expect-raft.ts';
import { isShamir, sealTypeOf } from '../../cluster/seal-type.ts';
import { amendError, inNameOf } from '../../core/amend-error.ts';
import { compareVersions } from '../../core/compare-versions.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { describeSeal, type KeyMark } from '../../seal/key-generation/key-mark.ts';
import { checkVersion, expectOpenBaoCanUnseal } from '../restore/check-version.ts';
import type { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import type { RebuildOptions } from './rebuild-plan.ts';

export interface CheckedServers {
  readonly isOpenBao: boolean;
  /** Whether the other product wrote the snapshot. */
  readonly isMigration: boolean;
}

/** Throws unless every server runs, is empty, and can load the snapshot. It needs no token, and changes nothing. */
export async function checkServers(
  nodes: readonly ClusterNode[],
  contents: SnapshotContents,
  mark: KeyMark,
  { where, signal, allowVersionMismatch }: RebuildOptions & { readonly where: string },
): Promise<CheckedServers> {
  const statuses = await Promise.all(nodes.map(({ vault }) => vault.sys.sealStatus({ signal })));
  for (const [at, status] of statuses.entries())
    if (!storesInRaft(status))
      throw new VaultError(
        'UNSUPPORTED_BY_SERVER',
        `${where}: ${addressOf(nodes[at] as ClusterNode)} uses "${status.storage_type}" storage. Start the servers with raft`,
      );
  const initialized = nodes.filter((_, at) => statuses[at]?.initialized).map(addressOf);
  // Nothing tells an interrupted rebuild from the original cluster, which has the same ID and keys.
  if (initialized.length > 0)
    throw new VaultError(
      'ALREADY_INITIALIZED',
      `${where}: needs empty servers, but ${initialized.join(', ')} may hold data that is newer than the snapshot`,
    );
  const products = new Set<string | undefined>();
  for (const [at, status] of statuses.entries()) {
    const node = nodes[at] as ClusterNode;
    const subject = `${where}: ${addressOf(node)}`;
    const seal = sealTypeOf(status);
    if (seal === undefined ? mark.seal === 'shamir' : seal !== mark.seal)
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${subject} has ${isShamir(status) ? 'no "seal" block' : `the seal "${status.type}"`}, but the snapshot needs ${describeSeal(mark)}. Restart it with the lost cluster's seal configuration`,
      );
    try {
      const options = { signal, allowVersionMismatch, force: true };
      const { product } = await checkVersion(node.vault, contents.origin, options);
      if (product === 'openbao') expectOpenBaoCanUnseal(contents.keyRecords);
      products.add(product);
    } catch (error) {
      if (!isVaultError(error)) throw error;
      throw amendError(error, { message: inNameOf(where, error, 'restoreSnapshot') });
    }
    // A node that is older than the leader may be unable to load what the leader writes.
    const [version, first] = [status.version, statuses[0]?.version];
    if (version && first && compareVersions(version, first, 2) < 0)
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${subject} runs ${version}, and the first server ${first}. Install one version on all`,
      );
  }
  const { product } = contents.origin;
  return { isOpenBao: products.has('openbao'), isMigration: product !== undefined && !products.has(product) };
}
