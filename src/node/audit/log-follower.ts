import { stat } from 'node:fs/promises';
import type { AuditLogEntry } from '../../audit/entry.ts';
import { LogParser, noEntryError, type SkippedLine } from '../../audit/log-parser.ts';
import type { Clock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { sleep } from '../../core/wait.ts';
import { LogFile } from './log-file.ts';
import { type Position, startOf, writePosition } from './position-file.ts';
import { fileAfter, type KnownFile, RotatedFiles } from './rotated-files.ts';

/**
 * An event of `followAuditLog`: a skipped line, or one of these.
 *
 * - `rotated`: reading continues in `file`.
 * - `truncated`: `file` was emptied or shortened, which can lose lines.
 * - `gap`: the file that was read last no longer exists, so lines before `file` may be missing.
 */
export type FileEvent = (SkippedLine | { readonly type: 'rotated' | 'truncated' | 'gap' }) & {
  readonly file: string;
};

interface Settings {
  readonly path: string;
  readonly rotatedFolder: string;
  readonly positionFile: string | undefined;
  readonly maxLineBytes: number;
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  report(event: FileEvent): void;
}

type Entries = AsyncGenerator<AuditLogEntry, void, undefined>;

const saveEveryMs = 1000;

/**
 * Advances a read position through the files of a log. The position moves past an entry only when the
 * consumer requests the next one.
 */
export class LogFollower {
  readonly #settings: Settings;
  readonly #files: RotatedFiles;
  #position = startOf({ firstEntry: '', firstEntryMs: 0 });
  #saved: { readonly position: Position; readonly atMs: number } | undefined;
  /** The line of the live file that was reported before that file had an entry. */
  #reportedLine: number | undefined;

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#files = new RotatedFiles(settings.path, settings.rotatedFolder, settings.maxLineBytes);
  }

  /** Yields entries until the signal is aborted, and then throws `ABORTED`. */
  async *entriesFrom(saved: Position | undefined): Entries {
    this.#position = saved ?? (await this.#firstPosition());
    await this.#save();
    if (saved && (await this.#files.list()).length === 0) await this.#checkLiveFile();
    try {
      for (;;) {
        const files = await this.#files.list();
        const current = files.find(file => file.firstEntry === this.#position.firstEntry);
        if (current !== undefined) yield* this.#readFile(current);
        else if (!this.#moveToNextFile(files)) await this.#pause();
      }
    } finally {
      await this.#save();
    }
  }

  async #firstPosition(): Promise<Position> {
    await this.#checkLiveFile();
    const newest = (await this.#files.list()).at(-1);
    return startOf(newest?.isLive ? newest : { firstEntry: '', firstEntryMs: newest?.firstEntryMs ?? 0 });
  }

  /**
   * Throws unless the path can be an audit log, because a wrong path must not look like a log without
   * activity.
   */
  async #checkLiveFile(): Promise<void> {
    const { path, maxLineBytes } = this.#settings;
    if (!(await stat(path)).isFile())
      throw new InvalidInputError(path, 'is not a regular file; read a pipe with readAuditLog');
    await using file = await LogFile.open(path);
    const { identity, lines = 0 } = (await file?.identify(maxLineBytes)) ?? {};
    file?.checkFormat();
    if (identity === undefined && lines > 0) throw noEntryError(path, lines);
  }

  /** Reads until the server has started another file, or this one is truncated. */
  async *#readFile(known: KnownFile): Entries {
    const { maxLineBytes, report } = this.#settings;
    await using file = await LogFile.open(known.path);
    if (!file || (await file.identify(maxLineBytes)).identity?.firstEntry !== known.firstEntry)
      return await this.#pause();
    // A power failure can lose the end of a log but keep the saved position. Entries written since then are
    // before that position, so the file is read again from the start.
    if (known.isLive && (await file.isOffsetStale(this.#position.offset))) {
      report({ type: 'truncated', file: known.path });
      this.#position = startOf(known);
    }
    const parser = new LogParser(maxLineBytes, skipped => {
      if (known.isLive && skipped.line === this.#reportedLine) this.#reportedLine = undefined;
      else report({ ...skipped, file: known.path });
    });
    parser.line = this.#position.line;
    for (let { offset } = this.#position; ; await this.#pause()) {
      // A server keeps writing to a renamed file until it receives SIGHUP. To miss nothing, this checks for a
      // newer file first, and reads the rest of this one afterwards.
      const files = (await this.#files.isLive(known)) ? [] : await this.#files.list();
      for await (const bytes of file.bytesFrom(offset)) {
        for (const entry of this.#entriesOf(bytes, offset, parser)) yield entry;
        offset += bytes.length;
        await this.#saveIfDue();
      }
      if (file.wasTruncated) return report({ type: 'truncated', file: known.path });
      if (fileAfter(files, known) !== undefined) yield* parser.end();
      if (this.#moveToNextFile(files)) return;
      // An editor or a copy tool has replaced the file with a new one that contains the same log, so it must
      // be reopened.
      if (files.some(one => one.isLive && one.firstEntry === known.firstEntry)) return;
    }
  }

  /** Feeds the parser one line at a time, so that the offset after each entry is known. */
  *#entriesOf(bytes: Uint8Array, offset: number, parser: LogParser): Generator<AuditLogEntry> {
    const { signal } = this.#settings;
    for (let start = 0, end = 0; start < bytes.length; start = end) {
      if (signal.aborted) throw abortedError(signal, 'followAuditLog');
      end = bytes.indexOf(0x0a, start) + 1 || bytes.length;
      yield* parser.push(bytes.subarray(start, end));
      if (parser.isBetweenEntries)
        this.#position = { ...this.#position, offset: offset + end, line: parser.line };
    }
  }

  /** Moves the position to the next file, and returns whether there was one. */
  #moveToNextFile(files: readonly KnownFile[]): boolean {
    const next = fileAfter(files, this.#position);
    if (next === undefined) return false;
    const { firstEntry } = this.#position;
    const type = files.some(file => file.firstEntry === firstEntry) ? 'rotated' : 'gap';
    if (firstEntry !== '') this.#settings.report({ type, file: next.path });
    this.#position = startOf(next);
    return true;
  }

  async #pause(): Promise<void> {
    const { clock, intervalMs, signal, path, report } = this.#settings;
    // A log whose format has changed must not look like one without activity.
    const { skipped } = this.#files;
    if (skipped !== undefined && skipped.line !== this.#reportedLine) report({ ...skipped, file: path });
    this.#reportedLine = skipped?.line;
    await this.#saveIfDue(intervalMs);
    await sleep(clock, intervalMs, { signal });
  }

  async #saveIfDue(withinMs = 0): Promise<void> {
    const ageMs = this.#settings.clock.monotonicMs() - (this.#saved?.atMs ?? 0);
    if (ageMs + withinMs >= saveEveryMs) await this.#save();
  }

  async #save(): Promise<void> {
    const { positionFile, clock } = this.#settings;
    if (positionFile === undefined || this.#saved?.position === this.#position) return;
    await writePosition(positionFile, this.#position);
    this.#saved = { position: this.#position, atMs: clock.monotonicMs() };
  }
}
