import { keepAliveTimeoutMs } from '../keep-alive.ts';
import { InvalidResponse } from './response-errors.ts';

/**
 * Parts of regular expressions, from the grammar of RFC 9110 and 9112. A field may be folded over several
 * lines.
 */
export const token = "[!#$%&'*+.^`|~\\w-]+";
const visible = String.raw`[\t\x20-\x7e\x80-\xff]*`;
export const fieldLine: string = String.raw`${token}:${visible}\r\n(?:[\t ]${visible}\r\n)*`;

const valid = new RegExp(String.raw`^HTTP/1\.([01]) ([1-9]\d\d)(?: ${visible})?\r\n(?:${fieldLine})*$`);
/**
 * Matches the framing headers, which determine where the response ends and whether its connection is reused.
 */
const framingHeader = /\n(connection|content-length|keep-alive|transfer-encoding):[\t ]*([^\r]*)/gi;
/**
 * The fast path: in most responses of Vault and OpenBao, the only framing header is a final Content-Length.
 * Such a head is validated and parsed in one pass.
 */
const commonHead =
  /^.{15}\r\n(?:(?!connection|content-length|keep-alive|transfer-encoding)[\w-]+:[\t\x20-\x7e]*\r\n)*content-length: (\d{1,15})\r\n$/i;

/**
 * The status line and headers of a response. It rejects ambiguous framing: two different lengths, or a length
 * together with chunked encoding.
 */
export class ResponseHead {
  readonly status: number = 200;
  /**
   * The length of the body in bytes. It is `undefined` for a chunked body, and infinite if the body ends when
   * the connection closes.
   */
  readonly length: number | undefined;
  /**
   * How long the server keeps the connection open while it is idle, or 0 if it closes it after this response.
   */
  readonly keepAliveMs: number = Number.POSITIVE_INFINITY;
  readonly #text: string;

  /** @param text - The status line and all header lines, each with its CRLF. */
  constructor(text: string, method: string) {
    this.#text = text;
    const known = method !== 'HEAD' && text.startsWith('HTTP/1.1 200 OK') && commonHead.exec(text);
    if (known) {
      this.length = Number(known[1]);
      return;
    }
    const start = valid.exec(text);
    if (start === null) throw new InvalidResponse('has a status line or a header that is not valid');
    this.status = Number(start[2]);
    const isHttp10 = start[1] === '0';
    this.#text = text.replaceAll(/\r\n[\t ]+/g, ' ');
    const found = framingHeaders(this.#text);
    const length = bodyLength(found, isHttp10);
    const hasNoBody = this.status < 200 || this.status === 204 || this.status === 304 || method === 'HEAD';
    this.length = hasNoBody ? 0 : length;
    const closes =
      isHttp10 || this.length === Number.POSITIVE_INFINITY || found.get('connection')?.match(/\bclose\b/i);
    this.keepAliveMs = closes ? 0 : keepAliveTimeoutMs(found.get('keep-alive'));
  }

  /** Returns a header by its lower-case name. If the header is repeated, it returns the first value. */
  header(name: string): string | undefined {
    const line = this.#text.split('\r\n').find(text => text.toLowerCase().startsWith(`${name}:`));
    return line?.slice(name.length + 1).trim();
  }
}

/** Returns the framing headers. The values of a repeated header are joined with commas. */
function framingHeaders(text: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const [, name = '', value = ''] of text.matchAll(framingHeader)) {
    const before = found.get(name.toLowerCase());
    found.set(name.toLowerCase(), before === undefined ? value : `${before},${value}`);
  }
  return found;
}

function bodyLength(found: ReadonlyMap<string, string>, isHttp10: boolean): number | undefined {
  const [length, coding] = [found.get('content-length'), found.get('transfer-encoding')];
  if (coding !== undefined) {
    if (length !== undefined) throw new InvalidResponse('has both a "content-length" and chunks');
    if (!isHttp10 && /^[\t ,]*chunked[\t ]*$/i.test(coding)) return undefined;
    throw new InvalidResponse('has a "transfer-encoding" other than "chunked"');
  }
  if (length === undefined) return Number.POSITIVE_INFINITY;
  const bytes = Number(/^(\d+)(?:[\t ]*,[\t ]*\1)*[\t ]*$/.exec(length)?.[1]);
  if (Number.isSafeInteger(bytes)) return bytes;
  throw new InvalidResponse('has a "content-length" that is not one number');
}
