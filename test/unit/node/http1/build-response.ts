/** Returns an integer from 0 up to, but excluding, `below`. */
export type Below = (below: number) => number;

const statusLines = [
  'HTTP/1.1 200 OK',
  'HTTP/1.1 200 OK',
  'HTTP/1.1 200 OK',
  'HTTP/1.1 204 No Content',
  'HTTP/1.1 304 Not Modified',
  'HTTP/1.1 403 Forbidden',
  'HTTP/1.0 200 OK',
  'HTTP/1.1 599 ',
  'HTTP/1.1 200',
  'HTTP/1.1  200 OK',
  'HTTP/1.1 20 OK',
  'HTTP/1.1 2000 OK',
  'HTTP/2.0 200 OK',
  'HTTP/1.2 200 OK',
  'http/1.1 200 OK',
  'ICY 200 OK',
  'HTTP/1.1 101 Switching Protocols',
];

const fields = [
  'Content-Type: application/json',
  'Cache-Control: no-store',
  'Date: Fri, 02 Jan 2026 03:04:05 GMT',
  'Set-Cookie: a=b',
  'X-Vault-Index:v1:abc',
  'X-Empty:',
  'X-Latin: \u00e9',
  'X-Tab:\t1\t2 ',
  'Connection: close',
  'Connection: keep-alive',
  'Connection: keep-alive, X-A',
  'Keep-Alive: timeout=5',
  'Upgrade: h2c',
  'Trailer: X-Sum',
  ' folded',
  '\tfolded',
  'X-Space : 1',
  'No-Colon',
  ': nameless',
  'X-Null: \0',
  'X-Delete: \x7f',
  'X@Y: 1',
];

const lengths = [
  '+5',
  '-5',
  '0x5',
  '5.0',
  '5, 5',
  '5 5',
  '',
  '05',
  '1e1',
  '99999999999999999999',
  ' 5',
  '5 ',
  '5\u00a0',
];
const codings = [
  'Chunked',
  'gzip, chunked',
  'chunked, gzip',
  'identity',
  'chunked, chunked',
  '',
  'chunked ',
  'xchunked',
];

const pick = <T>(below: Below, list: readonly T[]): T => list[below(list.length)] as T;

/**
 * Builds the bytes of a response. Most are valid or nearly valid, with one of the possible body framings. Two in five
 * are then corrupted.
 */
export function buildResponse(below: Below): Buffer {
  const body = pick(below, ['', '{}', '{"data":{"a":"\u00c3\u00a9"}}', 'x'.repeat(below(600))]);
  const lines = [below(8) > 0 ? 'HTTP/1.1 200 OK' : pick(below, statusLines)];
  for (let count = below(4); count > 0; count--) {
    lines.push(below(15) > 0 ? pick(below, fields.slice(0, 4)) : pick(below, fields));
  }
  let tail = body;
  const framing = below(20);
  if (framing < 8) lines.push(`Content-Length: ${body.length}`);
  else if (framing < 16) {
    lines.push('Transfer-Encoding: chunked');
    tail = chunked(below, body);
  } else if (framing === 16) lines.push(`Content-Length: ${pick(below, lengths)}`);
  else if (framing === 17) {
    lines.push(`Transfer-Encoding: ${pick(below, codings)}`);
    tail = chunked(below, body);
  }
  if (below(40) === 0) lines.push(`content-length: ${pick(below, [String(body.length), '3'])}`);
  if (below(40) === 0) lines.push('Transfer-Encoding: chunked');
  const before =
    below(10) === 0
      ? pick(below, ['HTTP/1.1 100 Continue\r\n\r\n', 'HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\n', '\r\n'])
      : '';
  const end = below(30) > 0 ? '\r\n' : pick(below, ['\n', '\r']);
  const after =
    below(20) === 0 ? pick(below, ['\r\n', 'x', 'HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n2']) : '';
  const bytes = Buffer.from(`${before}${lines.join(end)}${end}${end}${tail}${after}`, 'latin1');
  return below(5) < 3 ? bytes : damage(below, bytes);
}

function chunked(below: Below, body: string): string {
  let text = '';
  for (let at = 0; at < body.length;) {
    const length = 1 + below(body.length - at);
    const size = pick(below, [
      length.toString(16),
      length.toString(16),
      length.toString(16).toUpperCase(),
      `0${length.toString(16)}`,
    ]);
    const extension = below(30) === 0 ? pick(below, [';a=b', ' ', ';', 'g']) : '';
    text += `${size}${extension}\r\n${body.slice(at, at + length)}${below(60) === 0 ? '\n' : '\r\n'}`;
    at += length;
  }
  return `${text}${pick(below, ['0', '0', '0', '0', '00', '000000000'])}\r\n${below(20) === 0 ? 'X-Sum: 1\r\n' : ''}\r\n`;
}

function damage(below: Below, bytes: Buffer): Buffer {
  // The headers affect parsing most, so most corruption goes there.
  const at = below(below(3) === 0 ? bytes.length + 1 : Math.min(bytes.length + 1, 160));
  const odd = Buffer.from([pick(below, [0, 9, 10, 13, 32, 44, 48, 49, 58, 59, 127, 128, 255, below(256)])]);
  const [before, after] = [bytes.subarray(0, at), bytes.subarray(at)];
  switch (below(4)) {
    case 0:
      return before; // cut off
    case 1:
      return Buffer.concat([before, odd, after]);
    case 2:
      return Buffer.concat([before, after.subarray(1)]);
    default:
      return Buffer.concat([before, odd, after.subarray(1)]);
  }
}
