import type { VaultClient } from '../../client.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { isVaultError } from '../../core/errors.ts';
import type { OnFailure } from '../../core/poll.ts';
import { sleep } from '../../core/wait.ts';
import { warn } from '../../core/warn.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import { compareKeyGenerations } from '../../seal/key-generation/key-mark.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import { checkAuditDevices, expectNoDeclaredDevices, whyUnreadable } from './check-audit.ts';
import { checkKeyring } from './check-keyring.ts';
import { expectSealedNamespaces } from './check-namespaces.ts';
import {
  describeOtherCluster,
  expectNoOtherCluster,
  expectOwnSnapshot,
  findOrigin,
  type Origin,
} from './check-origin.ts';
import { findSealProblem } from './check-seal.ts';
import { checkVersion, expectOpenBaoCanUnseal } from './check-version.ts';
import { type ExternalState, findExternalState } from './external-state.ts';
import { checkKeyChange, expectNoMigration, type RestoredShares } from './key-change.ts';
import { type ClusterState, readCluster } from './read-cluster.ts';
import { verifyShares } from './reload-standbys.ts';
import { findReplacedKeys, namespacesWithOtherKeys } from './replaced-keys.ts';
import { expectNoDowntime, expectSameSeal, proveShares, workingNodes } from './restart-checks.ts';
import { findMembers } from './restore-members.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import { confirmLeader, findTarget, type Target } from './restore-target.ts';
import { findRoleChanges } from './role-changes.ts';
import type { Uploaded } from './settle-restore.ts';
import type { SnapshotTime } from './snapshot-time.ts';
import { unlistedStandbySteps } from './stale-standbys.ts';
import { findKeyring, mayHaveOtherDevices, readTables } from './stored-tables.ts';

const where = 'restoreSnapshot';

interface Verified {
  readonly good: GoodSnapshot;
  readonly contents: SnapshotContents;
  readonly time: SnapshotTime;
}

interface Checked extends Target, Omit<Uploaded, 'provenShares' | 'external'> {
  readonly clusterRecords: ClusterState['records'];
  readonly origin: Origin;
  readonly difference: 'version' | 'product' | undefined;
}

/** Does everything that precedes the upload: the checks that need no people, the key shares, and the checks that need them. */
export async function prepareRestore(
  vault: VaultClient,
  snapshot: Verified,
  options: RestoreSnapshotOptions,
): Promise<Checked & Uploaded> {
  let checked = await checkTarget(vault, snapshot, options);
  for (const step of checked.members.addressSteps ?? []) warn(`${where}: ${step}`, 'SERVER');
  // A load balancer is rejected before anyone is prompted for a share.
  if (options.shares !== undefined && !Array.isArray(options.shares))
    checked = await withConfirmedLeader(checked, options);
  const provenShares = await takeProvenShares(checked, snapshot.contents, options);
  // Holders can take minutes, in which a voter may fail or another node may become the leader.
  if (provenShares !== undefined && !Array.isArray(options.shares))
    checked = options.restart
      ? await checkTarget(vault, snapshot, options)
      : { ...checked, ...(await findTarget(vault, options)) };
  // Holders are prompted for the comparison alone only if the audit devices could stop the cluster.
  const mayConflict =
    checked.isOpenBao &&
    options.allowAuditMismatch !== true &&
    checked.shares.mark?.seal === 'shamir' &&
    mayHaveOtherDevices(snapshot.contents.keyRecords, checked.clusterRecords);
  const shares = provenShares ?? (Array.isArray(options.shares) || mayConflict ? options.shares : undefined);
  const external = await compareTables(checked, snapshot.contents, { ...options, shares });
  const hasPrompted = provenShares === undefined && shares !== undefined && !Array.isArray(shares);
  if (hasPrompted) {
    checked = { ...checked, ...(await findTarget(vault, options)) };
    await expectNoMigration(vault, checked.shares, options);
  }
  return { ...(await withConfirmedLeader(checked, options)), provenShares, external };
}

/** A standby of Vault only redirects an upload, so it needs no protection. */
async function withConfirmedLeader(checked: Checked, options: RestoreSnapshotOptions): Promise<Checked> {
  return checked.isOpenBao ? { ...checked, ...(await confirmLeader(checked, options)) } : checked;
}

/** Checks the audit devices, and returns the state that the restore will not roll back. */
async function compareTables(
  { leader, clusterRecords, isOpenBao, good, origin, shares: { mark } }: Checked,
  { keyRecords, credentialFolders }: SnapshotContents,
  options: RestoreSnapshotOptions,
): Promise<ExternalState[]> {
  const { shares, unsealKey, signal } = options;
  const keyring = await findKeyring(keyRecords, shares, unsealKey, signal);
  const snapshot = await readTables(keyRecords, keyring);
  // In a rollback, that keyring also decrypts the cluster's tables, unless they were written after a later rotation.
  const cluster = await readTables(clusterRecords, keyring);
  if (isOpenBao && options.allowAuditMismatch !== true) {
    const skipped = snapshot.devices
      ? await checkAuditDevices(leader, snapshot.devices, cluster.devices, signal)
      : whyUnreadable(mark, shares !== undefined, keyring !== undefined);
    if (skipped !== undefined && mayHaveOtherDevices(keyRecords, clusterRecords)) {
      // Another cluster's table always differs. In a rollback, a difference proves that the devices were changed.
      if (origin.is === 'own') await expectNoDeclaredDevices(leader, mark, skipped, signal);
      reportProgress(options, 'verify', good.archiveBytes, undefined, [], {
        message: `the audit devices were not compared, because ${skipped}. If the configuration conflicts with the snapshot's devices, no node will become active`,
      });
    }
  }
  const evidence = { snapshot: snapshot.engines, cluster: cluster.engines, credentialFolders };
  return await findExternalState(leader, evidence, signal);
}

