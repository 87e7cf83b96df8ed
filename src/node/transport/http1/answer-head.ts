import { announcedMs } from '../keep-alive.ts';
import { InvalidAnswer } from './answer-errors.ts';

const valid =
  /^HTTP\/1\.([01]) ([1-9]\d\d) [\t\x20-\x7e\x80-\xff]*\r\n(?:[!#$%&'*+.^`|~\w-]+:[\t\x20-\x7e\x80-\xff]*\r\n)*$/;
/** The headers that say where the answer ends, and what becomes of its connection. */
const ending = /\n(connection|content-length|keep-alive|transfer-encoding):[\t ]*([^\r]*)/gi;
/** Most answers of the servers have only one of those, a length at the end. Such a head is read in one pass. */
const usual =
  /^.{15}\r\n(?:(?!connection|content-length|keep-alive|transfer-encoding)[\w-]+:[\t\x20-\x7e]*\r\n)*content-length: (\d{1,15})\r\n$/i;

/**
 * The status line and the headers of an answer. What a general client puts up with is refused: folded lines, two lengths, a
 * length beside chunks. Only HTTP/1.0, which has nothing else, may end a body with the connection.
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
    const found = new Map<string, string>();
    ending.lastIndex = 0;
    for (let line = ending.exec(text); line !== null; line = ending.exec(text)) {
      const name = (line[1] as string).toLowerCase();
      const value = line[2] as string;
      const before = found.get(name);
      if (before !== undefined && name !== 'connection' && name !== 'keep-alive')
        throw new InvalidAnswer(`has two headers "${name}"`);
      found.set(name, before === undefined ? value : `${before},${value}`);
    }
    const length = bodyLength(found, isOld);
    const hasNone = this.status < 200 || this.status === 204 || this.status === 304 || method === 'HEAD';
    if (length === Number.POSITIVE_INFINITY && !hasNone && !isOld) {
      throw new InvalidAnswer('has neither a "content-length" nor chunks');
    }
    this.length = hasNone ? 0 : length;
    const closes = isOld || found.get('connection')?.match(/\bclose\b/i);
    this.keptMs = closes ? 0 : announcedMs(found.get('keep-alive'));
  }

  /** A header by its lower-case name; of one that comes twice, the first. */
  header(name: string): string | undefined {
    const line = this.#text.split('\r\n').find(text => text.toLowerCase().startsWith(`${name}:`));
    return line?.slice(name.length + 1).trim();
  }
}

function bodyLength(found: ReadonlyMap<string, string>, isOld: boolean): number | undefined {
  const [length, coding] = [found.get('content-length'), found.get('transfer-encoding')];
  if (coding !== undefined) {
    if (length !== undefined) throw new InvalidAnswer('has both a "content-length" and chunks');
    if (!isOld && /^chunked *$/i.test(coding)) return undefined;
    throw new InvalidAnswer('has a "transfer-encoding" other than "chunked"');
  }
  if (length === undefined) return Number.POSITIVE_INFINITY;
  if (/^\d{1,15} *$/.test(length)) return Number(length);
  throw new InvalidAnswer('has a "content-length" that is no number');
}
