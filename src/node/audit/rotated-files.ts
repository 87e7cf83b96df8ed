import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join, parse } from 'node:path';
import type { SkippedLine } from '../../audit/log-parser.ts';
import { ignoreMissing } from '../files/disk-file.ts';
import { fileVersion } from '../files/file-version.ts';
import { type FileIdentity, LogFile } from './log-file.ts';

interface FoundFile {
  readonly path: string;
  readonly stats: Stats;
  /** Whether this is the file at the log's own path, as opposed to a rotated one. */
  readonly isLive: boolean;
}

export type KnownFile = FoundFile & FileIdentity;

/** A log and the files that were rotated out of it. */
export class RotatedFiles {
  /** The first line of the live file, if the last listing left that file out because no line is an entry. */
  skipped: SkippedLine | undefined;
  readonly #path: string;
  readonly #folder: string;
  readonly #maxLineBytes: number;
  /** Caches the identity of each file, so that it is reopened only after it has changed. */
  #identities = new Map<string, FileIdentity | undefined>();

  constructor(path: string, folder: string, maxLineBytes: number) {
    this.#path = path;
    this.#folder = folder;
    this.#maxLineBytes = maxLineBytes;
  }

  /** Returns whether the log's path still refers to this file. */
  async isLive({ stats }: KnownFile): Promise<boolean> {
    const now = await stat(this.#path).catch(ignoreMissing);
    return now?.ino === stats.ino && now.dev === stats.dev;
  }

  /**
   * Returns the files that contain an entry, the oldest first. Of several copies of a file, it returns the
   * most complete one.
   */
  async list(): Promise<readonly KnownFile[]> {
    for (;;) {
      const found = await this.#find();
      const known = await this.#identify(found);
      // A rotation during the listing could have hidden a file, so the listing is repeated until it is
      // stable.
      if (stateOf(found) === stateOf(await this.#find())) return inOrder(known);
      this.#identities.clear();
    }
  }

  async #find(): Promise<FoundFile[]> {
    const names = (await readdir(this.#folder)).filter(name => isRotatedName(name, this.#path)).sort();
    const found = [this.#path, ...names.map(name => join(this.#folder, name))].map(async path => {
      const stats = await stat(path).catch(ignoreMissing);
      return stats?.isFile() ? [{ path, stats, isLive: path === this.#path }] : [];
    });
    return (await Promise.all(found)).flat();
  }

  async #identify(found: readonly FoundFile[]): Promise<KnownFile[]> {
    const identities = new Map<string, FileIdentity | undefined>();
    const known: KnownFile[] = [];
    this.skipped = undefined;
    for (const file of found) {
      const key = `${file.path} ${fileVersion(file.stats)}`;
      const identity =
        !file.isLive && this.#identities.has(key) ? this.#identities.get(key) : await this.#identityOf(file);
      identities.set(key, identity);
      if (identity !== undefined) known.push({ ...file, ...identity });
    }
    this.#identities = identities;
    return known;
  }

  async #identityOf({ path, stats, isLive }: FoundFile): Promise<FileIdentity | undefined> {
    // An empty file may not be readable yet, because logrotate creates it first and sets its owner and mode
    // later.
    if (stats.size === 0) return undefined;
    await using file = await LogFile.open(path);
    const { identity, skipped } = (await file?.identify(this.#maxLineBytes)) ?? {};
    if (isLive) this.skipped = skipped;
    return identity;
  }
}

/** Returns the file that the server wrote after this one, if it has started one. */
export function fileAfter(files: readonly KnownFile[], identity: FileIdentity): KnownFile | undefined {
  const index = files.findIndex(file => file.firstEntry === identity.firstEntry);
  return index >= 0
    ? files[index + 1]
    : files.find(file => file.isLive || file.firstEntryMs > identity.firstEntryMs);
}

/**
 * Matches `audit.log.1`, `audit.log-20260131.gz`, `audit.1.log` and `audit-20260131.log`, but not
 * `audit-2.log`, which may belong to another device.
 */
function isRotatedName(candidate: string, path: string): boolean {
  const { base, name, ext } = parse(path);
  const plain = candidate.replace(/\.gz$/, '');
  if (plain.startsWith(base))
    return /^[._-](?:\d[\d._:TZ-]*|old|bak|rotated)$/.test(plain.slice(base.length));
  const middle = plain.startsWith(name) && plain.endsWith(ext) ? plain.slice(name.length, -ext.length) : '';
  return /^(?:\.\d+|[._-]\d{4}[\d._:TZ-]{4,})$/.test(middle);
}

function stateOf(found: readonly FoundFile[]): string {
  return found.map(({ path, stats }) => `${path} ${stats.ino} ${stats.size > 0}`).join('\n');
}

function inOrder(files: readonly KnownFile[]): KnownFile[] {
  // A copy or a compressed file may be incomplete as long as its original exists, so the original is
  // preferred.
  const rank = (file: KnownFile): number => (file.isLive ? 2 : file.path.endsWith('.gz') ? 0 : 1);
  const bestLast = files.toSorted((a, b) => rank(a) - rank(b) || a.stats.size - b.stats.size);
  return [...new Map(bestLast.map(file => [file.firstEntry, file])).values()].sort(
    (a, b) =>
      Number(a.isLive) - Number(b.isLive) ||
      a.firstEntryMs - b.firstEntryMs ||
      a.stats.mtimeMs - b.stats.mtimeMs,
  );
}
