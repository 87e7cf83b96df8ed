import type { WireResponse } from '../wire/message.ts';
import type { HttpError } from './http-error.ts';
import { statusText } from './status-text.ts';

export interface WrittenResponse {
  /** Everything, or the header and the first bytes of the body if the rest is never sent. */
  readonly bytes: readonly Uint8Array[];
  /** Whether the connection must end after it. */
  readonly closes: boolean;
}

export interface ServedRequestInfo {
  /** The time of the response. Default: now. */
  readonly atMs?: number | undefined;
  readonly method: string;
  readonly version: '1.0' | '1.1';
  /** Whether the client allows keep-alive, and its body was read completely. */
  readonly keepAlive: boolean;
}

const bodiless = new Set([204, 304]);
/** How many bytes Go writes at once. */
const chunkBytes = 32 * 1024;
/** The size limit of a body that is copied into one buffer with its header. */
const maxJoinedBytes = 4096;
const endOfChunks = Buffer.from('0\r\n\r\n');

/** Writes a response as bytes. The header order is Go's: the handler's headers by name, then the server's own. */
export function writeResponse(
  response: WireResponse,
  request: ServedRequestInfo,
  onlyBodyBytes?: number,
): WrittenResponse {
  const { status, body } = response;
  const { lines, given, connection } = linesOf(response.headers);
  const bare = bodiless.has(status) || (status >= 100 && status < 200);
  const headOnly = bare || request.method === 'HEAD';
  const sized = given.includes('content-length');
  const chunked = !headOnly && response.chunked === true && !sized;
  const closes = !request.keepAlive || connection === 'close' || (chunked && request.version === '1.0');
  let head = `HTTP/${request.version} ${status} ${statusText(status)}\r\n${lines}`;
  if (!given.includes('date')) head += `Date: ${dateText(request.atMs)}\r\n`;
  if (!bare && !chunked && !sized && !(headOnly && body.length === 0)) {
    head += `Content-Length: ${body.length}\r\n`;
  }
  if (connection === undefined) {
    if (closes && request.version === '1.1') head += 'Connection: close\r\n';
    if (!closes && request.version === '1.0') head += 'Connection: keep-alive\r\n';
  }
  if (chunked && request.version === '1.1') head += 'Transfer-Encoding: chunked\r\n';
  head += '\r\n';
  if (!headOnly && !chunked && onlyBodyBytes === undefined && body.length <= maxJoinedBytes) {
    return { bytes: [joined(head, body)], closes };
  }
  const start = Buffer.from(head);
  if (headOnly) return { bytes: [start], closes };
  if (onlyBodyBytes !== undefined) {
    const part = body.subarray(0, onlyBodyBytes);
    // The response is truncated, so the terminating chunk must not be sent.
    const framed = chunked && request.version === '1.1' ? inChunks(part) : [part];
    return { bytes: [start, ...framed], closes: true };
  }
  if (chunked && request.version === '1.1') return { bytes: [start, ...inChunks(body), endOfChunks], closes };
  return { bytes: body.length === 0 ? [start] : [start, body], closes };
}

/** Joins header and body for a single write. */
function joined(head: string, body: Uint8Array): Buffer {
  const start = Buffer.byteLength(head);
  const buffer = Buffer.allocUnsafe(start + body.length);
  buffer.write(head);
  buffer.set(body, start);
  return buffer;
}

/** The response to a request that was rejected before any handler ran. */
export function writeHttpError({ status, detail, body }: HttpError): Uint8Array {
  const text = `${status} ${statusText(status)}${detail === undefined ? '' : `: ${detail}`}`;
  if (status === 417) {
    return Buffer.from(
      `HTTP/1.1 ${text}\r\nConnection: close\r\nDate: ${dateText()}\r\nContent-Length: 0\r\n\r\n`,
    );
  }
  const line = body === undefined ? text : `${status} ${statusText(status)}`;
  return Buffer.from(
    `HTTP/1.1 ${line}\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n${body ?? text}`,
  );
}

export const continueBytes: Uint8Array = Buffer.from('HTTP/1.1 100 Continue\r\n\r\n');

function inChunks(body: Uint8Array): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < body.length; at += chunkBytes) {
    const part = body.subarray(at, at + chunkBytes);
    chunks.push(Buffer.from(`${part.length.toString(16)}\r\n`), part, lineEnd);
  }
  return chunks;
}

const lineEnd = Buffer.from('\r\n');

interface HeaderLines {
  readonly lines: string;
  /** Header names in lower case. */
  readonly given: readonly string[];
  readonly connection: string | undefined;
}

function linesOf(headers: WireResponse['headers']): HeaderLines {
  let lines = '';
  let before = '';
  let connection: string | undefined;
  const given: string[] = [];
  for (const [name, value] of headers) {
    if (name < before) return linesOf(headers.toSorted(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
    before = name;
    lines += `${name}: ${clean(value)}\r\n`;
    const lower = name.toLowerCase();
    given.push(lower);
    if (lower === 'connection') connection = value.toLowerCase();
  }
  return { lines, given, connection };
}

let dateSecond = 0;
let date = '';

/** The `Date` header. Cached for a second. */
function dateText(atMs = Date.now()): string {
  const second = Math.floor(atMs / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    date = new Date(second * 1000).toUTCString();
  }
  return date;
}

/** Replaces line breaks in a value. */
function clean(value: string): string {
  return /[\r\n]/.test(value) ? value.replace(/[\r\n]/g, ' ') : value;
}
