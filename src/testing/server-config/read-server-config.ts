import { HclError, type HclItem } from '../../hcl/hcl-tree.ts';
import { parseHcl } from '../../hcl/parse-hcl.ts';
import type { DeclaredAudit, Diagnostics } from '../cluster/world.ts';
import type { Facts } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { blockOf, boolOf, labelsOf, lastOf, nameOf, secondsOf, textOf } from './field-values.ts';
import { knownByBoth, knownByOpenBao, knownByVault, knownInListener } from './known-fields.ts';
import {
  type ConfiguredListener,
  type ConfiguredStorage,
  type ServerConfig,
  ServerConfigError,
  type UnknownField,
} from './server-config.ts';

/** Parses one configuration file. Throws a {@link ServerConfigError} with the server's message, line and column. */
export function readServerConfig(text: string, facts: Facts): ServerConfig {
  const items = parse(text, facts);
  const block = (...names: string[]): readonly HclItem[] =>
    items.filter(item => names.includes(nameOf(item)));
  const string = (name: string): string | undefined => textOf(lastOf(items, name), name);
  const listeners = block('listener').flatMap(spreadLabel);
  const [storage] = block('storage', 'backend').slice(-1);
  const [seal] = block('seal').slice(-1);
  return {
    listeners: listeners.map(readListener).filter(listener => listener !== undefined),
    audit: block('audit').map(readAudit),
    diagnostics: readDiagnostics(items, listeners),
    unknown: unknownFields(items, listeners, facts),
    ...present('storage', storage && readStorage(storage, facts)),
    ...present('apiAddress', string('api_addr')),
    ...present('clusterAddress', string('cluster_addr')),
    ...present('disableClustering', boolOf(lastOf(items, 'disable_clustering'), 'disable_clustering')),
    ...present('logLevel', string('log_level')),
    ...present('logFormat', string('log_format')),
    ...present('pidFile', string('pid_file')),
    ...present('defaultLeaseTtl', secondsOf(lastOf(items, 'default_lease_ttl'), 'default_lease_ttl')),
    ...present('maxLeaseTtl', secondsOf(lastOf(items, 'max_lease_ttl'), 'max_lease_ttl')),
    ...present(
      'unsafeAllowApiAudit',
      boolOf(lastOf(items, 'unsafe_allow_api_audit_creation'), 'unsafe_allow_api_audit_creation'),
    ),
    ...present(
      'disableStandbyReads',
      boolOf(lastOf(items, 'disable_standby_reads'), 'disable_standby_reads'),
    ),
    ...present('ui', boolOf(lastOf(items, 'ui'), 'ui')),
    ...present('disableMlock', boolOf(lastOf(items, 'disable_mlock'), 'disable_mlock')),
    ...present('seal', seal && labelsOf(seal)[0]),
  };
}

function parse(text: string, facts: Facts): readonly HclItem[] {
  try {
    return parseHcl(text, !facts.openbao);
  } catch (error) {
    if (error instanceof HclError) throw new ServerConfigError(error.message);
    // The parser is recursive, so deeply nested text overflows the stack.
    if (error instanceof RangeError) throw new ServerConfigError('nested too deeply');
    throw error;
  }
}

function present<K extends string, V>(name: K, value: V | undefined): { readonly [N in K]?: V } {
  return value === undefined ? {} : ({ [name]: value } as { readonly [N in K]: V });
}

/** `listener { tcp { … } }` means `listener "tcp" { … }`. */
function spreadLabel(item: HclItem): HclItem[] {
  if (item.keys.length > 1) return [item];
  return blockOf(item.value)
    .filter(inner => inner.value?.kind === 'object')
    .map(inner => ({ ...inner, keys: [...item.keys, ...inner.keys] }));
}

function readStorage(item: HclItem, facts: Facts): ConfiguredStorage {
  const [spread] = spreadLabel(item);
  const [type = ''] = spread ? labelsOf(spread) : [];
  const fields = blockOf(spread?.value);
  // OpenBao has no file storage since 2.7.
  const hasFiles = facts.flavor !== 'openbao-2.7';
  if (type !== 'raft' && type !== 'inmem' && !(type === 'file' && hasFiles)) {
    throw new ServerConfigError(`${facts.openbao ? 'unknown' : 'Unknown'} storage type ${type}`);
  }
  return {
    type,
    retryJoin: fields.some(field => nameOf(field) === 'retry_join'),
    ...present('path', textOf(lastOf(fields, 'path'), 'path')),
    ...present(
      'maxEntryBytes',
      Number(textOf(lastOf(fields, 'max_entry_size'), 'max_entry_size')) || undefined,
    ),
    ...present('nodeId', textOf(lastOf(fields, 'node_id'), 'node_id')),
  };
}

