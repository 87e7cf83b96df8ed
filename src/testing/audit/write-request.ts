import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { AuditedHeaders } from '../records/audit-device.ts';
import { writeGoJson } from '../wire/go-json-write.ts';
import { anyNames } from '../wire/null-prototype.ts';
import type { AuditEvent } from './audit-event.ts';
import {
  type AuditStyle,
  memberOrder,
  namesOf,
  writeMembers,
  writeNumber,
  writeText,
} from './audit-style.ts';
import { clientId } from './client-id.ts';
import { existenceChecked } from './outcome.ts';
import { writeHashed } from './write-hashed.ts';

const order = memberOrder([
  'id',
  'client_id',
  'operation',
  'mount_point',
  'mount_type',
  'mount_accessor',
  'mount_running_version',
  'mount_class',
  'client_token',
  'client_token_accessor',
  'namespace',
  'path',
  'data',
  'remote_address',
  'remote_port',
  'wrap_ttl',
  'headers',
]);

interface Written {
  readonly style: AuditStyle;
  readonly withAccessor: boolean;
  readonly text: string;
}

/** Reuses the text of the request line for the response line, if nothing changed. */
const written = new WeakMap<LogicalRequest, Written>();

/** The `request` of a line. It has the mount's accessor once the mount is known. */
export function writeRequest(event: AuditEvent, config: AuditedHeaders, style: AuditStyle): string {
  const { request, phase, decision } = event;
  const withAccessor =
    existenceChecked(request) || (decision?.allowed === true && (phase === 'response' || isWrite(request)));
  const last = written.get(request);
  if (last !== undefined && last.style === style && last.withAccessor === withAccessor) return last.text;
  const { mount, token, data } = request;
  const mounted = mount.path !== '';
  const text = writeMembers(namesOf(order, style.facts), {
    // Vault assigns no ID to help requests.
    id: request.operation === 'help' && !style.facts.openbao ? '' : writeText(request.id),
    client_id: token === undefined ? '' : writeText(clientId(token)),
    operation: writeText(request.operation),
    mount_point: writeText(mount.path),
    mount_type: mounted ? writeText(mount.type) : '',
    mount_accessor: mounted && withAccessor ? writeText(mount.accessor) : '',
    mount_running_version: mounted ? writeText(mount.running_plugin_version) : '',
    mount_class: mounted ? writeText(mount.class) : '',
    client_token: writeText(style.secret(token?.id ?? request.clientToken)),
    client_token_accessor: writeText(style.accessor(token?.accessor ?? '')),
    namespace: writeNamespace(request),
    path: writeText(request.path),
    data: writeData(request, style),
    remote_address: writeText(request.remoteAddress),
    remote_port: writeNumber(request.remotePort),
    wrap_ttl: writeNumber(Math.trunc(request.wrapTtl)),
    headers: writeHeaders(request, config, style),
  });
  if (Object.keys(data).length > 0 || phase === 'request')
    written.set(request, { style, withAccessor, text });
  return text;
}

function isWrite({ operation }: LogicalRequest): boolean {
  return operation === 'create' || operation === 'update';
}

function writeNamespace({ namespace: { id, path } }: LogicalRequest): string {
  return path === '' ? `{"id":"${id}"}` : `{"id":"${id}","path":${writeGoJson(path)}}`;
}

function writeData({ data, mount }: LogicalRequest, style: AuditStyle): string {
  if (Object.keys(data).length === 0) return '';
  if (style.raw) return writeGoJson(data);
  return writeHashed(data, {
    hash: style.hash,
    numbers: !style.facts.openbao,
    keepTimes: style.facts.openbao,
    clearKeys: mount.config.audit_non_hmac_request_keys,
    timeKeys: undefined,
  });
}

function writeHeaders({ headers }: LogicalRequest, config: AuditedHeaders, style: AuditStyle): string {
  let shown: Record<string, readonly string[]> | undefined;
  for (const name of Object.keys(config)) {
    const value = headers[name];
    if (value === undefined) continue;
    shown ??= anyNames();
    shown[name] = [config[name]?.hmac ? style.hash(value) : value];
  }
  return shown === undefined ? '' : writeGoJson(shown);
}
