import { checkInteger } from '../core/check-number.ts';
import { InvalidInputError } from '../core/errors.ts';
import { type AuditLogEntry, isEntry } from './entry.ts';
import { type FoundEntries, findEntries, keyOf } from './find-entries.ts';
import { bracketBalance, isPartOfObject, opensDocument } from './json-fragments.ts';
import { LineSplitter } from './line-splitter.ts';
import { type LinePart, parseObject, partOfCriLine, partOfDockerRecord } from './unwrap-line.ts';

/** A line that was skipped. Its text is not reported, because it may contain secrets. */
export interface SkippedLine {
  readonly type: 'skipped';
  /** The line number, starting at 1. */
  readonly line: number;
  /**
   * Why the line was skipped. Every reason except `not-an-entry` means that an entry may be missing. `cut`
   * means that the last line or a multi-line export is truncated. `damaged` means a partial entry, as when
   * syslog shortens it, NUL bytes after a power failure, or an entry that is not UTF-8. `too-long` means that the
   * line exceeds `maxLineBytes`, or that `journalctl -o json` omitted it because it ran without `--all`.
   */
  readonly reason: 'not-an-entry' | 'damaged' | 'too-long' | 'cut';
}

export function lineLimit(maxLineBytes: number = 32 << 20): number {
  return checkInteger('maxLineBytes', maxLineBytes, { min: 1, max: 256 << 20 });
}

export function noEntryError(where: string, lines: number): InvalidInputError {
  const found = lines === 0 ? 'is empty' : `has no audit entry in ${lines} ${lines === 1 ? 'line' : 'lines'}`;
  const wanted = 'pass the log of an audit device: one JSON entry on each line, plain or as gzip';
  const convert = '. Convert indented entries with: jq -c . FILE, and CSV with: mlr --icsv --ojsonl cat FILE';
  return new InvalidInputError(where, `${found}; ${wanted}${lines === 0 ? '' : convert}`);
}

/** Parses the UTF-8 bytes of a log into entries, one chunk at a time. */
export class LogParser {
  /** The number of the last line that was read. */
  line = 0;
  /** True if an entry was skipped because it is not UTF-8. */
  hasOtherEncoding: boolean = false;
  readonly #lines: LineSplitter;
  readonly #maxLineBytes: number;
  readonly #onSkip: (skipped: SkippedLine) => void;
  /** The parts of a split line that have been read so far, for each output stream of a container. */
  readonly #partialLines = new Map<string, { readonly text: string; readonly bytes: number }>();
  /** The number of open brackets in a multi-line export. */
  #depth = 0;
  #lastKeyInExport = '';
  #hasEnded = false;

  constructor(maxLineBytes: number, onSkip: (skipped: SkippedLine) => void) {
    this.#lines = new LineSplitter(maxLineBytes);
    this.#maxLineBytes = maxLineBytes;
    this.#onSkip = onSkip;
  }

  /** Whether no line is partly read, so that a new parser could resume from this position. */
  get isBetweenEntries(): boolean {
    return !this.#lines.isInsideLine && this.#partialLines.size === 0;
  }

