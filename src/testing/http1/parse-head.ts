import { HttpError, malformed } from './http-error.ts';

/** A parsed request line with its headers. */
export interface RequestHead {
  readonly method: string;
  /** Path and query, as in the request line. */
  readonly target: string;
  /** False for HTTP/1.0, which has no keep-alive by default and no chunks. */
  readonly version: '1.0' | '1.1';
  /** Lower-case names. Duplicate headers are joined with `, `, except for those of which only the first counts. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body:
    | { readonly kind: 'none' }
    | { readonly kind: 'chunked' }
    | { readonly kind: 'length'; readonly length: number };
  readonly keepAlive: boolean;
  readonly expect: 'nothing' | 'continue' | 'something else';
}

const token = /^[!#$%&'*+\-.^_`|~0-9A-Za-z]+$/;
const tokenOrSpace = /^[!#$%&'*+\-.^_`|~0-9A-Za-z ]+$/;
const invalidInValue = /[\x00-\x08\x0a-\x1f\x7f]/;
const host = /^[A-Za-z0-9!$%&'()*+,\-.:;=[\]_~]*$/;
const maxLength = 2n ** 63n;
/** Headers that Go reads with `Header.Get`: only the first one counts. */
const firstOnly = /^(?:x-vault-.*|authorization|content-type)$/;

/** Parses the bytes up to the empty line. Throws an {@link HttpError}. */
export function parseHead(bytes: Buffer): RequestHead {
  let text = bytes.toString('latin1');
  if (/[\x80-\xff]/.test(text)) text = bytes.toString();
  const lines = text.split('\n');
  const line = parseRequestLine(withoutReturn(lines[0] ?? ''));
  const fields = parseFields(lines);
  const { hosts, encodings, lengths } = checkFields(fields);
  if (hosts.length > 1) throw malformed;
  if (line.version === '1.1' && hosts.length === 0 && line.method !== 'CONNECT' && line.method !== 'PRI') {
    throw new HttpError(400, 'missing required Host header');
  }
  if (!host.test(hosts[0] ?? '')) throw new HttpError(400, 'malformed Host header');
  const headers = joined(fields);
  if (line.host !== undefined) headers['host'] = line.host;
  const connection = headers['connection']?.toLowerCase() ?? '';
  const hasOption = (word: string): boolean =>
    connection !== '' && connection.split(',').some(part => part.trim() === word);
  const expect = headers['expect'];
  return {
    method: line.method,
    target: line.target,
    version: line.version,
    headers,
    body: bodyOf(encodings, lengths, line.version),
    keepAlive:
      line.method === 'PRI'
        ? false
        : line.version === '1.1'
          ? !hasOption('close')
          : hasOption('keep-alive') && !hasOption('close'),
    expect:
      expect === undefined || expect === '' || line.version === '1.0'
        ? 'nothing'
        : expect.toLowerCase().includes('100-continue')
          ? 'continue'
          : 'something else',
  };
}

interface RequestLine {
  readonly method: string;
  readonly target: string;
  readonly host: string | undefined;
  readonly version: '1.0' | '1.1';
}

function parseRequestLine(line: string): RequestLine {
  const first = line.indexOf(' ');
  const second = line.indexOf(' ', first + 1);
  if (first === -1 || second === -1) throw malformed;
  const method = line.slice(0, first);
  const uri = line.slice(first + 1, second);
  const version = /^HTTP\/(\d)\.(\d)$/.exec(line.slice(second + 1));
  if (!token.test(method) || version === null) throw malformed;
  const place = parseTarget(uri, method);
  const isPreface = method === 'PRI' && uri === '*' && version[0] === 'HTTP/2.0';
  if (version[1] !== '1' && !isPreface) throw new HttpError(505, 'unsupported protocol version');
  return { method, ...place, version: version[2] === '0' && !isPreface ? '1.0' : '1.1' };
}

function parseTarget(
  uri: string,
  method: string,
): { readonly target: string; readonly host: string | undefined } {
  if (uri === '' || /[\x00-\x20\x7f]/.test(uri)) throw malformed;
  if (uri === '*') return { target: uri, host: undefined };
  if (method === 'CONNECT' && !uri.startsWith('/')) return { target: '*', host: uri };
  let target = uri;
  let authority: string | undefined;
  if (!uri.startsWith('/')) {
    const absolute = /^[A-Za-z][A-Za-z0-9+.-]*:(?:\/\/([^/?]*))?/.exec(uri);
    if (absolute === null) throw malformed;
    authority = absolute[1];
    if (authority === undefined) return { target: '*', host: undefined };
    if (!host.test(authority.slice(authority.lastIndexOf('@') + 1))) throw malformed;
    target = uri.slice(absolute[0].length);
    if (!target.startsWith('/')) target = `/${target}`;
  }
  const mark = target.indexOf('?');
  if (/%(?![0-9A-Fa-f]{2})/.test(mark === -1 ? target : target.slice(0, mark))) throw malformed;
  return { target, host: authority };
}

type Field = readonly [name: string, value: string];

/** The header lines. Continued ones are joined with a space. */
function parseFields(lines: readonly string[]): Field[] {
  const fields: [string, string][] = [];
  for (let index = 1; index < lines.length; index++) {
    const line = withoutReturn(lines[index] as string);
    if (line === '') break;
    const continues = line[0] === ' ' || line[0] === '\t';
    const last = fields[fields.length - 1];
    if (continues) {
      if (last === undefined) throw malformed;
      last[1] = `${last[1]} ${trim(line)}`.trimEnd();
      continue;
    }
    const colon = line.indexOf(':');
    if (colon < 1) throw malformed;
    fields.push([line.slice(0, colon).toLowerCase(), trim(line.slice(colon + 1))]);
  }
  return fields;
}

interface Framing {
  readonly hosts: readonly string[];
  readonly encodings: readonly string[];
  readonly lengths: readonly string[];
}

/** Rejects invalid headers, and finds those that frame the body. */
function checkFields(fields: readonly Field[]): Framing {
  const hosts: string[] = [];
  const encodings: string[] = [];
  const lengths: string[] = [];
  let spaced = false;
  for (const [name, value] of fields) {
    if (invalidInValue.test(value)) throw malformed;
    if (name === 'host') hosts.push(value);
    else if (name === 'transfer-encoding') encodings.push(value);
    else if (name === 'content-length') lengths.push(value);
    else if (!token.test(name)) {
      if (!tokenOrSpace.test(name)) throw malformed;
      spaced = true;
    }
  }
  if (spaced) throw new HttpError(400, 'invalid header name');
  return { hosts, encodings, lengths };
}

function joined(fields: readonly Field[]): Record<string, string> {
  const headers: Record<string, string> = Object.create(null) as Record<string, string>;
  for (const [name, value] of fields) {
    const before = headers[name];
    if (before === undefined) headers[name] = value;
    else if (!firstOnly.test(name)) headers[name] = `${before}, ${value}`;
  }
  return headers;
}

/** Chunks take precedence over a length. HTTP/1.0 has no chunks. */
function bodyOf(
  encodings: readonly string[],
  lengths: readonly string[],
  version: '1.0' | '1.1',
): RequestHead['body'] {
  if (encodings.length > 0 && version === '1.1') {
    if (encodings.length > 1 || encodings[0]?.toLowerCase() !== 'chunked') {
      throw new HttpError(501, undefined, 'Unsupported transfer encoding');
    }
    return { kind: 'chunked' };
  }
  const [length] = lengths;
  if (length === undefined) return { kind: 'none' };
  if (!/^\d+$/.test(length) || length.length > 400 || lengths.some(other => other !== length))
    throw malformed;
  if (BigInt(length) >= maxLength) throw malformed;
  return length === '0' ? { kind: 'none' } : { kind: 'length', length: Number(length) };
}

function withoutReturn(line: string): string {
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}

/** Removes spaces and tabs only. */
function trim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && isBlank(text.charCodeAt(start))) start++;
  while (end > start && isBlank(text.charCodeAt(end - 1))) end--;
  return text.slice(start, end);
}

function isBlank(code: number): boolean {
  return code === 0x20 || code === 0x09;
}
