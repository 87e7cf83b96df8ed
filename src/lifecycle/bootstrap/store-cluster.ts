import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { VaultError } from '../../core/errors.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { readLeaderAddress } from '../../seal/rekey/cluster-addresses.ts';
import { nameOfCopies } from '../../seal/stores/store-copies.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { keyStoreOf } from './init-seed.ts';
import type { KnownKeys } from './known-keys.ts';

/** An unreadable mark does not stop a run. The store's error is left out, because it may quote keys. */
export async function loadStoreMark(run: BootstrapRun): Promise<KeyMark | undefined> {
  const store = keyStoreOf(run.plan);
  try {
    return await store?.loadMark?.();
  } catch {
    run.warn(
      `the mark of ${store?.name} could not be read, so it is unknown whether that store is for this cluster`,
    );
    return undefined;
  }
}

/**
 * Checks that the key store is for this cluster, before any credential is sent. Another ID alone causes only a warning,
 * because a cluster takes the ID of a snapshot that is restored into it.
 *
 * @throws {@link VaultError} `CLUSTER_MISMATCH` if all addresses differ too. A dry run records a conflict instead.
 */
export async function checkStoreCluster(
  run: BootstrapRun,
  keys: KnownKeys,
  clusterId: string | undefined,
): Promise<void> {
  const { mark, ledger } = run;
  if (!clusterId || !mark?.clusterId || mark.clusterId === clusterId) return;
  const at = mark.addresses?.length ? ` at ${mark.addresses}` : '';
  const problem = `${nameOfCopies(keyStoreOf(run.plan))} is for the cluster ${mark.clusterId}${at}, but this is the cluster ${clusterId} at ${run.nodes.map(addressOf)}`;
  if (keys.hasGivenShares || !hasOtherAddresses(run) || (await hasRecordedLeader(run))) {
    run.warn(
      `${problem}. Unless another cluster's snapshot was restored here, stop, and check the addresses and the key store`,
    );
    return;
  }
  const message =
    `${problem}. Nothing was changed. Check the addresses, the token and the key store. ` +
    'Only if the plan is meant for this cluster, as after both a restore and a move, pass its current key shares as "shares"';
  if (!ledger.planOnly) throw new VaultError('CLUSTER_MISMATCH', `bootstrapCluster: ${message}`);
  const fields = { cluster_id: { from: clusterId, to: mark.clusterId } };
  ledger.addFatalConflict({ kind: 'cluster', name: '' }, fields, message);
  run.isOtherCluster = true;
}

/** Sealed nodes report no cluster ID, so if all were sealed, the check has to wait until one is active. */
export async function checkUnsealedCluster(
  run: BootstrapRun,
  keys: KnownKeys,
  active: ClusterNode,
): Promise<void> {
  if (run.mark?.clusterId)
    await checkStoreCluster(run, keys, (await active.vault.sys.sealStatus(run.call)).cluster_id);
}

/** Precedes advice to pass `shares`, which overrules the check that sealed nodes have not allowed yet. */
export function wrongClusterCaution(run: BootstrapRun): string {
  if (!hasOtherAddresses(run) || run.statuses.some(status => status.cluster_id)) return '';
  return `This may be the wrong cluster: the key store is for ${run.mark?.addresses}, not for ${run.nodes.map(addressOf)}. Check that first, because a run with "shares" applies the plan to any cluster. `;
}

/** Warns of a store that has no mark to check. */
export function warnOfUnmarkedStore(run: BootstrapRun): void {
  run.warn(
    `${nameOfCopies(keyStoreOf(run.plan))} does not say which cluster it is for. Stop, unless that is the one at ${run.nodes.map(addressOf)}`,
  );
}

/** A rekey may have reached the nodes by other names than the bootstrap does, but it also records their `api_addr`. */
async function hasRecordedLeader({ mark, nodes, call }: BootstrapRun): Promise<boolean> {
  const named = await Promise.all(
    nodes.map(({ vault }) => readLeaderAddress(vault.withToken(undefined), call.signal)),
  );
  return named.some(address => address !== undefined && mark?.addresses?.includes(address));
}

/** Returns whether the key store has recorded addresses, and no node has any of them. */
export function hasOtherAddresses({ mark, nodes }: BootstrapRun): boolean {
  const recorded = mark?.addresses ?? [];
  return recorded.length > 0 && !nodes.some(node => recorded.includes(addressOf(node)));
}
