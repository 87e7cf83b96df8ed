import { type AuditLogEntry, isEntry } from './entry.ts';
import { parseObject, tryParseJson } from './unwrap-line.ts';

export interface FoundEntries {
  readonly entries: readonly AuditLogEntry[];
  /** Whether the line also contains a fragment of an entry. */
  readonly isDamaged: boolean;
}

/** Matches the start of an entry. OpenBao writes `time` first, whereas Vault sorts the fields. */
const entryStart = /\{\s*"(?:time|type|auth|error|forwarded|forwarded_from|request)"\s*:/g;
/** These two limits keep the work for a line proportional to its length. */
const maxCandidates = 16;
const maxDepth = 16;

const entrySyntax = /"(?:auth|request)": ?\{|"type": ?"re(?:quest|sponse)"/;
/** Like `entrySyntax`, but it also matches an entry that is escaped inside a JSON string. */
const quotedEntrySyntax = /"(?:auth|request)\\*": ?\{|"type\\*": ?\\*"re(?:quest|sponse)\b/;
/** Matches an entry at the end of a text that was truncated too early for the patterns above to match. */
const truncatedEntryStart = /\{"(?:\w*"?\s*|(?:time|auth|error|forwarded\w*)":[^{}]*)$/;

/** Returns a key that identifies an entry. */
export function keyOf({ time, type, request }: AuditLogEntry): string {
  return `${time} ${type} ${request.id}`;
}

/**
 * Finds the audit entries in a line. An entry is either the rest of the line after any prefix, or a value at
 * any depth of a JSON record. Such a value is an object, or a string that is searched in the same way.
 *
 * @param record - The parsed line, if it is a JSON object.
 */
export function findEntries(text: string, record?: object): FoundEntries {
  const search = new Search();
  search.inValue(record ?? text, 0);
  const entries = [...search.entries.values()];
  // A hash without an entry indicates a damaged one. Next to a complete entry, it is just a field that a log
  // shipper has extracted.
  const hasFragment = entries.length === 0 && (quotedEntrySyntax.test(text) || text.includes('hmac-sha256:'));
  return { entries, isDamaged: search.isDamaged || hasFragment };
}

/**
 * Returns whether this is a line of the server's operational log, or an entry that lacks a field. Both
 * contain text that clients control, so they must not be searched for entries.
 */
function containsClientText(record: object): boolean {
  const { type, request } = record as Partial<AuditLogEntry>;
  return '@level' in record || (request !== undefined && (type === 'request' || type === 'response'));
}

class Search {
  /**
   * A record may contain the same entry twice. Logstash, for example, has it in `message` and
   * `event.original`.
   */
  readonly entries = new Map<string, AuditLogEntry>();
  isDamaged = false;

  inValue(value: unknown, depth: number): void {
    if (depth > maxDepth) return;
    if (isEntry(value)) {
      const key = keyOf(value);
      if (!this.entries.has(key)) this.entries.set(key, value);
    } else if (typeof value === 'string') this.#inText(value, depth + 1);
    else if (typeof value === 'object' && value !== null && !containsClientText(value))
      for (const inner of Object.values(value)) this.inValue(inner, depth + 1);
  }

  #inText(text: string, depth: number): void {
    // After a power failure, a file has NUL bytes in place of unflushed data. A single NUL may just be a
    // message terminator.
    this.isDamaged ||= text.includes('\0\0');
    if (!quotedEntrySyntax.test(text)) {
      this.isDamaged ||= truncatedEntryStart.test(text);
      return;
    }
    const record =
      parseObject(text) ?? this.#parseAfterPrefix(text) ?? tryParseJson(text.trim().replace(/,$/, ''));
    if (record !== undefined) this.inValue(record, depth);
    // Clients control the strings inside a damaged entry, so these must not be searched for entries.
    else if (entrySyntax.test(text)) this.isDamaged = true;
    // The same applies to other text, such as the server's operational log, so only fragments of JSON are
    // searched.
    else if (/^\s*(?:"|\[?\{")/.test(text)) this.#inStrings(text, depth);
  }

  /**
   * Parses an entry that follows a prefix. The text around it may be the remains of another entry whose
   * writer crashed.
   */
  #parseAfterPrefix(text: string): AuditLogEntry | undefined {
    const end = text.lastIndexOf('}') + 1;
    let candidates = 0;
    for (const { index } of text.matchAll(entryStart)) {
      const entry = parseObject(text.slice(index, end));
      if (isEntry(entry)) {
        const around = text.slice(0, index) + text.slice(end);
        this.isDamaged ||=
          quotedEntrySyntax.test(around) ||
          around.includes('hmac-sha256:') ||
          truncatedEntryStart.test(around);
        return entry;
      }
      if (++candidates === maxCandidates) break;
    }
    return undefined;
  }

  /**
   * Searches the string values in a fragment of JSON, such as one line of an indented export. Object keys are
   * skipped, because clients control them and audit devices do not hash them.
   */
  #inStrings(text: string, depth: number): void {
    for (let start = text.indexOf('"'); start >= 0;) {
      let end = start + 1;
      while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1;
      const quoted = text.slice(start, end + 1);
      if (text[end + 1] !== ':' && quotedEntrySyntax.test(quoted)) {
        const value = tryParseJson(quoted);
        if (value === undefined) this.isDamaged = true;
        else this.inValue(value, depth);
      }
      start = text.indexOf('"', end + 1);
    }
  }
}
