import { announcedMs } from '../keep-alive.ts';
import { InvalidAnswer } from './answer-errors.ts';

/** As many bytes as Node's own parser takes. */
export const longestHead: number = 16 * 1024;

/** Parts of regular expressions, from the grammar of RFC 9110 and 9112. A field may be folded over several lines. */
export const token = "[!#$%&'*+.^`|~\\w-]+";
const visible = String.raw`[\t\x20-\x7e\x80-\xff]*`;
export const fieldLine: string = String.raw`${token}:${visible}\r\n(?:[\t ]${visible}\r\n)*`;

const valid = new RegExp(String.raw`^HTTP/1\.([01]) ([1-9]\d\d)(?: ${visible})?\r\n(?:${fieldLine})*$`);
/** The headers that say where the answer ends, and what becomes of its connection. */
const ending = /\n(connection|content-length|keep-alive|transfer-encoding):[\t ]*([^\r]*)/gi;
/** Most answers of the servers have only one of those, a length at the end. Such a head is read in one pass. */
const usual =
  /^.{15}\r\n(?:(?!connection|content-length|keep-alive|transfer-encoding)[\w-]+:[\t\x20-\x7e]*\r\n)*content-length: (\d{1,15})\r\n$/i;

/**
 * The status line and the headers of an answer. It refuses those that leave the end of the body in doubt: two different
 * lengths, or a length beside chunks.
 */
export class AnswerHead {
  readonly status: number = 200;
  /** Bytes of the body; `undefined` when it comes in chunks, and infinite when it ends with the connection. */
  readonly length: number | undefined;
  /** How long the server keeps the connection when nothing uses it; 0 when it closes it after this answer. */
  readonly keptMs: number = Number.POSITIVE_INFINITY;
  readonly #text: string;

  /** @param text - all lines with their ends. */
  constructor(text: string, method: string) {
    this.#text = text;
    const known = method !== 'HEAD' && text.startsWith('HTTP/1.1 200 OK') && usual.exec(text);
    if (known) {
      this.length = Number(known[1]);
      return;
    }
    const start = valid.exec(text);
    if (start === null) throw new InvalidAnswer('has a status line or a header that is not valid');
    this.status = Number(start[2]);
    const isOld = start[1] === '0';
    this.#text = text.replaceAll(/\r\n[\t ]+/g, ' ');
    const found = endingHeaders(this.#text);
    const length = bodyLength(found, isOld);
    const hasNone = this.status < 200 || this.status === 204 || this.status === 304 || method === 'HEAD';
    this.length = hasNone ? 0 : length;
    const closes =
      isOld || this.length === Number.POSITIVE_INFINITY || found.get('connection')?.match(/\bclose\b/i);
    this.keptMs = closes ? 0 : announcedMs(found.get('keep-alive'));
  }

  /** A header by its lower-case name; of one that comes twice, the first. */
  header(name: string): string | undefined {
    const line = this.#text.split('\r\n').find(text => text.toLowerCase().startsWith(`${name}:`));
    return line?.slice(name.length + 1).trim();
  }
}

/** The values of a header that comes twice are joined to a list. */
function endingHeaders(text: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const [, name = '', value = ''] of text.matchAll(ending)) {
    const before = found.get(name.toLowerCase());
    found.set(name.toLowerCase(), before === undefined ? value : `${before},${value}`);
  }
  return found;
}

function bodyLength(found: ReadonlyMap<string, string>, isOld: boolean): number | undefined {
  const [length, coding] = [found.get('content-length'), found.get('transfer-encoding')];
  if (coding !== undefined) {
    if (length !== undefined) throw new InvalidAnswer('has both a "content-length" and chunks');
    if (!isOld && /^[\t ,]*chunked[\t ]*$/i.test(coding)) return undefined;
    throw new InvalidAnswer('has a "transfer-encoding" other than "chunked"');
  }
  if (length === undefined) return Number.POSITIVE_INFINITY;
  const bytes = Number(/^(\d+)(?:[\t ]*,[\t ]*\1)*[\t ]*$/.exec(length)?.[1]);
  if (Number.isSafeInteger(bytes)) return bytes;
  throw new InvalidAnswer('has a "content-length" that is not one number');
}
