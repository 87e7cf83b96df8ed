import type { VaultClient } from '../../client.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { readIfAllowed } from '../../cluster/read-if-allowed.ts';
import { runWithRetries } from '../../cluster/run-check.ts';
import { tagError } from '../../core/error-tag.ts';
import { VaultError } from '../../core/errors.ts';
import type { CallOptions } from '../../routes.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import type { AuditDevice, AuditDevices } from '../../sys/routes.ts';
import type { StoredDevice } from './stored-tables.ts';

interface Config {
  readonly audits?: readonly { readonly path: string }[];
}

/**
 * Checks that OpenBao will accept its configured audit devices once it has the snapshot's. It adds and removes devices to
 * match its configuration, but never changes one, and no node becomes active instead.
 *
 * @param cluster - The cluster's devices, if its records could be decrypted. Otherwise, they are requested.
 * @returns Why the devices could not be compared, if so.
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if two devices are known to conflict.
 */
export async function checkAuditDevices(
  leader: VaultClient,
  snapshot: readonly StoredDevice[],
  cluster: readonly StoredDevice[] | undefined,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const conflicts = await findAuditConflicts(leader, snapshot, cluster, signal);
  if (conflicts === undefined)
    return 'a read of sys/audit or sys/config/state/sanitized was denied or blocked';
  if (conflicts.length === 0) return undefined;
  // No endpoint shows the options in the configuration, but a new name shows in the table and fits both sets of data.
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: no node would become active, because the audit configuration conflicts with the snapshot; nothing was changed. ${conflicts.join('. ')}. ` +
      'Give each such "audit" block a new name in the configuration of every node, do a rolling restart, and retry. ' +
      `If every node has already reloaded a configuration with the snapshot's settings, which this check cannot see, set "allowAuditMismatch"`,
  );
}

/** Describes each conflict. Returns `undefined` if the cluster's devices cannot be read. */
export async function findAuditConflicts(
  leader: VaultClient,
  snapshot: readonly StoredDevice[],
  cluster: readonly StoredDevice[] | undefined,
  signal: AbortSignal | undefined,
): Promise<string[] | undefined> {
  if (snapshot.length === 0) return [];
  const declared = cluster?.filter(({ isDeclared }) => isDeclared) ?? (await requestDeclared(leader, signal));
  return declared?.flatMap(device => snapshot.flatMap(stored => describeConflict(device, stored) ?? []));
}

/** Rejects a rollback across a change of the devices that could not be compared. Only an `audit` block can conflict. */
export async function expectNoDeclaredDevices(
  leader: VaultClient,
  mark: KeyMark | undefined,
  why: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  if ((await requestDeclared(leader, signal))?.length === 0) return;
  const compare = mark?.seal === 'shamir' ? `Pass the snapshot's "shares" to compare them. ` : '';
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: the audit devices have changed since the snapshot, and were not compared, because ${why}; nothing was changed. ${compare}` +
      'No node becomes active if an "audit" block has the name of a device of that time, but other settings. ' +
      'If blocks were only added, removed or renamed, set "allowAuditMismatch". If unsure, first rename every block, and do a rolling restart',
  );
}

/** Says why the devices of a snapshot could not be read. */
export function whyUnreadable(mark: KeyMark | undefined, hasShares: boolean, hasKeyring: boolean): string {
  if (hasKeyring || mark === undefined) return "the snapshot's records have an unknown format";
  if (mark.seal !== 'shamir') return 'only its KMS can decrypt the snapshot';
  return hasShares
    ? 'the key shares do not decrypt the snapshot: one may be mistyped, or of another key generation'
    : "that needs the snapshot's key shares";
}

/** Returns `undefined` if the reads are blocked. Only the configuration shows which devices are declared in it. */
async function requestDeclared(
  leader: VaultClient,
  signal: AbortSignal | undefined,
): Promise<AuditDevice[] | undefined> {
  const read = async (call: CallOptions): Promise<AuditDevice[] | undefined> => {
    const devices = await readIfAllowed<AuditDevices>(leader, 'GET /sys/audit', call);
    if (!devices) return undefined;
    if (Object.keys(devices).length === 0) return [];
    const config = await readIfAllowed<Config>(leader, 'GET /sys/config/state/sanitized', call);
    if (!config) return undefined;
    return config.audits?.flatMap(({ path }) => devices[path.replace(/\/?$/, '/')] ?? []) ?? [];
  };
  try {
    return (await runWithRetries(leader, read, { signal })).value;
  } catch (error) {
    throw tagError(
      withUnfinished(
        error,
        'The audit devices were not compared, and nothing was changed. Retry, or compare them yourself and set "allowAuditMismatch"',
      ),
      'says-unchanged',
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
