import { checkNumber, checkTimeLimit } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { stringifyJson } from '../../core/json.ts';
import type { TransportRequest } from '../transport.ts';
import { buildPath } from './build-url.ts';
import type { Call, RawBody } from './call.ts';
import { checkProtectiveOptions } from './check-options.ts';
import { checkCallHeaders, checkToken, mergeHeaders } from './headers.ts';
import { isNodeRoute, isRootRoute, isStatusRoute } from './node-routes.ts';
import { changes, type ParsedRoute } from './route.ts';

/** What every attempt of a request sends. */
export interface Outgoing extends Pick<TransportRequest, 'timeoutMs' | 'maxTextBytes' | 'totalTimeoutMs'> {
  readonly method: string;
  readonly path: string;
  /** `''` is the root namespace. */
  readonly namespace: string;
  readonly origins: readonly string[];
  /** The headers that the caller asked for. */
  readonly headers: Call['headers'];
  readonly body: string | undefined;
  /** True if only the node that is asked can answer. */
  readonly ofNode: boolean;
}

/** The status of a node has some hundred bytes, or some thousand in a large cluster. */
const statusBytes = 2 ** 20;
/** Servers accept requests of up to 32 MiB. Stored data can be longer when it is read, because of escapes. */
const answerBytes = 2 ** 26;

/** Checks a request and prepares what its attempts send. */
export function prepare(
  parsed: ParsedRoute,
  call: Call,
  where: { readonly namespace: string; readonly origins: readonly string[]; readonly timeoutMs: number },
): Outgoing {
  if (call.headers !== undefined) checkCallHeaders(call.headers);
  checkProtectiveOptions(call, changes(parsed.method));
  if (call.timeoutMs !== undefined) checkTimeLimit('timeoutMs', call.timeoutMs);
  const path = buildPath(parsed, call.params, call.query);
  // Beside a `body`, `rawBody` is the exact text of an ordinary request.
  const streams = call.expect === 'stream' || (call.rawBody !== undefined && call.body === undefined);
  const ofNode = path.startsWith('/v1/sys/') && isNodeRoute(path);
  const isStatus = ofNode && isStatusRoute(path);
  const timeoutMs = call.timeoutMs ?? where.timeoutMs;
  const { maxAnswerBytes, answerTimeoutMs, headers, wrapTtl } = call;
  if (maxAnswerBytes !== undefined)
    checkNumber('maxAnswerBytes', maxAnswerBytes, { unit: 'bytes', max: Number.POSITIVE_INFINITY });
  if (answerTimeoutMs !== undefined) checkTimeLimit('answerTimeoutMs', answerTimeoutMs);
  return {
    method: parsed.method,
    path,
    namespace: namespaceFor(parsed.method, path, where.namespace),
    origins: where.origins,
    headers: wrapTtl === undefined ? headers : mergeHeaders(headers, { 'X-Vault-Wrap-TTL': String(wrapTtl) }),
    body: call.rawBody !== undefined || call.body === undefined ? undefined : encodeBody(call.body),
    ofNode: ofNode || streams,
    timeoutMs,
    maxTextBytes: maxAnswerBytes ?? (isStatus ? statusBytes : answerBytes),
    totalTimeoutMs: answerTimeoutMs ?? (streams ? undefined : isStatus ? timeoutMs : 5 * timeoutMs),
  };
}

/** A client of a namespace may read the state of the cluster. What changes the cluster is left to the server to refuse. */
function namespaceFor(method: string, path: string, namespace: string): string {
  if (namespace === '' || namespace === 'root') return '';
  return !changes(method) && isRootRoute(path) ? '' : namespace;
}

/** Returns the headers of one attempt. `more` are those that its node needs. */
export function headersOf(
  call: Call,
  outgoing: Outgoing,
  token: string | undefined,
  more: Readonly<Record<string, string>> | undefined,
): Record<string, string> {
  const headers: Record<string, string> = { 'X-Vault-Request': 'true' };
  if (token !== undefined) headers['X-Vault-Token'] = checkToken(token);
  if (outgoing.namespace !== '') headers['X-Vault-Namespace'] = outgoing.namespace;
  if (outgoing.body !== undefined) {
    headers['Content-Type'] =
      outgoing.method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  } else if (call.rawBody !== undefined) {
    headers['Content-Type'] = 'application/octet-stream';
    if (call.rawBody instanceof Uint8Array) headers['Content-Length'] = String(call.rawBody.length);
  }
  Object.assign(headers, more);
  return outgoing.headers === undefined ? headers : mergeHeaders(headers, outgoing.headers);
}

/** Returns the body of one attempt. */
export function bodyOf(call: Call, outgoing: Outgoing): TransportRequest['body'] {
  return call.rawBody === undefined ? outgoing.body : openBody(call.rawBody);
}

function openBody(body: RawBody): Uint8Array | AsyncIterable<Uint8Array> {
  const opened = typeof body === 'function' ? body() : body;
  if (typeof opened === 'object' && opened !== null) {
    if (opened instanceof Uint8Array || Symbol.asyncIterator in opened) return opened;
  }
  throw new InvalidInputError('body', 'must be bytes, or a function that opens an async iterable of bytes');
}

function encodeBody(body: unknown): string {
  if (typeof body !== 'object' || body === null) throw new InvalidInputError('body', 'must be an object');
  try {
    return stringifyJson(body);
  } catch (cause) {
    throw new InvalidInputError('body', 'cannot be written as JSON', { cause });
  }
}