function readListener(item: HclItem, index: number): ConfiguredListener | undefined {
  const [type = ''] = labelsOf(item);
  if (type !== 'tcp' && type !== 'unix') {
    throw new ServerConfigError(
      `error parsing 'listener': listeners.${index}: unsupported listener type ${goQuote(type)}`,
    );
  }
  if (type === 'unix')
    throw new ServerConfigError(`listeners.${index}: the fake does not support unix sockets; use "tcp"`);
  const fields = blockOf(item.value);
  const text = (name: string): string | undefined => textOf(lastOf(fields, name), name);
  const address = text('address') ?? '127.0.0.1:8200';
  if (boolOf(lastOf(fields, 'tls_disable'), 'tls_disable')) return { address };
  const verifies = boolOf(
    lastOf(fields, 'tls_require_and_verify_client_cert'),
    'tls_require_and_verify_client_cert',
  );
  const clientCaFile = verifies ? text('tls_client_ca_file') : undefined;
  const tls = { certFile: text('tls_cert_file') ?? '', keyFile: text('tls_key_file') ?? '' };
  return { address, tls: clientCaFile === undefined ? tls : { ...tls, clientCaFile } };
}

function readAudit(item: HclItem): DeclaredAudit {
  const [type = '', path = type] = labelsOf(item);
  if (type === '')
    throw new ServerConfigError(`error parsing 'audit': a type and a path are needed: audit "file" "path"`);
  const fields = blockOf(item.value);
  const options: Record<string, string> = {};
  for (const field of fields) {
    if (nameOf(field) !== 'options') continue;
    for (const option of blockOf(field.value))
      options[nameOf(option)] = textOf(option.value, nameOf(option)) ?? '';
  }
  return {
    type,
    path,
    options,
    ...present('description', textOf(lastOf(fields, 'description'), 'description')),
    ...present('local', boolOf(lastOf(fields, 'local'), 'local')),
  };
}

function unknownFields(
  items: readonly HclItem[],
  listeners: readonly HclItem[],
  facts: Facts,
): UnknownField[] {
  const own = facts.openbao ? knownByOpenBao : knownByVault;
  const found = new Map<string, UnknownField>();
  const note = (item: HclItem): void => {
    const name = nameOf(item);
    const line = item.keys[0]?.position.line ?? 0;
    const column = item.keys[0]?.position.column ?? 0;
    found.set(`${name} ${line}:${column}`, line === 0 ? { name } : { name, position: { line, column } });
  };
  for (const item of items) if (!knownByBoth.has(nameOf(item)) && !own.has(nameOf(item))) note(item);
  for (const listener of listeners) {
    for (const field of blockOf(listener.value)) if (!knownInListener.has(nameOf(field))) note(field);
  }
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The diagnostic endpoints that a configuration enables. */
function readDiagnostics(items: readonly HclItem[], listeners: readonly HclItem[]): Partial<Diagnostics> {
  const telemetry = items.filter(item => nameOf(item) === 'telemetry');
  const fields = telemetry.flatMap(item => blockOf(item.value));
  // Without a value, the stanza keeps metrics for a day.
  const retention = secondsOf(lastOf(fields, 'prometheus_retention_time'), 'prometheus_retention_time');
  const prometheus = telemetry.length > 0 && retention !== 0;
  const openMetrics = listeners
    .flatMap(listener => blockOf(listener.value))
    .filter(item => nameOf(item) === 'telemetry')
    .some(item => flag(blockOf(item.value), 'unauthenticated_metrics_access'));
  return {
    ...(prometheus && { prometheus }),
    ...(openMetrics && { openMetrics }),
    ...(flag(items, 'introspection_endpoint') && { introspection: true }),
    ...(flag(items, 'raw_storage_endpoint') && { rawStorage: true }),
  };
}

function flag(items: readonly HclItem[], name: string): boolean {
  return boolOf(lastOf(items, name), name) ?? false;
}
