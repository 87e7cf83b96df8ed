import { checkInteger } from '../core/check-number.ts';
import { InvalidInputError } from '../core/errors.ts';
import { type AuditLogEntry, isEntry } from './entry.ts';
import { LineSplitter } from './line-splitter.ts';
import { findEntry, type LinePart, parseObject, partOfCriLine, partOfRecord } from './unwrap-line.ts';

/** A line that was not read. Its text may hold secrets, and is not reported. */
export interface SkippedLine {
  readonly type: 'skipped';
  /** Counted from 1. */
  readonly line: number;
  /** All but `not-an-entry` mean that an entry may be missing. `cut` is a last line without its end. */
  readonly reason: 'not-an-entry' | 'damaged' | 'too-long' | 'cut';
}

export function lineLimit(maxLineBytes: number = 32 << 20): number {
  return checkInteger('maxLineBytes', maxLineBytes, { min: 1, max: 256 << 20 });
}

export function noEntryError(where: string, lines: number): InvalidInputError {
  const found = lines === 0 ? 'is empty' : `has no audit entry in ${lines} ${lines === 1 ? 'line' : 'lines'}`;
  const wanted = 'pass the log of an audit device: one JSON entry on each line, plain or as gzip';
  return new InvalidInputError(where, `${found}; ${wanted}`);
}

/** Turns the UTF-8 of a log into entries, piece by piece. */
export class LogParser {
  /** The number of the last line that was read. */
  line = 0;
  readonly #lines: LineSplitter;
  readonly #maxLineBytes: number;
  readonly #onSkip: (skipped: SkippedLine) => void;
  /** For each stream of a container, the parts of a line so far. */
  readonly #begun = new Map<string, { readonly text: string; readonly bytes: number }>();
  #hasEnded = false;

  constructor(maxLineBytes: number, onSkip: (skipped: SkippedLine) => void) {
    this.#lines = new LineSplitter(maxLineBytes);
    this.#maxLineBytes = maxLineBytes;
    this.#onSkip = onSkip;
  }

  /** Whether a new parser could go on from here. */
  get isBetweenEntries(): boolean {
    return !this.#lines.isInsideLine && this.#begun.size === 0;
  }

  *push(bytes: Uint8Array): Generator<AuditLogEntry> {
    for (const text of this.#lines.push(bytes)) {
      const entry = this.#read(text);
      if (entry !== undefined) yield entry;
    }
  }

  /** Reads a last line that has no newline. */
  *end(): Generator<AuditLogEntry> {
    this.#hasEnded = true;
    const entry = this.#lines.isInsideLine ? this.#read(this.#lines.takeRest()) : undefined;
    if (entry !== undefined) yield entry;
    if (this.#begun.size > 0) this.#skip('cut');
  }

  #read(text: string | undefined): AuditLogEntry | undefined {
    this.line += 1;
    if (text === undefined) return this.#skip('too-long');
    const record = parseObject(text);
    if (isEntry(record)) return record;
    // A shipper may have parsed the line, and put it into a field of its own record.
    const inner = record && Object.values(record).find(isEntry);
    if (inner !== undefined) return inner;
    // Without --all, journalctl leaves out a line above 4096 bytes.
    if (record?.['MESSAGE'] === null) return this.#skip('too-long');
    const part = record === undefined ? partOfCriLine(text) : partOfRecord(record);
    return part === undefined ? this.#find(text) : this.#join(part);
  }

  #join(part: LinePart): AuditLogEntry | undefined {
    const before = this.#begun.get(part.stream);
    if (before === undefined && part.isLast) return this.#find(part.text);
    const bytes = (before?.bytes ?? 0) + new TextEncoder().encode(part.text).length;
    const fits = bytes <= this.#maxLineBytes;
    const text = fits ? (before?.text ?? '') + part.text : '';
    if (!part.isLast) {
      this.#begun.set(part.stream, { text, bytes });
      return undefined;
    }
    this.#begun.delete(part.stream);
    return fits ? this.#find(text) : this.#skip('too-long');
  }

  #find(text: string): AuditLogEntry | undefined {
    if (text.trim() === '') return undefined;
    const { entry, isDamaged } = findEntry(text);
    if (entry === undefined && this.#hasEnded) this.#skip('cut');
    else if (isDamaged) this.#skip('damaged');
    else if (entry === undefined) this.#skip('not-an-entry');
    return entry;
  }

  #skip(reason: SkippedLine['reason']): undefined {
    this.#onSkip({ type: 'skipped', line: this.line, reason });
  }
}
