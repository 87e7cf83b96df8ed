import { type AuditLogEntry, isEntry } from './entry.ts';

/** What a wrapper holds: a line that the server wrote, or a part of one. */
export interface LinePart {
  readonly stream: string;
  readonly text: string;
  readonly isLast: boolean;
}

/** `undefined` for anything but a JSON object. The parser's error would quote the line. */
export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  if (text[0] !== '{') return undefined;
  try {
    const value = JSON.parse(text);
    // Servers leave out the empty path of a request for `/v1/`.
    if (value.request?.operation) value.request.path ??= '';
    return value;
  } catch {
    return undefined;
  }
}

/** The line in a record of Docker, which cuts long lines into parts, of journald, or of a log shipper. */
export function partOfRecord(record: Readonly<Record<string, unknown>>): LinePart | undefined {
  const { log, stream, MESSAGE, message } = record;
  const text = log ?? MESSAGE ?? message;
  if (typeof text !== 'string') return undefined;
  // Shippers keep Docker's fields, but take the newline away. A part has 16 KiB, so at least this many characters.
  const isPart = text === log && text.length >= 4096 && !text.endsWith('\n') && !findEntry(text).entry;
  return { stream: stream === 'stderr' ? stream : 'stdout', text, isLast: !isPart };
}

/** The same for the files that containerd and CRI-O write for Kubernetes. */
export function partOfCriLine(line: string): LinePart | undefined {
  const [head, stream = '', tag] = /^\d{4}-\S+ (stdout|stderr) ([PF]) /.exec(line) ?? [];
  if (head === undefined) return undefined;
  return { stream, text: line.slice(head.length).replace(/\r$/, ''), isLast: tag === 'F' };
}

/** OpenBao begins with `time`. Vault sorts the fields. */
const entryStart = /\{\s*"(?:time|type|auth|error|forwarded|forwarded_from|request)"\s*:/g;
/** Keeps the work for a line in proportion to its length. */
const mostTries = 16;

/** Finds an entry behind any prefix. That may be the remains of an entry whose writer crashed. */
export function findEntry(text: string): { readonly entry?: AuditLogEntry; readonly isDamaged: boolean } {
  const end = text.lastIndexOf('}') + 1;
  let tries = 0;
  for (const { index } of text.matchAll(entryStart)) {
    const entry = parseObject(text.slice(index, end));
    if (isEntry(entry)) return { entry, isDamaged: tries > 0 && hasRemains(text.slice(0, index)) };
    if (++tries === mostTries) break;
  }
  return { isDamaged: hasRemains(text) };
}

function hasRemains(text: string): boolean {
  return /"(?:auth|request)\\?":\{|"type\\?":\\?"re(?:quest|sponse)|hmac-sha256:/.test(text);
}
