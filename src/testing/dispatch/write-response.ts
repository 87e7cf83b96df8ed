import { raftIndex } from '../cluster/applied-write.ts';
import type { AuthBlock, LogicalResponse, WrapInfo } from '../endpoint/logical-response.ts';
import { isFrameWarning } from '../endpoint/parameter-warnings.ts';
import { endpointOf } from '../endpoint/route-index.ts';
import type { Facts } from '../wire/flavor.ts';
import { struct, writeGoJson } from '../wire/go-json-write.ts';
import type { JsonObject } from '../wire/json.ts';
import type { WireResponse } from '../wire/message.ts';
import { emptyReply, errorsReply, jsonReply, rawReply, textReply } from '../wire/reply.ts';
import type { LogicalExchange } from './logical-exchange.ts';

/** Writes an endpoint's response as HTTP: the status, the headers and the JSON envelope around the data. */
export function writeLogicalResponse(
  exchange: LogicalExchange,
  response: LogicalResponse | undefined,
): WireResponse {
  const reply = writeBody(exchange, response);
  const { facts } = exchange.core;
  const hasIndex = facts.sendsRaftIndex && exchange.node.world.storageType === 'raft';
  return hasIndex ? withRaftIndex(exchange, reply, response?.raw !== undefined) : reply;
}

function writeBody(exchange: LogicalExchange, response: LogicalResponse | undefined): WireResponse {
  const { core, operation } = exchange;
  if (operation === 'help' && response?.data) return jsonReply(200, response.data);
  if (response?.wrapInfo) return textReply(200, `${wrappedEnvelope(response.wrapInfo, core.facts)}\n`);
  if (response?.raw) return rawReply(response.status ?? 200, response.raw);
  if (response === undefined || isEmpty(response)) {
    if (response?.status) return response.status === 404 ? errorsReply(404) : emptyReply(response.status);
    const reads = ['read', 'list', 'scan', 'patch'].includes(operation);
    return reads ? errorsReply(404) : emptyReply(204);
  }
  if (!response.status && isEmptyList(exchange, response)) {
    // An empty list is a 404, but an empty scan is not.
    if (operation === 'list') return errorsReply(404);
    return textReply(200, `${envelope(exchange, { ...response, data: {} })}\n`);
  }
  // The engine itself writes a response that has its own status, so it lacks some warnings and the final newline.
  return response.status === undefined
    ? textReply(200, `${envelope(exchange, response)}\n`)
    : textReply(response.status, envelope(exchange, withoutFrameWarnings(response)));
}

/** Whether there is nothing to write. */
export function isEmpty(response: LogicalResponse): boolean {
  return (
    response.data === undefined &&
    response.auth === undefined &&
    response.leaseId === undefined &&
    response.raw === undefined &&
    response.wrapInfo === undefined &&
    !response.warnings?.length
  );
}

export function isEmptyList(
  { isList }: LogicalExchange,
  { data, warnings, listsOther }: LogicalResponse,
): boolean {
  if (!isList || warnings?.length || listsOther) return false;
  const keys = data?.['keys'];
  return keys === undefined || keys === null || (Array.isArray(keys) && keys.length === 0);
}

function withoutFrameWarnings(response: LogicalResponse): LogicalResponse {
  const { warnings } = response;
  return warnings
    ? { ...response, warnings: warnings.filter(warning => !isFrameWarning(warning)) }
    : response;
}

/** The JSON envelope of every response: request ID, lease, data, warnings and auth. */
export function envelope({ core, hit, mount, request }: LogicalExchange, response: LogicalResponse): string {
  const { data = null, leaseId = '', renewable = false, leaseDuration = 0, auth } = response;
  const warnings = response.warnings?.length ? response.warnings : response.listsNoWarnings ? [] : null;
  let text = `{${response.onTop && data ? onTop(data) : ''}"request_id":"${request.id}"`;
  text += `,"lease_id":${writeGoJson(leaseId)},"renewable":${renewable},"lease_duration":${leaseDuration}`;
  text += `,"data":${writeGoJson(data)},"wrap_info":null,"warnings":${writeGoJson(warnings)}`;
  text += `,"auth":${auth ? writeGoJson(authMember(auth)) : 'null'}`;
  if (!core.facts.mountType) return `${text}}`;
  const isNameless = response.status !== undefined || endpointOf(hit)?.unauthenticated;
  return `${text},"mount_type":${writeGoJson(isNameless ? '' : (mount?.type ?? ''))}}`;
}

/** Old `sys/` routes also put the members of `data` at the top level, before those of the envelope. */
function onTop(data: JsonObject): string {
  const text = writeGoJson({ ...data }).slice(1, -1);
  return text === '' ? '' : `${text},`;
}

/** A token without policies of its own has no `token_policies`. */
function authMember(auth: AuthBlock): JsonObject {
  return struct(auth.token_policies.length > 0 ? auth : { ...auth, token_policies: undefined });
}

/** The envelope of a wrapped response. */
function wrappedEnvelope(wrapInfo: WrapInfo, facts: Facts): string {
  const { token, accessor, ttl, creation_time, creation_path, wrapped_accessor } = wrapInfo;
  return writeGoJson(
    struct({
      request_id: '',
      lease_id: '',
      renewable: false,
      lease_duration: 0,
      data: null,
      wrap_info: struct({ token, accessor, ttl, creation_time, creation_path, wrapped_accessor }),
      warnings: null,
      auth: null,
      mount_type: facts.mountType ? '' : undefined,
    }),
  );
}

/** OpenBao 2.7 returns its raft index. Clients send it back to get read-your-writes consistency on standbys. */
function withRaftIndex(
  { input, node, operation }: LogicalExchange,
  response: WireResponse,
  isRaw: boolean,
): WireResponse {
  const { group } = node;
  const hasIndex = operation !== 'help' && (response.status < 300 || isRaw);
  if (!hasIndex || group === undefined || isSnapshotPath(input.path)) return response;
  const state = JSON.stringify({ cluster: group.cluster().id, value: String(raftIndex(node)) });
  const index = Buffer.from(state).toString('base64');
  return { ...response, headers: [...response.headers, ['X-Vault-Index', index]] };
}

/** Snapshots are sent and received as bytes, whatever their content type says. */
export function isSnapshotPath(path: string): boolean {
  return /^sys\/storage\/raft\/snapshot(-force)?$/.test(path);
}
