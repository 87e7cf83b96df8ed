import { decodeBase64 } from '../wire/go-base64.ts';

export interface PemBlock {
  /** The label of its markers, such as `CERTIFICATE`. */
  readonly type: string;
  /** Whether `Name: value` lines precede the base64, as in an encrypted key. */
  readonly hasHeaders: boolean;
  readonly bytes: Buffer;
  /** The text after the line of its END marker. */
  readonly rest: string;
}

const begin = '-----BEGIN ';
const end = '\n-----END ';

/**
 * The blocks that Go's `pem.Decode` finds, and so those that a server sees. Each marker must have a line of its own,
 * without indentation. Damaged blocks and any other text are skipped.
 *
 * OpenSSL is more lenient, so give `node:crypto` the bytes of a block, never the text of a request.
 */
export function pemBlocks(text: string): readonly PemBlock[] {
  const blocks: PemBlock[] = [];
  let from = 0;
  for (let endAt = text.indexOf(end); endAt >= 0; endAt = text.indexOf(end, from)) {
    const before = text.slice(from, endAt + 1);
    const beginAt = before.lastIndexOf(begin);
    from = endAt + end.length;
    if (beginAt < 0 || (beginAt > 0 && before[beginAt - 1] !== '\n')) continue;
    const block = readBlock(before.slice(beginAt + begin.length), text.slice(from));
    if (block === undefined) continue;
    blocks.push(block);
    from = text.length - block.rest.length;
  }
  return blocks;
}

/** The bytes of the first block; empty if there is none. */
export function fromPem(text: string): Buffer {
  return pemBlocks(text)[0]?.bytes ?? Buffer.alloc(0);
}

/** Without a last newline, as servers return it. */
export function toPem(label: string, value: Buffer): string {
  return `-----BEGIN ${label}-----\n${value.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----`;
}

/** `inner` runs from the type of the BEGIN marker to the END marker, and `after` from the type of the END marker. */
function readBlock(inner: string, after: string): PemBlock | undefined {
  const [opening, content] = splitLine(inner);
  const [closing, rest] = splitLine(after);
  if (!opening.endsWith('-----') || closing !== opening) return undefined;

  const headers = /^(?:[^\n:]*:[^\n]*\n)*/.exec(content)?.[0] ?? '';
  if (headers !== '' && headers === content) return undefined;
  const bytes = decodeBase64(content.slice(headers.length).replaceAll(/[ \t]/g, ''));
  if ('badByte' in bytes) return undefined;
  return { type: opening.slice(0, -5), hasHeaders: headers !== '', bytes: Buffer.from(bytes), rest };
}

/** A CR ends a line only together with an LF, so a shell's `$(cat file)` damages the last line of a CRLF file. */
function splitLine(text: string): [line: string, rest: string] {
  const lineBreak = /\r?\n|$/.exec(text) as RegExpExecArray;
  let length = lineBreak.index;
  while (text[length - 1] === ' ' || text[length - 1] === '\t') length--;
  return [text.slice(0, length), text.slice(lineBreak.index + lineBreak[0].length)];
}
