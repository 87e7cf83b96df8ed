import type { LogicalResponse, WrapInfo } from '../endpoint/logical-response.ts';
import { isFrameWarning } from '../endpoint/parameter-warnings.ts';
import { struct, writeGoJson } from '../wire/go-json-write.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import type { AuditEvent } from './audit-event.ts';
import {
  type AuditStyle,
  memberOrder,
  namesOf,
  writeMembers,
  writeNumber,
  writeText,
  writeTexts,
} from './audit-style.ts';
import type { Outcome } from './outcome.ts';
import { writeGrantedAuth } from './write-auth.ts';
import { writeHashed } from './write-hashed.ts';

const order = memberOrder(
  [
    'auth',
    'mount_point',
    'mount_type',
    'mount_accessor',
    'mount_running_plugin_version',
    'mount_class',
    'secret',
    'data',
    'warnings',
    'wrap_info',
  ],
  { wrap_info: 'warnings' },
);
const wrapOrder = memberOrder([
  'ttl',
  'token',
  'accessor',
  'creation_time',
  'creation_path',
  'wrapped_accessor',
]);

/** The `response` of a line. */
export function writeResponse(event: AuditEvent, outcome: Outcome, style: AuditStyle): string {
  const { request, response, wrapInfo } = event;
  const { mount } = request;
  const mounted = mount.path !== '';
  return writeMembers(namesOf(order, style.facts), {
    auth: response?.auth === undefined ? '' : writeGrantedAuth(response.auth, event, style),
    mount_point: writeText(mount.path),
    mount_type: mounted ? writeText(mount.type) : '',
    mount_accessor: mounted && outcome.routed ? writeText(mount.accessor) : '',
    mount_running_plugin_version: mounted ? writeText(mount.running_plugin_version) : '',
    mount_class: mounted ? writeText(mount.class) : '',
    secret: writeSecret(event),
    data: writeData(event, outcome, style),
    warnings: writeTexts(outerWarnings(response)),
    wrap_info: wrapInfo === undefined ? '' : writeWrapInfo(wrapInfo, style),
  });
}

function isKv2({ request: { mount } }: AuditEvent): boolean {
  return mount.type === 'kv' && mount.options?.['version'] === '2';
}

/** Every KV v1 response has a lease, often an empty one. */
function writeSecret(event: AuditEvent): string {
  const { request, response } = event;
  if (response?.leaseId) return `{"lease_id":${writeGoJson(response.leaseId)}}`;
  const empty =
    request.mount.type === 'kv' && !isKv2(event) && request.operation === 'read' && response?.data != null;
  return empty ? '{}' : '';
}

/** Members that the server holds as Go time values. Vault hashes all other timestamps. */
const storedTimes: Readonly<Record<string, ReadonlySet<string>>> = {
  token: new Set(['expire_time', 'issue_time', 'last_renewal']),
  system: new Set(['expire_time', 'issue_time', 'last_renewal']),
  approle: new Set(['creation_time', 'expiration_time', 'last_updated_time']),
};

function writeData(event: AuditEvent, outcome: Outcome, style: AuditStyle): string {
  const { request, wrapInfo } = event;
  if (wrapInfo !== undefined) return '';
  let data = dataOf(event, outcome, style);
  if (data === undefined || Object.keys(data).length === 0) return '';
  if (style.elidesLists && request.operation === 'list') data = elide(data);
  if (style.raw) return writeGoJson(data);
  // OpenBao hashes the API description as an object, whereas Vault hashes it as a string.
  if (request.operation === 'help' && style.facts.openbao) data = JSON.parse(writeGoJson(data)) as JsonObject;
  const { mount } = request;
  const fromJson =
    (mount.type === 'kv' && !isKv2(event)) ||
    mount.type === 'cubbyhole' ||
    request.path === 'sys/wrapping/unwrap';
  return writeHashed(data, {
    hash: style.hash,
    numbers: !style.facts.openbao && fromJson,
    keepTimes: style.facts.openbao,
    clearKeys: mount.config.audit_non_hmac_response_keys,
    timeKeys: storedTimes[mount.type],
  });
}

function dataOf(event: AuditEvent, outcome: Outcome, style: AuditStyle): JsonObject | undefined {
  const { response } = event;
  if (outcome.dataError !== undefined) return { error: outcome.dataError };
  if (response?.raw !== undefined) return rawData(response, response.raw);
  if (response !== undefined && isWrittenByEngine(response)) return writtenResponse(event, style);
  return response?.data ?? undefined;
}

/** A response that is not JSON is logged as one string. */
function rawData({ status }: LogicalResponse, raw: NonNullable<LogicalResponse['raw']>): JsonObject {
  return {
    http_content_type: raw.contentType,
    http_raw_body: new TextDecoder().decode(raw.body),
    http_status_code: status ?? 200,
  };
}

/** A response with its own status is logged as the text that the engine wrote. */
function writtenResponse({ request, response }: AuditEvent, { facts }: AuditStyle): JsonObject {
  const warnings = (response?.warnings ?? []).filter(warning => !isFrameWarning(warning));
  const envelope: JsonObject = {
    request_id: request.id,
    lease_id: '',
    renewable: false,
    lease_duration: 0,
    data: response?.data ?? null,
    wrap_info: null,
    warnings: warnings.length > 0 ? warnings : null,
    auth: null,
    ...(facts.mountType ? { mount_type: '' } : {}),
  };
  return {
    http_content_type: 'application/json',
    http_raw_body: writeGoJson(struct(envelope)),
    http_status_code: response?.status ?? 200,
  };
}

function isWrittenByEngine({ status, data, warnings }: LogicalResponse): boolean {
  return status !== undefined && (data !== undefined || (warnings?.length ?? 0) > 0);
}

/** The warnings that the server adds are logged outside the text that the engine wrote. */
function outerWarnings(response: LogicalResponse | undefined): readonly string[] {
  const warnings = response?.warnings ?? [];
  return response !== undefined && isWrittenByEngine(response) ? warnings.filter(isFrameWarning) : warnings;
}

function elide(data: JsonObject): JsonObject {
  const elided: Record<string, Json | undefined> = { ...data };
  const { keys, key_info: info } = data;
  if (Array.isArray(keys)) elided['keys'] = keys.length;
  if (typeof info === 'object' && info !== null && !Array.isArray(info)) {
    elided['key_info'] = Object.keys(info).length;
  }
  return elided;
}

function writeWrapInfo(info: WrapInfo, style: AuditStyle): string {
  return writeMembers(namesOf(wrapOrder, style.facts), {
    ttl: writeNumber(info.ttl),
    token: writeText(style.secret(info.token)),
    accessor: writeText(style.accessor(info.accessor)),
    creation_time: writeText(info.creation_time),
    creation_path: writeText(info.creation_path),
    wrapped_accessor: writeText(style.accessor(info.wrapped_accessor ?? '')),
  });
}
