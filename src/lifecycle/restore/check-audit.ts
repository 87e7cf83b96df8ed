import type { VaultClient } from '../../client.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { runWithRetries } from '../../cluster/run-check.ts';
import { VaultError } from '../../core/errors.ts';
import type { CallOptions } from '../../routes.ts';
import type { AuditDevice, AuditDevices } from '../../sys/routes.ts';
import { readIfAllowed } from './read-if-allowed.ts';
import type { StoredDevice } from './stored-tables.ts';

interface Config {
  readonly audits?: readonly { readonly path: string }[];
}

/**
 * Checks that OpenBao will accept its configured audit devices once it has the snapshot's. It adds and removes devices to
 * match its configuration, but never changes one, and no node becomes active instead.
 *
 * @param cluster - The cluster's devices, if its records could be decrypted. Otherwise, they are requested.
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if two devices are known to conflict.
 */
export async function checkAuditDevices(
  leader: VaultClient,
  snapshot: readonly StoredDevice[],
  cluster: readonly StoredDevice[] | undefined,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (snapshot.length === 0) return;
  const declared = cluster?.filter(({ isDeclared }) => isDeclared) ?? (await requestDeclared(leader, signal));
  const conflicts = declared.flatMap(device =>
    snapshot.flatMap(stored => describeConflict(device, stored) ?? []),
  );
  if (conflicts.length === 0) return;
  // No endpoint shows the options in the configuration, but a new name shows in the table and fits both sets of data.
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: no node would become active, because the audit configuration conflicts with the snapshot; nothing was changed. ${conflicts.join('. ')}. ` +
      'Give each such "audit" block a new name in the configuration of every node, do a rolling restart, and retry. ' +
      "Do so even if the block already has the snapshot's settings, because OpenBao rejects any change to a device that it has enabled",
  );
}

/** Returns no devices if the reads are blocked. Only the configuration shows which devices are declared in it. */
async function requestDeclared(leader: VaultClient, signal: AbortSignal | undefined): Promise<AuditDevice[]> {
  const read = async (call: CallOptions): Promise<AuditDevice[]> => {
    const devices = await readIfAllowed<AuditDevices>(leader, 'GET /sys/audit', call);
    if (!devices) return [];
    const config = await readIfAllowed<Config>(leader, 'GET /sys/config/state/sanitized', call);
    return config?.audits?.flatMap(({ path }) => devices[path.replace(/\/?$/, '/')] ?? []) ?? [];
  };
  try {
    return (await runWithRetries(leader, read, { signal })).value ?? [];
  } catch (error) {
    throw withUnfinished(
      error,
      'The audit devices were not compared, and nothing was changed. Retry, or compare them yourself and restore without "shares" and "restart"',
    );
  }
}

function describeConflict(device: AuditDevice, stored: StoredDevice): string | undefined {
  const subject = `The device ${device.path}`;
  if (!device.path.startsWith(stored.path) && !stored.path.startsWith(device.path)) return undefined;
  if (device.path !== stored.path) return `${subject} overlaps the snapshot's ${stored.path}`;
  if (!stored.isDeclared) return `${subject} was enabled through the API in the snapshot`;
  const [current, restored] = [device.options ?? {}, stored.options ?? {}];
  const differences = [
    ...(['type', 'description', 'local'] as const).filter(field => device[field] !== stored[field]),
    ...Object.keys({ ...current, ...restored })
      .filter(name => current[name] !== restored[name])
      // Other options can contain credentials, such as the headers of an HTTP device.
      .map(name =>
        name === 'file_path'
          ? `file_path (${restored[name] ?? 'none'} in the snapshot, ${current[name] ?? 'none'} in the cluster)`
          : name,
      ),
  ];
  return differences.length > 0 ? `${subject} differs in ${differences.join(', ')}` : undefined;
}