  *push(bytes: Uint8Array): Generator<AuditLogEntry> {
    for (const text of this.#lines.push(bytes)) for (const entry of this.#read(text)) yield entry;
  }

  /** Reads a last line that has no newline. */
  *end(): Generator<AuditLogEntry> {
    this.#hasEnded = true;
    if (this.#lines.isInsideLine) yield* this.#read(this.#lines.takeRest());
    if (this.#partialLines.size > 0 || this.#depth > 0) this.#skip('cut');
  }

  #read(line: string | undefined): readonly AuditLogEntry[] {
    this.line += 1;
    if (line === undefined) return this.#skip('too-long');
    // After `copytruncate`, a writer that is not in append mode continues at its old offset. The NUL bytes
    // before that offset are not lost data.
    // As a result, a power failure that overwrites the very start of a log with NUL bytes goes unnoticed.
    const text = this.line === 1 ? line.replace(/^\0+(?=[^\0])/, '') : line;
    if (this.#isOtherEncoding(text)) {
      this.hasOtherEncoding = true;
      return this.#skip('damaged');
    }
    const record = parseObject(text);
    if (isEntry(record)) return [record];
    if (record === undefined) {
      const part = partOfCriLine(text);
      if (part !== undefined) return this.#join(part);
      // An entry that is truncated right after a brace must not be mistaken for the start of an export.
      const isInExport = this.#depth > 0 || (opensDocument(text) && !findEntries(text).isDamaged);
      return isInExport ? this.#findInExport(text) : this.#find(text);
    }
    // Without --all, journalctl omits a message of more than 4,096 bytes.
    if (record['MESSAGE'] === null) return this.#skip('too-long');
    // journalctl writes a message that contains a control character as an array of bytes.
    if (Array.isArray(record['MESSAGE']) && record['MESSAGE'].every(Number.isInteger))
      return this.#find(new TextDecoder().decode(Uint8Array.from(record['MESSAGE'])));
    const found = findEntries(text, record);
    const part = partOfDockerRecord(record);
    const isPart =
      part && (this.#partialLines.has(part.stream) || (!part.isLast && found.entries.length === 0));
    if (isPart) return this.#join(part);
    return part?.text.trim() === '' && found.entries.length === 0 ? [] : this.#take(found);
  }

  /** Returns whether a line has JSON in UTF-16, or an entry with invalid bytes. A prefix may have any bytes. */
  #isOtherEncoding(text: string): boolean {
    if (text.includes('\0"\0:\0')) return true;
    return !this.#lines.isUtf8 && JSON.stringify(findEntries(text).entries).includes('\ufffd');
  }

  #join(part: LinePart): readonly AuditLogEntry[] {
    const before = this.#partialLines.get(part.stream);
    if (before === undefined && part.isLast) return this.#find(part.text);
    const bytes = (before?.bytes ?? 0) + new TextEncoder().encode(part.text).length;
    const fits = bytes <= this.#maxLineBytes;
    const text = fits ? (before?.text ?? '') + part.text : '';
    if (!part.isLast) {
      this.#partialLines.set(part.stream, { text, bytes });
      return [];
    }
    this.#partialLines.delete(part.stream);
    return fits ? this.#find(text) : this.#skip('too-long');
  }

  #find(text: string): readonly AuditLogEntry[] {
    if (text.trim() === '') return [];
    const found = findEntries(text);
    return this.#take(
      found.entries.length === 0 && isPartOfObject(text) ? { ...found, isDamaged: true } : found,
    );
  }

  #findInExport(text: string): readonly AuditLogEntry[] {
    if (text.trim() === '') return [];
    this.#depth = Math.max(0, this.#depth + bracketBalance(text));
    // The line that closes an export is complete, even without a newline.
    const isTruncated = this.#hasEnded && this.#depth > 0;
    const entries = this.#take(findEntries(text), isTruncated);
    // A record may have the same entry in several fields, each on a line of its own.
    const before = this.#lastKeyInExport;
    const keys = entries.map(keyOf);
    this.#lastKeyInExport = this.#depth === 0 ? '' : (keys.at(-1) ?? before);
    return entries.filter((_, n) => keys[n] !== before);
  }

  #take(
    { entries, isDamaged }: FoundEntries,
    isTruncated: boolean = this.#hasEnded,
  ): readonly AuditLogEntry[] {
    if (entries.length === 0 && isTruncated) this.#skip('cut');
    else if (isDamaged) this.#skip('damaged');
    else if (entries.length === 0) this.#skip('not-an-entry');
    return entries;
  }

  #skip(reason: SkippedLine['reason']): [] {
    // A truncation is reported once, and not a second time for the export that it leaves unclosed.
    if (reason === 'cut') this.#depth = 0;
    this.#onSkip({ type: 'skipped', line: this.line, reason });
    return [];
  }
}
