import { checkWaits } from '../../cluster/check-waits.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { datedAhead, manifestName, timeInName } from './backup-manifest.ts';
import { type BackupRetention, chooseBackups } from './backup-retention.ts';
import type { BackupStore } from './backup-store.ts';
import { listBackups } from './list-backups.ts';

export interface PruneOptions {
  /** Only backups of this cluster are removed. Default: of all, each cluster judged apart. */
  readonly clusterId?: string | undefined;
  /** Now, in milliseconds since 1970. */
  readonly nowMs: number;
  /** Unfinished work of others is left alone until it is this old. Default one day. */
  readonly unfinishedMs?: number | undefined;
}

/**
 * Removes the backups that no rule keeps, and what unfinished ones left behind. The manifest goes first, so that
 * one that was cut off here leaves no manifest without its snapshot. One that is dated into the future is left alone
 * and takes no other's place. One that is locked stays whole until a later call. Returns the names of what was removed.
 */
export async function pruneBackups(
  store: BackupStore,
  retention: BackupRetention | undefined,
  options: PruneOptions,
): Promise<readonly string[]> {
  checkWaits(options, 'nowMs', 'unfinishedMs');
  for (const argument of [retention, options]) checkOptions(argument, { rejects: ['planOnly'] });
  const { clusterId, nowMs, unfinishedMs = 86_400_000 } = options;
  const removed: string[] = [];
  const remove = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) if (await store.isRetained?.(name)) return;
    for (const name of names) await store.delete(name);
    removed.push(...names);
  };
  const { backups, unverified } = await listBackups(store, { clusterId });
  if (retention !== undefined) {
    const dated = backups.filter(manifest => !datedAhead(manifest, nowMs));
    for (const { snapshot } of chooseBackups(dated, retention).remove) {
      await remove(manifestName(snapshot), snapshot);
    }
  }
  // Without a single verified backup an unverified one may be all there is. It is left for a person to judge.
  for (const snapshot of backups.length > 0 ? unverified : []) {
    if ((timeInName(snapshot) ?? nowMs) < nowMs - unfinishedMs) await remove(snapshot);
  }
  removed.push(...((await store.sweep?.(unfinishedMs)) ?? []));
  return removed;
}
