import { checkInteger } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { type BackupManifest, newestFirst } from './backup-manifest.ts';
import { type BackupSeries, groupBySeries } from './backup-sources.ts';

/**
 * A retention policy for verified backups. `hourly`, `daily`, `weekly` and `monthly` each keep the newest
 * backup of that many periods, counting only the most recent periods that have a backup. Periods are in UTC,
 * and weeks start on Monday. A backup is kept if any rule keeps it.
 */
export interface BackupRetention {
  /** The number of most recent backups to keep. */
  readonly last?: number | undefined;
  readonly hourly?: number | undefined;
  readonly daily?: number | undefined;
  readonly weekly?: number | undefined;
  readonly monthly?: number | undefined;
}

export interface RetentionChoice {
  readonly keep: readonly BackupManifest[];
  readonly remove: readonly BackupManifest[];
}

type Rule = keyof BackupRetention;

const dayMs = 86_400_000;

const periodOf: Readonly<Record<Rule, (ms: number, position: number) => number>> = {
  last: (_, position) => position,
  hourly: ms => Math.floor(ms / 3_600_000),
  daily: ms => Math.floor(ms / dayMs),
  // 1 January 1970 was a Thursday.
  weekly: ms => Math.floor((ms / dayMs + 3) / 7),
  monthly: ms => new Date(ms).getUTCFullYear() * 12 + new Date(ms).getUTCMonth(),
};

const rules = Object.keys(periodOf) as Rule[];

/**
 * Applies a retention policy to a list of backups, and returns which to keep and which to remove. It performs
 * no I/O.
 *
 * The policy applies to each cluster, prefix and restored copy separately. The backups of replaced machines
 * stay for eight days, and then count as backups of the machines that replaced them.
 *
 * See `docs/backup.md#retention-and-pruning`.
 *
 * @throws {@link InvalidInputError} if a count is not a non-negative integer, or if no rule keeps anything.
 *
 * @example
 * ```ts
 * const { backups } = await listBackups(backupFolder('backups'));
 * const { keep, remove } = chooseBackups(backups, { daily: 7, weekly: 5 });
 * ```
 */
export function chooseBackups(
  manifests: readonly BackupManifest[],
  retention: BackupRetention,
): RetentionChoice {
  rejectExtra('chooseBackups', arguments[2]);
  checkRetention(retention);
  if (typeof manifests?.[Symbol.iterator] !== 'function')
    throw new InvalidInputError('manifests', 'must be an array, such as (await listBackups(store)).backups');
  const keep = new Set(
    groupBySeries(manifests, Date.now()).flatMap(series => [...keptOfSeries(series, retention)]),
  );
  const sorted = newestFirst(manifests);
  return {
    keep: sorted.filter(manifest => keep.has(manifest)),
    remove: sorted.filter(manifest => !keep.has(manifest)),
  };
}

/** Returns the backups that the policy keeps of one cluster id and prefix. */
export function keptOfSeries(
  { sources, paused, predecessors, evidence }: BackupSeries,
  retention: BackupRetention,
): ReadonlySet<BackupManifest> {
  // What the policy drops among the predecessors alone, it also drops in any longer list.
  const inherited = [...keptOf(predecessors.flat(), retention)];
  // Nothing shows which source succeeded a predecessor, so each of them may keep its backups. A source is also
  // evaluated alone, because a copy that has stopped must not displace its backups.
  const kept = [...sources, ...paused].flatMap(source => [
    ...keptOf(source, retention),
    ...keptOf([...source, ...inherited], retention),
  ]);
  return new Set([...kept, ...paused.flat(), ...evidence]);
}

/** Returns the backups that the policy keeps of one list, whatever their sources are. */
function keptOf(
  manifests: readonly BackupManifest[],
  retention: BackupRetention,
): ReadonlySet<BackupManifest> {
  const keep = new Set<BackupManifest>();
  const sorted = newestFirst(manifests);
  for (const rule of rules) {
    const periods = new Set<number>();
    for (const [position, manifest] of sorted.entries()) {
      const period = periodOf[rule](Date.parse(manifest.takenAt), position);
      if (periods.has(period)) continue;
      if (periods.size >= (retention[rule] ?? 0)) break;
      periods.add(period);
      keep.add(manifest);
    }
  }
  return keep;
}

/** Rejects unknown rules, invalid counts, and a policy that keeps nothing. */
export function checkRetention(retention: BackupRetention): void {
  for (const rule of Object.keys(propertiesOf(retention)) as Rule[]) {
    const count = retention[rule];
    if (count === undefined) continue;
    if (!rules.includes(rule))
      throw new InvalidInputError(
        `keep.${rule}`,
        `is not a retention rule; the rules are ${rules.join(', ')}`,
      );
    if (count === undefined) continue;
    checkInteger(`keep.${rule}`, count, { min: 0 });
  }
  if (!rules.some(rule => (retention?.[rule] ?? 0) > 0)) {
    throw new InvalidInputError(
      'keep',
      'must keep something; to keep all backups, omit it. Example: { last: 4, daily: 7 }',
    );
  }
}
