import type { Operation } from '../policy/decision.ts';
import type { Facts } from '../wire/flavor.ts';
import { DurationError, fieldSeconds } from '../wire/go-duration.ts';
import type { JsonObject } from '../wire/json.ts';
import type { WireRequest } from '../wire/message.ts';
import { parseLogicalBody, queryMembers } from '../wire/parse-body.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { parseGoBool } from '../wire/weak-decode.ts';

/** The parsed form of a request to a mounted engine. */
export interface LogicalInput {
  readonly operation: Operation;
  /** Decoded, without `/v1/`. Ends with `/` for list and scan. */
  readonly path: string;
  readonly data: JsonObject;
  readonly clientToken: string;
  readonly wrapTtl: number;
  readonly wrapFormat: string;
}

const noQuery = new URLSearchParams();

/** Reads the operation, path and parameters from an HTTP request. Throws an `ErrorResponse`. */
export function readRequest(wire: WireRequest, path: string, rawBody: boolean, facts: Facts): LogicalInput {
  const { method, headers } = wire;
  const mark = wire.target.indexOf('?');
  const query = mark === -1 ? noQuery : new URLSearchParams(wire.target.slice(mark + 1));
  if (isHelpRequest(wire)) return helpInput(wire, path, query, facts);
  const { operation, data } = readOperation(wire, query, rawBody, facts);
  if (facts.openbao && hasDotSegment(path)) throw errorResponse('relative paths not supported');
  const folder = operation === 'list' || operation === 'scan';
  return {
    operation,
    path: folder && !path.endsWith('/') ? `${path}/` : path,
    data: method === 'DELETE' ? queryMembers(query) : data,
    clientToken: clientToken(headers),
    wrapTtl: readWrapTtl(headers['x-vault-wrap-ttl']),
    wrapFormat: headers['x-vault-wrap-format'] ?? '',
  };
}

/** Whether a request is for help: with `?help=1`, or with the method HELP. */
export function isHelpRequest({ method, target }: WireRequest): boolean {
  if (method === 'HELP') return true;
  const mark = target.indexOf('?');
  if (mark === -1) return false;
  const query = target.slice(mark + 1);
  return /help|%/.test(query) && (new URLSearchParams(query).get('help') ?? '') !== '';
}

/** Help needs only path and token. List parameters are checked anyway. */
function helpInput(wire: WireRequest, path: string, query: URLSearchParams, facts: Facts): LogicalInput {
  if (wire.method === 'GET') listFlags(query, facts);
  if (facts.openbao && hasDotSegment(path)) throw errorResponse('relative paths not supported');
  const token = clientToken(wire.headers);
  return { operation: 'help', path, data: {}, clientToken: token, wrapTtl: 0, wrapFormat: '' };
}

function listFlags(query: URLSearchParams, facts: Facts): { readonly list: boolean; readonly scan: boolean } {
  const list = readFlag(query, 'list') ?? false;
  const scan = (facts.openbao && readFlag(query, 'scan')) || false;
  if (list && scan) throw new ErrorResponse(400, null);
  return { list, scan };
}

export function clientToken(headers: WireRequest['headers']): string {
  const own = headers['x-vault-token'];
  if (own) return own;
  const bearer = headers['authorization'];
  return bearer?.startsWith('Bearer ') ? bearer.slice(7) : '';
}

function readOperation(
  wire: WireRequest,
  query: URLSearchParams,
  rawBody: boolean,
  facts: Facts,
): { operation: Operation; data: JsonObject } {
  const { method, headers } = wire;
  switch (method) {
    case 'GET': {
      const { list, scan } = listFlags(query, facts);
      return {
        operation: list ? 'list' : scan ? 'scan' : 'read',
        data: without(query, 'list', facts.openbao),
      };
    }
    case 'HEAD':
      return { operation: 'header', data: queryMembers(query) };
    case 'LIST':
      return { operation: 'list', data: queryMembers(query) };
    case 'SCAN':
      if (!facts.openbao) throw new ErrorResponse(405, null);
      return { operation: 'scan', data: queryMembers(query) };
    case 'POST':
    case 'PUT':
      return {
        operation: 'update',
        data: rawBody ? {} : parseLogicalBody(wire.body, headers['content-type'] ?? '', facts),
      };
    case 'PATCH': {
      const type = headers['content-type'];
      const media = mediaType(type ?? '');
      if (media !== 'application/merge-patch+json') {
        throw errorResponse(
          `PATCH requires Content-Type of application/merge-patch+json, provided ${media}`,
          415,
        );
      }
      return { operation: 'patch', data: parseLogicalBody(wire.body, '', facts) };
    }
    case 'DELETE':
      return { operation: 'delete', data: {} };
    case 'OPTIONS':
      throw facts.openbao
        ? errorResponse('cannot handle internal-only request operation')
        : multiErrorResponse('unsupported operation', 405);
    default:
      throw new ErrorResponse(405, null);
  }
}

/** The media type, read as strictly as Go's `mime.ParseMediaType` does. */
function mediaType(text: string): string {
  const [media = '', ...parameters] = text.split(';');
  const [, type = '', slash = '', subtype = '', rest = ''] =
    /^([!#$%&'*+\-.^_`|~0-9A-Za-z]*)(\/?)([!#$%&'*+\-.^_`|~0-9A-Za-z]*)(.*)$/s.exec(media.trim()) ?? [];
  if (type === '') throw errorResponse('mime: no media type');
  if (slash === '' && rest !== '') throw errorResponse('mime: expected slash after first token');
  if (slash !== '' && subtype === '') throw errorResponse('mime: expected token after slash');
  if (rest !== '') throw errorResponse('mime: unexpected content after media subtype');
  const isWrong = (parameter: string, at: number): boolean =>
    parameter.trim() === '' ? at < parameters.length - 1 : !/^[^=]+=./.test(parameter);
  if (parameters.some(isWrong)) throw errorResponse('mime: invalid media parameter');
  return (type + slash + subtype).toLowerCase();
}

function readFlag(query: URLSearchParams, name: string): boolean | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  const flag = parseGoBool(text);
  if (flag === undefined) throw new ErrorResponse(400, null);
  return flag;
}

function without(query: URLSearchParams, name: string, openbao: boolean): JsonObject {
  if (query.size === 0) return {};
  const left = new URLSearchParams(query);
  left.delete(name);
  if (openbao) left.delete(name === 'list' ? 'scan' : 'list');
  return queryMembers(left);
}

function readWrapTtl(header: string | undefined): number {
  if (header === undefined || header === '') return 0;
  const start = 'error parsing X-Vault-Wrap-TTL header: ';
  let seconds: number;
  try {
    seconds = fieldSeconds(header);
  } catch (error) {
    if (error instanceof DurationError) throw errorResponse(start + error.message);
    throw error;
  }
  if (seconds < 0) throw errorResponse(`${start}requested wrap ttl cannot be negative`);
  return seconds;
}

function hasDotSegment(path: string): boolean {
  return path.includes('.') && /(^|\/)\.{1,2}(\/|$)/.test(path);
}
