import { type AuditLogEntry, isEntry } from './entry.ts';
import { parseObject, tryParseJson } from './unwrap-line.ts';

export interface Found {
  readonly entries: readonly AuditLogEntry[];
  /** Whether there is also a part of an entry. */
  readonly isDamaged: boolean;
}

/** OpenBao begins with `time`. Vault sorts the fields. */
const entryStart = /\{\s*"(?:time|type|auth|error|forwarded|forwarded_from|request)"\s*:/g;
/** These two keep the work for a line in proportion to its length. */
const maxTries = 16;
const maxDepth = 16;

const entrySyntax = /"(?:auth|request)": ?\{|"type": ?"re(?:quest|sponse)"/;
/** The same, also inside a JSON string. */
const quotedEntrySyntax = /"(?:auth|request)\\*": ?\{|"type\\*": ?\\*"re(?:quest|sponse)\b/;
/** The first bytes of an entry, too few for the above, at the end of a text. */
const shortBeginning = /\{"(?:\w*"?\s*|(?:time|auth|error|forwarded\w*)":[^{}]*)$/;

/** Tells entries apart. */
export function keyOf({ time, type, request }: AuditLogEntry): string {
  return `${time} ${type} ${request.id}`;
}

/**
 * Finds the entries in a line by one rule: an entry is the line behind any prefix, or a value at any depth of a JSON
 * record, as an object or as a string to which the same rule applies.
 *
 * @param record - The line as an object, if it is one.
 */
export function findEntries(text: string, record?: object): Found {
  const search = new Search();
  search.inValue(record ?? text, 0);
  const entries = [...search.entries.values()];
  // Beside a complete entry, a hash is only a field that a shipper has extracted.
  const hasRemains = entries.length === 0 && (quotedEntrySyntax.test(text) || text.includes('hmac-sha256:'));
  return { entries, isDamaged: search.isDamaged || hasRemains };
}

/** Whether this is a line of the server's own log, or an entry that lacks a field. Both have any client's text. */
function quotesClients(record: object): boolean {
  const { type, request } = record as Partial<AuditLogEntry>;
  return '@level' in record || (request !== undefined && (type === 'request' || type === 'response'));
}

class Search {
  /** A record may have the same entry twice, as Logstash has in `message` and `event.original`. */
  readonly entries = new Map<string, AuditLogEntry>();
  isDamaged = false;

  inValue(value: unknown, depth: number): void {
    if (depth > maxDepth) return;
    if (isEntry(value)) {
      const key = keyOf(value);
      if (!this.entries.has(key)) this.entries.set(key, value);
    } else if (typeof value === 'string') this.#inText(value, depth + 1);
    else if (typeof value === 'object' && value !== null && !quotesClients(value))
      for (const inner of Object.values(value)) this.inValue(inner, depth + 1);
  }

  #inText(text: string, depth: number): void {
    // After a power failure, a file has NUL bytes in place of what was not yet on disk. A single one may end a message.
    this.isDamaged ||= text.includes('\0\0');
    if (!quotedEntrySyntax.test(text)) {
      this.isDamaged ||= shortBeginning.test(text);
      return;
    }
    const record =
      parseObject(text) ?? this.#behindPrefix(text) ?? tryParseJson(text.trim().replace(/,$/, ''));
    if (record !== undefined) this.inValue(record, depth);
    // The strings of a damaged entry are any client's text, so they must not be searched for entries.
    else if (entrySyntax.test(text)) this.isDamaged = true;
    // Neither must those of other text, such as the server's own log.
    else if (/^\s*(?:"|\[?\{")/.test(text)) this.#inStrings(text, depth);
  }

  /** The text around the entry may be the remains of another, whose writer crashed. */
  #behindPrefix(text: string): AuditLogEntry | undefined {
    const end = text.lastIndexOf('}') + 1;
    let tries = 0;
    for (const { index } of text.matchAll(entryStart)) {
      const entry = parseObject(text.slice(index, end));
      if (isEntry(entry)) {
        const around = text.slice(0, index) + text.slice(end);
        this.isDamaged ||=
          quotedEntrySyntax.test(around) || around.includes('hmac-sha256:') || shortBeginning.test(around);
        return entry;
      }
      if (++tries === maxTries) break;
    }
    return undefined;
  }

  /** Reads the values in a piece of JSON, such as a line of an indented export. A device does not hash a client's keys. */
  #inStrings(text: string, depth: number): void {
    for (let start = text.indexOf('"'); start >= 0; ) {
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
