import { InvalidResponse } from './response-errors.ts';
import { fieldLine, token } from './response-head.ts';

/** Node's own limit for the extensions of a chunk. */
const maxLineBytes = 16 * 1024;

const quoted = String.raw`"(?:[\t !#-\[\]-~\x80-\xff]|\\[\t -~\x80-\xff])*"`;
const extension = String.raw`[\t ]*;[\t ]*${token}(?:[\t ]*=[\t ]*(?:${token}|${quoted}))?`;
const sizeLine = new RegExp(String.raw`^[\da-fA-F]+(?:${extension})*[\t ]*\r\n$`);
const trailers = new RegExp(String.raw`^(?:${fieldLine})*\r\n$`);

/**
 * Parses the framing lines of chunked encoding (RFC 9112, section 7.1). Extensions and trailers are validated
 * and ignored.
 */
export class ChunkLines {
  #expects: 'size' | 'end of data' | 'trailers' = 'size';
  #text = '';

  /**
   * Consumes a line or a part of one. Returns how many bytes of data follow it, or `undefined` at the end of
   * the body.
   */
  read(part: string): number | undefined {
    this.#text += part;
    const text = this.#text;
    if (text.length > maxLineBytes)
      throw new InvalidResponse('has more than 16 KB between or after its chunks');
    if (!part.endsWith('\n')) return 0;
    check(text.endsWith('\r\n'));
    if (this.#expects === 'trailers') {
      if (text !== '\r\n' && !text.endsWith('\n\r\n')) return 0;
      check(trailers.test(text));
      return undefined;
    }
    this.#text = '';
    if (this.#expects === 'end of data') {
      check(text === '\r\n');
      this.#expects = 'size';
      return 0;
    }
    const size = Number.parseInt(text, 16);
    check(sizeLine.test(text) && Number.isSafeInteger(size));
    this.#expects = size === 0 ? 'trailers' : 'end of data';
    return size;
  }
}

function check(isValid: boolean): void {
  if (!isValid) throw new InvalidResponse('has a chunk that is not valid');
}
