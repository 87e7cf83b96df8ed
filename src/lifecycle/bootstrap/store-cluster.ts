import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { VaultError } from '../../core/errors.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { nameOfCopies } from '../../seal/stores/store-copies.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import type { Fields } from './changes/change.ts';
import { keyStoreOf } from './init-seed.ts';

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

/** Checks that the key store is for this cluster, before any token or credential is sent. */
export function checkStoreCluster(run: BootstrapRun, clusterId: string | undefined): void {
  const { mark } = run;
  if (!clusterId || !mark?.clusterId || mark.clusterId === clusterId) return;
  const at = mark.addresses?.length ? ` at ${mark.addresses}` : '';
  const problem = `${nameOfCopies(keyStoreOf(run.plan))} is for the cluster ${mark.clusterId}${at}, but this is the cluster ${clusterId} at ${run.nodes.map(addressOf)}`;
  rejectOtherCluster(run, problem, { cluster_id: { from: clusterId, to: mark.clusterId } });
}

/** Sealed nodes report no cluster ID, so if all were sealed, the check has to wait until one is active. */
export async function checkUnsealedCluster(run: BootstrapRun, active: ClusterNode): Promise<void> {
  if (run.mark?.clusterId) checkStoreCluster(run, (await active.vault.sys.sealStatus(run.call)).cluster_id);
}

/** @throws {@link VaultError} `CLUSTER_MISMATCH`. A dry run records a conflict instead. */
export function rejectOtherCluster(run: BootstrapRun, problem: string, fields: Fields = {}): void {
  const message =
    `${problem}. The plan was not applied. Check the addresses, the token and the key store. ` +
    'Only if the plan is meant for this cluster, as after the restore of another one, leave out the key store, and pass "token" or "shares"';
  if (!run.ledger.planOnly) throw new VaultError('CLUSTER_MISMATCH', `bootstrapCluster: ${message}`);
  run.ledger.addFatalConflict({ kind: 'cluster', name: '' }, fields, message);
  run.isOtherCluster = true;
}

/** Warns of a store that has no mark to check. */
export function warnOfUnmarkedStore(run: BootstrapRun): void {
  run.warn(
    `${nameOfCopies(keyStoreOf(run.plan))} does not say which cluster it is for. Stop, unless that is the one at ${run.nodes.map(addressOf)}`,
  );
}
