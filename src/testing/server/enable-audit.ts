import type { AuditDevice } from '../records/audit-device.ts';
import { type ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { parseGoBool } from '../wire/weak-decode.ts';
import { checkHttpOptions, checkSocketOptions } from './check-audit-target.ts';
import type { ServerCore } from './server-core.ts';

export interface AuditSpec {
  readonly path: string;
  readonly type: string;
  readonly description?: string;
  readonly local?: boolean;
  readonly options?: Readonly<Record<string, string>>;
}

const types = new Set(['file', 'socket', 'syslog']);

/** Enables an audit device, or throws an `ErrorResponse`. No files are written: the lines are kept in memory. */
export function enableAudit(core: ServerCore, spec: AuditSpec, declared: boolean): AuditDevice {
  const { facts, audit, random } = core;
  const path = spec.path.endsWith('/') ? spec.path : `${spec.path}/`;
  const options = spec.options ?? {};
  const invalid = facts.openbao ? '' : ': invalid configuration';
  if (facts.openbao ? options['prefix'] !== undefined : options['prefix']) {
    throw errorResponse(
      facts.openbao
        ? 'audit log prefixing is not allowed'
        : 'audit prefixing is not enabled in configuration, audit prefixing may not be configured for file sinks',
    );
  }
  for (const device of audit.devices()) {
    if (device.path.startsWith(path) || path.startsWith(device.path))
      throw errorResponse(`path already in use${invalid}`);
  }
  if (!types.has(spec.type) && !(facts.openbao && spec.type === 'http')) {
    throw errorResponse(`unknown backend type: ${JSON.stringify(spec.type)}${invalid}`);
  }
  if (!facts.openbao && ['filter', 'fallback', 'exclude'].some(name => options[name] !== undefined)) {
    throw errorResponse('enterprise-only options supplied: invalid configuration');
  }
  if (!facts.openbao && parseGoBool(options['skip_test'] || 'false') === undefined)
    throw errorResponse("cannot parse supplied 'skip_test' setting: invalid configuration");
  checkOptions(core, spec.type, options);
  const device: AuditDevice = {
    path,
    type: spec.type,
    description: spec.description ?? '',
    options,
    local: spec.local ?? false,
    uuid: random.uuid(),
    accessor: `audit_${spec.type}_${random.hex(8)}`,
    salt: random.uuid(),
    declared,
  };
  audit.put(device);
  return device;
}

function checkOptions(core: ServerCore, type: string, options: Readonly<Record<string, string>>): void {
  const { facts } = core;
  const vault = (text: string): ErrorResponse => errorResponse(`unable to create new audit backend: ${text}`);
  const format = facts.openbao ? options['format'] : options['format']?.trim().toLowerCase();
  if (format !== undefined && format !== 'json' && !(format === 'jsonx' && !facts.openbao)) {
    throw errorResponse(
      format === 'jsonx'
        ? 'jsonx formatting has been removed, consider switching to json by omitting "format" or setting it to "json"'
        : facts.openbao
          ? `unknown format type ${JSON.stringify(format)}`
          : 'unable to create new audit backend: unsupported "format": invalid configuration',
    );
  }
  for (const name of ['log_raw', 'hmac_accessor', 'elide_list_responses']) {
    const text = options[name];
    if (text === undefined || parseGoBool(text) !== undefined) continue;
    throw facts.openbao
      ? errorResponse(`strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`)
      : vault(`unable to parse ${JSON.stringify(name)}: invalid configuration`);
  }
  if (type === 'socket') checkSocketOptions(options, facts);
  if (type === 'http') checkHttpOptions(options);
  if (type !== 'file') return;
  const file = options['file_path'] ?? options['path'] ?? '';
  if (file === '')
    throw facts.openbao
      ? errorResponse('file_path is required')
      : vault('"file_path" is required: invalid configuration');
  const mode = facts.openbao ? options['mode'] : options['mode'] || undefined;
  const isOctal = /^[0-7]+$/.test(mode ?? '0');
  if (mode !== undefined && (!isOctal || Number.parseInt(mode, 8) >= 2 ** 32)) {
    throw facts.openbao
      ? errorResponse(
          `strconv.ParseUint: parsing ${JSON.stringify(mode)}: ${isOctal ? 'value out of range' : 'invalid syntax'}`,
        )
      : vault(`invalid mode: ${mode}`);
  }
  if (facts.openbao) return;
  if (mode !== undefined && (Number.parseInt(mode, 8) & 0o111) !== 0) {
    throw vault(`file mode may not be executable: ${mode}`);
  }
  // Vault compares only this option, so two devices without it collide too.
  if (core.audit.devices().some(device => device.options?.['file_path'] === options['file_path']))
    throw errorResponse('file_path already in use: invalid configuration');
}
