import { decodeText } from '../../core/decode-text.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { parseMark } from '../../seal/key-generation/key-mark.ts';
import type { SnapshotFacts } from '../snapshots/snapshot-sink.ts';

/**
 * The metadata that is stored next to a verified snapshot. A snapshot without a manifest does not count as a
 * backup.
 */
export interface BackupManifest extends SnapshotFacts {
  readonly format: 1;
  /** The name of the snapshot in its store. */
  readonly snapshot: string;
  /** When the snapshot was requested, as an ISO 8601 time in UTC. */
  readonly takenAt: string;
  /**
   * The fencing token of the backup lease, if one was used. It increases with each holder, so it orders two
   * backups that have the same time.
   */
  readonly fence?: number;
}

const snapshotName = /^([a-z0-9][a-z0-9-]*)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\.\d{3})?Z\.snap$/;

/**
 * Returns an unused name such as `vault-20260314T015900Z.snap`. If that name is taken, milliseconds are
 * added: `vault-20260314T015900.412Z.snap`.
 *
 * @param names - The names that are in the store or are being written to it.
 */
export function backupName(prefix: string, takenAtMs: number, names: ReadonlySet<string>): string {
  const isTaken = (name: string): boolean => names.has(name) || names.has(manifestName(name));
  const nameOf = (time: string): string => `${prefix}-${time.replaceAll(/[:-]/g, '')}.snap`;
  let name = nameOf(new Date(takenAtMs).toISOString().replace(/\.\d+Z$/, 'Z'));
  for (let ms = takenAtMs; isTaken(name); ms++) name = nameOf(new Date(ms).toISOString());
  return name;
}

/**
 * Returns the time in a snapshot's name, in milliseconds since 1970, or `undefined` for a name of another
 * form.
 */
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
    throw new InvalidInputError('prefix', 'must consist of at most 64 lowercase letters, digits and dashes');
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

/** The tolerance for clock skew between two machines. */
const maxClockSkewMs = 3_600_000;

/** Returns whether a wrong clock dated the backup in the future, in which case its real age is unknown. */
export function isDatedInFuture({ takenAt }: BackupManifest, nowMs: number): boolean {
  return Date.parse(takenAt) > nowMs + maxClockSkewMs;
}

export function manifestName(snapshot: string): string {
  return `${snapshot}.json`;
}

/** Returns the name of the snapshot that a manifest of this name belongs to. */
export function snapshotOfManifest(name: string): string | undefined {
  const snapshot = name.endsWith('.json') ? name.slice(0, -'.json'.length) : '';
  return timeInName(snapshot) === undefined ? undefined : snapshot;
}

export function formatManifest(manifest: BackupManifest): Uint8Array {
  return new TextEncoder().encode(`${JSON.stringify(manifest, undefined, 2)}\n`);
}

/**
 * Parses a backup manifest and validates the type of each field. Returns `undefined` if it is not a valid
 * manifest.
 *
 * @example
 * ```ts
 * declare const bytes: Uint8Array;
 *
 * console.log(parseManifest(bytes)?.snapshot ?? 'not a manifest');
 * ```
 */
export function parseManifest(bytes: Uint8Array): BackupManifest | undefined {
  let value: Partial<Record<keyof BackupManifest, unknown>>;
  try {
    value = JSON.parse(decodeText(bytes, 'manifest')) as typeof value;
  } catch {
    return undefined;
  }
  const isCount = (name: keyof BackupManifest): boolean =>
    Number.isSafeInteger(value[name]) && (value[name] as number) >= 0;
  const isText = (name: keyof BackupManifest): boolean =>
    typeof value[name] === 'string' && value[name] !== '';
  const isValid =
    typeof value === 'object' &&
    value !== null &&
    value.format === 1 &&
    typeof value.snapshot === 'string' &&
    timeInName(value.snapshot) !== undefined &&
    typeof value.takenAt === 'string' &&
    !Number.isNaN(Date.parse(value.takenAt)) &&
    typeof value.sha256 === 'string' &&
    /^[0-9a-f]{64}$/.test(value.sha256) &&
    (['bytes', 'index', 'term'] as const).every(isCount) &&
    (['version', 'leader'] as const).every(isText) &&
    (value.clusterId === undefined || isText('clusterId')) &&
    (value.members === undefined ||
      (Array.isArray(value.members) && value.members.every(member => typeof member === 'string'))) &&
    (value.fence === undefined || isCount('fence'));
  if (!isValid) return undefined;
  const { mark: stored, ...manifest } = value as BackupManifest;
  const mark = parseMark(stored);
  return { ...manifest, ...(mark && { mark }) };
}
