import { checkInteger } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { type BackupManifest, newestFirst } from './backup-manifest.ts';
import { groupBySource, isSuccessorOf } from './backup-sources.ts';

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
 * Each cluster, prefix and restored copy is evaluated separately. Every rule keeps the newest backup of each,
 * so at least one always remains.
 *
 * Backups whose manifests have no `members` are grouped together, and with newer ones from the same leader
 * address.
 *
 * @throws {@link InvalidInputError} if a count is not a non-negative integer, or if no rule keeps anything.
 */
export function chooseBackups(
  manifests: readonly BackupManifest[],
  retention: BackupRetention,
): RetentionChoice {
  checkRetention(retention);
  const keep = new Set<BackupManifest>();
  for (const backups of groupBySource(manifests)) {
    for (const rule of rules) {
      const periods = new Set<number>();
      for (const [position, manifest] of backups.entries()) {
        const period = periodOf[rule](Date.parse(manifest.takenAt), position);
        if (periods.has(period)) continue;
        if (periods.size >= (retention[rule] ?? 0)) break;
        periods.add(period);
        keep.add(manifest);
      }
    }
    keepLinks(backups, keep);
  }
  const sorted = newestFirst(manifests);
  return {
    keep: sorted.filter(manifest => keep.has(manifest)),
    remove: sorted.filter(manifest => !keep.has(manifest)),
  };
}

/** Rejects unknown rules, invalid counts, and a policy that keeps nothing. */
export function checkRetention(retention: BackupRetention): void {
  for (const rule of Object.keys(retention) as Rule[]) {
    const count = retention[rule];
    if (!rules.includes(rule))
      throw new InvalidInputError(
        `keep.${rule}`,
        `is not a retention rule; the rules are ${rules.join(', ')}`,
      );
    if (count === undefined) continue;
    checkInteger(`keep.${rule}`, count, { min: 0 });
  }
  if (!rules.some(rule => (retention[rule] ?? 0) > 0)) {
    throw new InvalidInputError('keep', 'must keep something; to keep all backups, omit it');
  }
}

/**
 * Keeps the backups that connect an old backup to a newer one. When nodes are replaced one by one, the two
 * may have no member in common. Without a backup between them, the old one would be attributed to a restored
 * copy and would never expire.
 */
function keepLinks(source: readonly BackupManifest[], keep: Set<BackupManifest>): void {
  let older: BackupManifest | undefined;
  for (const [position, manifest] of [...source.entries()].reverse()) {
    const newer = source[position - 1];
    if (older !== undefined && newer !== undefined && !isSuccessorOf(newer, older)) keep.add(manifest);
    if (keep.has(manifest)) older = manifest;
  }
}
