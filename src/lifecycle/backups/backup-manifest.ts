import { InvalidInputError } from '../../core/errors.ts';
import { parseMark } from '../../seal/marks/key-mark.ts';
import type { SnapshotFacts } from '../snapshots/snapshot-sink.ts';

/** What is written beside a snapshot when it was verified. A snapshot without one does not count. */
export interface BackupManifest extends SnapshotFacts {
  readonly format: 1;
  /** Name of the snapshot in its store. */
  readonly snapshot: string;
  /** When it was asked for, ISO 8601 in UTC. */
  readonly takenAt: string;
  /** Counts the holders of the lease, when there was one: of two with the same time the higher is the later. */
  readonly fence?: number;
}

const snapshotName = /^([a-z0-9][a-z0-9-]*)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\.\d{3})?Z\.snap$/;

/**
 * `vault-20260314T015900Z.snap`, or with milliseconds when that name is taken: `vault-20260314T015900.412Z.snap`.
 *
 * @param names - of all that is in the store or on its way there.
 */
export function backupName(prefix: string, takenAtMs: number, names: ReadonlySet<string>): string {
  const isTaken = (name: string): boolean => names.has(name) || names.has(manifestName(name));
  const nameOf = (time: string): string => `${prefix}-${time.replaceAll(/[:-]/g, '')}.snap`;
  let name = nameOf(new Date(takenAtMs).toISOString().replace(/\.\d+Z$/, 'Z'));
  for (let ms = takenAtMs; isTaken(name); ms++) name = nameOf(new Date(ms).toISOString());
  return name;
}

/** When a snapshot of that name was taken, in milliseconds since 1970; `undefined` for a name that is not ours. */
export function timeInName(name: string): number | undefined {
  const found = snapshotName.exec(name);
  if (found === null) return undefined;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = found.slice(2, 8).map(Number);
  return Date.UTC(year, month - 1, day, hour, minute, second) + Number(found[8] ?? 0) * 1000;
}

/** Returns the prefix in the name of a snapshot; `undefined` for a name of another form. */
export function prefixOf(name: string): string | undefined {
  return snapshotName.exec(name)?.[1];
}

export function checkPrefix(prefix: string): void {
  if (!/^[a-z0-9][a-z0-9-]{0,63}$/.test(prefix))
    throw new InvalidInputError('prefix', 'must be small letters, digits and dashes, 64 at most');
}

/** Returns whether a backup is of this cluster and has this prefix. `undefined` selects any. */
export function isSelected(
  manifest: BackupManifest,
  clusterId: string | undefined,
  prefix?: string,
): boolean {
  return (
    (clusterId === undefined || manifest.clusterId === clusterId) &&
    (prefix === undefined || prefixOf(manifest.snapshot) === prefix)
  );
}

export function newestFirst(manifests: readonly BackupManifest[]): BackupManifest[] {
  return [...manifests].sort(
    (one, other) =>
      Date.parse(other.takenAt) - Date.parse(one.takenAt) ||
      (other.fence ?? 0) - (one.fence ?? 0) ||
      other.index - one.index ||
      (one.snapshot < other.snapshot ? 1 : -1),
  );
}

/** More than clocks of two machines differ. */
const aheadMs = 3_600_000;

/** Whether a clock that was wrong then has dated a backup into the future. It says nothing of how new it is. */
export function datedAhead({ takenAt }: BackupManifest, nowMs: number): boolean {
  return Date.parse(takenAt) > nowMs + aheadMs;
}

export function manifestName(snapshot: string): string {
  return `${snapshot}.json`;
}

/** The snapshot that a manifest of this name belongs to. */
export function snapshotOfManifest(name: string): string | undefined {
  const snapshot = name.endsWith('.json') ? name.slice(0, -'.json'.length) : '';
  return timeInName(snapshot) === undefined ? undefined : snapshot;
}

export function formatManifest(manifest: BackupManifest): Uint8Array {
  return new TextEncoder().encode(`${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** Reads a manifest; `undefined` for what is none. Nothing in it is believed that is not of the right kind. */
export function parseManifest(bytes: Uint8Array): BackupManifest | undefined {
  let value: Partial<Record<keyof BackupManifest, unknown>>;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes)) as typeof value;
  } catch {
    return undefined;
  }
  const whole = (name: keyof BackupManifest): boolean =>
    Number.isSafeInteger(value[name]) && (value[name] as number) >= 0;
  const text = (name: keyof BackupManifest): boolean => typeof value[name] === 'string' && value[name] !== '';
  const good =
    typeof value === 'object' &&
    value !== null &&
    value.format === 1 &&
    typeof value.snapshot === 'string' &&
    timeInName(value.snapshot) !== undefined &&
    typeof value.takenAt === 'string' &&
    !Number.isNaN(Date.parse(value.takenAt)) &&
    typeof value.sha256 === 'string' &&
    /^[0-9a-f]{64}$/.test(value.sha256) &&
    (['bytes', 'index', 'term'] as const).every(whole) &&
    (['version', 'leader'] as const).every(text) &&
    (value.clusterId === undefined || text('clusterId')) &&
    (value.members === undefined ||
      (Array.isArray(value.members) && value.members.every(member => typeof member === 'string'))) &&
    (value.fence === undefined || whole('fence'));
  if (!good) return undefined;
  const { mark: stored, ...manifest } = value as BackupManifest;
  const mark = parseMark(stored);
  return { ...manifest, ...(mark && { mark }) };
}
