import { checkDurations } from '../../cluster/check-durations.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import {
  type BackupManifest,
  checkPrefix,
  isDatedInFuture,
  isSelected,
  manifestName,
} from './backup-manifest.ts';
import { type BackupRetention, checkRetention, chooseBackups } from './backup-retention.ts';
import { groupBySource, membersOf, withMembers } from './backup-sources.ts';
import type { BackupStore } from './backup-store.ts';
import { expectReadable, type Inventory, readInventory } from './list-backups.ts';
import { recoverMembers } from './recover-members.ts';
import { verifyBackup } from './verify-backup.ts';

export interface PruneOptions {
  /** Prunes only the backups of this cluster. By default, every cluster is pruned, each one separately. */
  readonly clusterId?: string | undefined;
  /** Prunes only the backups with this prefix. By default, every prefix is pruned, each one separately. */
  readonly prefix?: string | undefined;
  /** The current time, in milliseconds since 1970. */
  readonly nowMs: number;
  /** The age at which unfinished writes of other runs are deleted. Default one day. */
  readonly unfinishedMs?: number | undefined;
  /**
   * Performs a dry run, which deletes nothing. It returns the names that would be deleted, except for
   * unfinished writes.
   */
  readonly planOnly?: boolean | undefined;
  /** Called once with the names of the files that no valid manifest accounts for, if there are any. */
  readonly onLeftAlone?: ((names: readonly string[]) => void) | undefined;
}

/**
 * Deletes the backups that the retention policy does not keep, and the unfinished writes of killed runs.
 * Returns the names of the deleted files.
 *
 * Only a valid manifest proves that this package wrote a snapshot, so all other files are kept. Each cluster,
 * prefix and restored copy is evaluated separately. Its newest backup is verified before an older one is
 * deleted, and its newest intact backup is always kept. A backup that is dated in the future is kept, and
 * does not count towards the policy. A locked backup is left for a later call.
 *
 * Under one prefix, a restored copy is recognized by having no raft member in common with the previous
 * backup, or a lower raft term or index. A copy with the same node IDs and addresses can pass for the
 * original, so give each copy its own prefix. A cluster whose nodes were all replaced between two backups
 * counts as a copy, and replacing them one by one keeps a few more backups than the policy requires. If a
 * manifest has no `members`, they are read from its snapshot. Failing that, it is grouped with the other such
 * backups, and with newer ones from the same leader address.
 *
 * @throws the store's error if it cannot return a manifest, or the snapshot that has to be verified.
 */
export async function pruneBackups(
  store: BackupStore,
  retention: BackupRetention | undefined,
  options: PruneOptions,
): Promise<readonly string[]> {
  checkDurations(options, 'nowMs', 'unfinishedMs');
  checkOptions(retention, { argument: 'retention', misplaced: ['planOnly'] });
  checkOptions(options, { obeys: ['planOnly'] });
  if (typeof (options.planOnly ?? false) !== 'boolean')
    throw new InvalidInputError('planOnly', 'must be true or false');
  if (options.prefix !== undefined) checkPrefix(options.prefix);
  if (retention !== undefined) checkRetention(retention);
  return await pruneStore(store, retention, options, undefined);
}

/** @param taken - A backup that was just taken and verified. If it is given, only its source is pruned. */
export async function pruneStore(
  store: BackupStore,
  retention: BackupRetention | undefined,
  options: PruneOptions,
  taken: BackupManifest | undefined,
): Promise<readonly string[]> {
  const { clusterId, prefix, nowMs, unfinishedMs = 86_400_000, planOnly, onLeftAlone } = options;
  const inventory = expectReadable(await readInventory(store));
  const isCandidate = (manifest: BackupManifest): boolean =>
    isSelected(manifest, clusterId, prefix) && !isDatedInFuture(manifest, nowMs);
  const isTaken = ({ snapshot }: BackupManifest): boolean => snapshot === taken?.snapshot;
  const sources = groupBySource(
    await recoverMembers(store, inventory.backups.filter(isCandidate), { where: 'pruneBackups' }),
  );
  const own = sources.filter(source => taken === undefined || source.some(isTaken));

  const namesOfCopies = sources.flatMap(source => (own.includes(source) ? [] : source.flatMap(namesOf)));
  const names = [...unknownNames(inventory), ...namesOfCopies].sort();
  if (names.length > 0) notify(onLeftAlone, names);

  const removed: string[] = [];
  const remove = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) if (await store.isRetained?.(name)) return;
    // The manifest is deleted last. If this run is killed, it proves to the next run that the snapshot is
    // ours.
    if (!planOnly) for (const name of [...names].reverse()) await store.delete(name);
    removed.unshift(...names);
  };
  const isIntact = async (manifest: BackupManifest): Promise<boolean> =>
    isTaken(manifest) || (await verifyBackup(store, manifest)).ok;
  if (retention !== undefined) {
    // An interrupted pruning leaves a manifest without its snapshot. That can only be the cause if the policy
    // would have removed the backup, so any other such manifest is kept.
    for (const orphan of inventory.orphans.filter(isCandidate)) {
      if (own.some(source => wouldExpire(orphan, source, retention)))
        await remove(manifestName(orphan.snapshot));
    }
    // The oldest backups are deleted first, so that a lock on a newer one does not block them.
    for (const source of own)
      for (const manifest of [...(await expiredOf(source, retention, isIntact))].reverse())
        await remove(...namesOf(manifest));
  }
  if (!planOnly) removed.push(...((await store.sweep?.(unfinishedMs)) ?? []));
  return removed;
}

/**
 * Returns whether the policy would remove a backup whose snapshot is missing, if it belonged to this source.
 */
function wouldExpire(
  orphan: BackupManifest,
  source: readonly BackupManifest[],
  retention: BackupRetention,
): boolean {
  // An older manifest has no members, and without the snapshot they cannot be recovered. No data is left to
  // lose, so the backup is assumed to belong to this source.
  const members = source
    .map(membersOf)
    .filter(known => known !== undefined)
    .at(-1);
  const candidate =
    orphan.members === undefined && members !== undefined ? withMembers(orphan, members) : orphan;
  return chooseBackups([...source, candidate], retention).remove.includes(candidate);
}

/** Returns the backups of one source that no rule keeps, except for the newest intact one. */
async function expiredOf(
  source: readonly BackupManifest[],
  retention: BackupRetention,
  isIntact: (manifest: BackupManifest) => Promise<boolean>,
): Promise<readonly BackupManifest[]> {
  const { remove } = chooseBackups(source, retention);
  if (remove.length === 0) return [];
  // The clocks of two processes can differ, so the raft position decides which data is newest. That does not
  // work for manifests without members, where older releases mixed in the backups of restored clusters.
  const newestDataFirst = source.every(({ members }) => members !== undefined)
    ? [...source].sort((one, other) => other.term - one.term || other.index - one.index)
    : source;
  for (const manifest of newestDataFirst)
    if (await isIntact(manifest)) return remove.filter(one => one !== manifest);
  return remove;
}

function namesOf({ snapshot }: { readonly snapshot: string }): string[] {
  return [manifestName(snapshot), snapshot];
}

function unknownNames({ names, backups, orphans, unreadable }: Inventory): string[] {
  const known = new Set([...backups, ...orphans, ...unreadable].flatMap(namesOf));
  return names.filter(name => !known.has(name));
}