/** Compares the snapshot with the cluster, and runs every check that needs no key shares. */
async function checkTarget(
  vault: VaultClient,
  { good, contents, time }: Verified,
  options: RestoreSnapshotOptions,
): Promise<Checked> {
  const { signal, timeoutMs = 120_000, restart } = options;
  const onFailure: OnFailure = failure =>
    reportProgress(options, 'verify', good.archiveBytes, undefined, [], failure);
  const target = await findTarget(vault, options, onFailure);
  const { leader } = target;
  const { product, difference } = await checkVersion(leader, contents.origin, options);
  const cluster = await readCluster(leader, options);
  // If the server hides its version, `product` is that of the snapshot. Only OpenBao stores this record.
  const isOpenBao = product === 'openbao' || cluster.records?.has('core/root-key') === true;
  if (isOpenBao) expectOpenBaoCanUnseal(contents.keyRecords);
  const snapshot = { meta: good.meta, records: contents.keyRecords, takenAtMs: () => time.takenAtMs() };
  const origin = await findOrigin(leader, snapshot, cluster, signal);
  const sealProblem = await findSealProblem(leader, cluster, signal);
  if (options.rejectOtherCluster) expectOwnSnapshot(origin, sealProblem);
  const shares = await checkKeys(leader, { good, contents, time }, cluster, options).catch(
    (error: unknown) => {
      // These errors advise `force`, which accepts another cluster's snapshot.
      throw origin.is === 'other' && isVaultError(error, 'RESTORE_NOT_APPLIED')
        ? withUnfinished(error, `In this case, ${describeOtherCluster(origin.evidence)}`)
        : error;
    },
  );
  await expectNoMigration(vault, shares, options);
  const replaced = findReplacedKeys(contents.keyRecords, cluster.records);
  const waits = { vault, call: { where, signal, timeoutMs, onFailure } };
  const available = restart ? await workingNodes(waits, target.available) : target.available;
  const members = await findMembers(waits, { ...target, available }, options);
  // `force` declares that the keys may be another cluster's, and every disaster recovery sets it.
  if (!options.force && options.rejectOtherCluster !== false)
    expectNoOtherCluster(origin, good.meta, members.servers);
  if (restart && options.allowDowntime !== true) await expectNoDowntime(waits, members, available);
  const unlisted = isOpenBao ? unlistedStandbySteps(vault, members.servers, good.meta) : [];
  const roles = isOpenBao
    ? findRoleChanges(contents.keyRecords, cluster.records, members.servers)
    : { demoted: [], promoted: [] };
  // The check of the nodes leaves a token that expires after a second, and OpenBao can deadlock if a restore begins
  // while it revokes a lease.
  if (restart) await sleep(vault.clock, 2000, { signal, where });
  // These waits can outlast a leader.
  const current = restart ? await findTarget(vault, options, onFailure) : target;
  return {
    ...current,
    available,
    members,
    good,
    shares,
    replaced,
    isOpenBao,
    unlisted,
    roles,
    difference,
    origin,
    sealProblem,
    clusterRecords: cluster.records,
  };
}

/** Returns which key shares will be valid, and throws if the snapshot's keys need `force` or a sealed namespace. */
async function checkKeys(
  leader: VaultClient,
  { contents, time }: Verified,
  cluster: ClusterState,
  { force = false, restart, signal }: RestoreSnapshotOptions,
): Promise<RestoredShares> {
  const shares = checkKeyChange(contents.mark(), cluster.mark, force);
  if (restart) expectSameSeal(shares);
  if (!force && shares.mark?.seal === 'shamir') {
    const records = { snapshot: contents.keyRecords, cluster: cluster.records };
    await checkKeyring(leader, { ...records, takenAtMs: () => time.takenAtMs() }, signal);
  }
  const namespaces = namespacesWithOtherKeys(contents.keyRecords, cluster.records);
  await expectSealedNamespaces(leader, namespaces, force, signal);
  return shares;
}

/** Reads the caller's shares if a node will need them, and proves that they unseal it. */
async function takeProvenShares(
  checked: Checked,
  contents: SnapshotContents,
  options: RestoreSnapshotOptions,
): Promise<ShareSource | undefined> {
  const { restart, shares, signal } = options;
  const { mark } = checked.shares;
  if (restart) return mark?.seal === 'shamir' ? await proveShares(contents, mark, options) : undefined;
  if (shares === undefined || !mayReload(checked)) return undefined;
  await verifyShares(checked.vault, shares, signal);
  return shares;
}

function mayReload({ vault, isOpenBao, shares, replaced, roles }: Checked): boolean {
  return (
    isOpenBao &&
    vault.nodes.length > 1 &&
    // Shares that the cluster verifies can unseal a node after the restore only if the snapshot has the same ones.
    compareKeyGenerations(shares.mark, shares.previousMark) === 'same' &&
    // A reload of the standbys cannot replace a namespace's keyring in the leader.
    !replaced.namespaces &&
    // A demotion while a standby is sealed could lose the quorum.
    roles.demoted.length === 0
  );
}
