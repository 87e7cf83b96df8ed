import type { VaultClient } from '../../../client.ts';
import { isVaultError } from '../../../core/errors.ts';
import { productOf } from '../../../core/product.ts';
import { isBlocked } from '../../../http/ignore-failure.ts';
import type { AuditDevice, AuditRequest } from '../../../sys/routes.ts';
import type { BootstrapRun } from '../bootstrap-run.ts';
import { type BootstrapChange, slashed } from './change.ts';
import { compareFields, flag, type Normalizers, optionFields, text } from './compare-fields.ts';

/**
 * `uri`, `headers` and `prefix` are left out so that they stay hidden: they can contain the API key of a log
 * service.
 */
const normalizers: Normalizers = {
  type: text,
  description: text,
  local: flag,
  ...optionFields<Normalizers[string]>({
    file_path: text,
    mode: value => text(value ?? '0600'),
    format: value => value ?? 'json',
    address: text,
    socket_type: text,
    facility: text,
    tag: text,
    log_raw: flag,
    hmac_accessor: value => flag(value ?? true),
    elide_list_responses: flag,
  }),
};

/** Enables the audit devices that are missing. Servers cannot modify an existing one. */
export async function applyAudit(
  run: BootstrapRun,
  vault: VaultClient,
  devices: Readonly<Record<string, AuditRequest>>,
): Promise<void> {
  const { ledger } = run;
  const present = await ledger.read(() => vault.sys.audit.list(run.call));
  for (const [path, device] of Object.entries(devices)) {
    const subject = { kind: 'audit', name: slashed(path) };
    const creation = {
      action: 'create',
      ...subject,
      fields: compareFields(normalizers, fieldsOf(device)),
    } as const;
    const found = present?.[subject.name];
    if (found === undefined) {
      if (await enable(run, vault, creation, device)) continue;
      ledger.addFatalConflict(
        subject,
        creation.fields,
        `audit device ${subject.name}: this server takes audit devices from its configuration only; add an audit "${device.type}" "${path}" stanza there on every node and send SIGHUP`,
      );
      continue;
    }
    // Initialization created this device from the server's configuration.
    if (ledger.isNewCluster) ledger.record(creation);
    const fields = compareFields(normalizers, fieldsOf(device), fieldsOf(found));
    if (found.type === device.type)
      ledger.addConflict(
        subject,
        fields,
        'a device cannot be changed. Add one at another path, then remove this one',
      );
    else
      ledger.addFatalConflict(
        subject,
        fields,
        `audit device ${subject.name} is of type ${found.type}, not ${device.type}`,
      );
  }
}

/** Enables a device. Returns false if the server accepts audit devices only from its configuration file. */
async function enable(
  run: BootstrapRun,
  vault: VaultClient,
  change: BootstrapChange,
  device: AuditRequest,
): Promise<boolean> {
  if (run.ledger.planOnly && (await wouldReject(run, vault, change.name))) return false;
  try {
    await run.ledger.apply(change, () => vault.sys.audit.enable(change.name.slice(0, -1), device, run.call));
    return true;
  } catch (error) {
    if (isVaultError(error) && /declarative, config-based audit/.test(error.message)) return false;
    throw error;
  }
}

async function wouldReject(
  { ledger, call }: BootstrapRun,
  vault: VaultClient,
  name: string,
): Promise<boolean> {
  if (productOf(await vault.sys.health(call)) !== 'openbao') return false;
  const config = await ledger
    .read(() => vault.read<Record<string, unknown>>('sys/config/state/sanitized', undefined, call))
    .catch(error => {
      if (!isBlocked(error)) throw error;
      return undefined;
    });
  const allowed = config?.data['unsafe_allow_api_audit_creation'];
  if (allowed === undefined)
    ledger.notes.push(
      `check that audit device ${name} is in the servers' configuration: OpenBao takes devices from there, and the dry run could not read it`,
    );
  return allowed === false;
}

function fieldsOf({ type, description, local, options }: AuditRequest | AuditDevice): object {
  return { type, description, local, ...optionFields(options) };
}
