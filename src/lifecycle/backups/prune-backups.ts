import { checkWaits } from '../../cluster/check-waits.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { type BackupManifest, checkPrefix, datedAhead, isSelected, manifestName } from './backup-manifest.ts';
import { type BackupRetention, checkRetention, chooseBackups } from './backup-retention.ts';
import { bySource, membersOf, withMembers } from './backup-sources.ts';
import type { BackupStore } from './backup-store.ts';
import { expectReadable, type Inventory, readInventory } from './list-backups.ts';
import { recoverMembers } from './recover-members.ts';
import { verifyBackup } from './verify-backup.ts';

export interface PruneOptions {
  /** Only backups of this cluster are removed. Default: of all, each cluster judged apart. */
  readonly clusterId?: string | undefined;
  /** Only backups with this prefix are removed. Default: with any, each prefix judged apart. */
  readonly prefix?: string | undefined;
  /** Now, in milliseconds since 1970. */
  readonly nowMs: number;
  /** Unfinished writes of other runs are left alone until they are this old. Default one day. */
  readonly unfinishedMs?: number | undefined;
  /** A dry run: deletes nothing, and returns the names that a run would delete, apart from unfinished writes. */
  readonly planOnly?: boolean | undefined;
  /** Called once with the names of the files that no valid manifest accounts for, if there are any. */
  readonly onLeftAlone?: ((names: readonly string[]) => void) | undefined;
}

/**
 * Removes the backups that no rule keeps, and unfinished writes of killed runs. Returns the names of what was removed.
 *
 * Only a valid manifest proves that this package wrote a snapshot, so every other file stays. Each cluster, prefix and
 * restored copy is judged apart. Its newest backup is verified before an older one is deleted, and the newest good one
 * always stays. A backup that is dated into the future stays and takes no other's place. A locked one stays until a later
 * call.
 *
 * @throws the error of the store if it cannot return a manifest, or the snapshot that is to be verified.
 */
export async function pruneBackups(
  store: BackupStore,
  retention: BackupRetention | undefined,
  options: PruneOptions,
): Promise<readonly string[]> {
  checkWaits(options, 'nowMs', 'unfinishedMs');
  checkOptions(retention, { argument: 'retention', misplaced: ['planOnly'] });
  checkOptions(options, { obeys: ['planOnly'] });
  if (typeof (options.planOnly ?? false) !== 'boolean')
    throw new InvalidInputError('planOnly', 'must be true or false');
  if (options.prefix !== undefined) checkPrefix(options.prefix);
  if (retention !== undefined) checkRetention(retention);
  return await pruneStore(store, retention, options, undefined);
}

/** @param taken - a backup that was just taken and verified. Only its source is pruned then. */
export async function pruneStore(
  store: BackupStore,
  retention: BackupRetention | undefined,
  options: PruneOptions,
  taken: BackupManifest | undefined,
): Promise<readonly string[]> {
  const { clusterId, prefix, nowMs, unfinishedMs = 86_400_000, planOnly, onLeftAlone } = options;
  const inventory = expectReadable(await readInventory(store));
  const isCandidate = (manifest: BackupManifest): boolean =>
    isSelected(manifest, clusterId, prefix) && !datedAhead(manifest, nowMs);
  const isTaken = ({ snapshot }: BackupManifest): boolean => snapshot === taken?.snapshot;
  const sources = bySource(
    await recoverMembers(store, inventory.backups.filter(isCandidate), { where: 'pruneBackups' }),
  );
  const own = sources.filter(source => taken === undefined || source.some(isTaken));

  const ofCopies = sources.flatMap(source => (own.includes(source) ? [] : source.flatMap(namesOf)));
  const names = [...unknownNames(inventory), ...ofCopies].sort();
  if (names.length > 0) notify(onLeftAlone, names);

  const removed: string[] = [];
  const remove = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) if (await store.isRetained?.(name)) return;
    // The manifest goes last: if this run is killed, it proves to the next one that the rest is ours.
    if (!planOnly) for (const name of [...names].reverse()) await store.delete(name);
    removed.unshift(...names);
  };
  const isGood = async (manifest: BackupManifest): Promise<boolean> =>
    isTaken(manifest) || (await verifyBackup(store, manifest)).ok;
  if (retention !== undefined) {
    // A manifest without its snapshot is what a killed pruning leaves, but only where the rules would have removed it.
    for (const orphan of inventory.orphans.filter(isCandidate)) {
      if (own.some(source => wouldExpire(orphan, source, retention)))
        await remove(manifestName(orphan.snapshot));
    }
    // The oldest go first, so that a lock on a newer backup does not hold them up.
    for (const source of own)
      for (const manifest of [...(await expiredOf(source, retention, isGood))].reverse())
        await remove(...namesOf(manifest));
  }
  if (!planOnly) removed.push(...((await store.sweep?.(unfinishedMs)) ?? []));
  return removed;
}

/** Returns whether the rules would remove the backup of a manifest whose snapshot is gone, as one of this source. */
function wouldExpire(
  orphan: BackupManifest,
  source: readonly BackupManifest[],
  retention: BackupRetention,
): boolean {
  // The members of an old backup went with its snapshot. No data is left to lose, so it is taken for one of this source.
  const members = source
    .map(membersOf)
    .filter(known => known !== undefined)
    .at(-1);
  const judged =
    orphan.members === undefined && members !== undefined ? withMembers(orphan, members) : orphan;
  return chooseBackups([...source, judged], retention).remove.includes(judged);
}

/** Returns the backups of one source that no rule keeps, except for the newest good one. */
async function expiredOf(
  source: readonly BackupManifest[],
  retention: BackupRetention,
  isGood: (manifest: BackupManifest) => Promise<boolean>,
): Promise<readonly BackupManifest[]> {
  const { remove } = chooseBackups(source, retention);
  if (remove.length === 0) return [];
  // The clocks of two runners can differ, so raft tells which data is newest. Older releases mixed restored clusters in.
  const byRaft = source.every(({ members }) => members !== undefined)
    ? [...source].sort((one, other) => other.term - one.term || other.index - one.index)
    : source;
  for (const manifest of byRaft) if (await isGood(manifest)) return remove.filter(one => one !== manifest);
  return remove;
}

function namesOf({ snapshot }: { readonly snapshot: string }): string[] {
  return [manifestName(snapshot), snapshot];
}

function unknownNames({ names, backups, orphans, unreadable }: Inventory): string[] {
  const known = new Set([...backups, ...orphans, ...unreadable].flatMap(namesOf));
  return names.filter(name => !known.has(name));
}
