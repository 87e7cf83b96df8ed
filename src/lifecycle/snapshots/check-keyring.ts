import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import { rootKeyCopies } from '../../seal/marks/mark-records.ts';
import { optionalRequest } from './optional-request.ts';

type Records = ReadonlyMap<string, Uint8Array>;

export interface KeyringEvidence {
  /** The key records of the snapshot, and those of the cluster if they can be read. */
  readonly snapshot: Records;
  readonly cluster: Records | undefined;
  readonly takenAtMs: () => number | undefined;
}

/**
 * After a restore, a server with a Shamir seal reads the restored root key with the keyring that it has in memory. If that
 * lacks the snapshot's encryption key, every node seals itself. A server with auto-unseal asks its KMS instead.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if the cluster is known to lack that key.
 */
export async function checkKeyring(
  leader: VaultClient,
  evidence: KeyringEvidence,
  signal: AbortSignal | undefined,
): Promise<void> {
  const term = termOf(evidence.snapshot) ?? 1;
  if (!(await lacksKey(leader, term, evidence, signal))) return;
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: this restore would seal every node; nothing was changed. The snapshot is encrypted with a key that the running cluster does not have (keyring term ${term}), ` +
      'as after a restore to before a keyring rotation. Have the key shares ready, set "force", and unseal each node afterwards',
  );
}

async function lacksKey(
  leader: VaultClient,
  term: number,
  { snapshot, cluster, takenAtMs }: KeyringEvidence,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const stored = cluster && termOf(cluster);
  if (term === 1 || (stored !== undefined && stored > term)) return false;
  const status = await optionalRequest(leader, (node, call) => node.sys.keyStatus(call), signal);
  const running = status?.term ?? stored;
  if (running === undefined || running > term) return false;
  // For two minutes after a rotation, the storage has the new key encrypted with the previous one.
  for (let from = running; from < term; from++) if (!snapshot.has(`core/upgrade/${from}`)) return true;
  if (status === undefined || running === 1) return false;
  // A key that is newer than the snapshot only shares its number with the snapshot's. Archives count whole seconds.
  const takenMs = takenAtMs();
  return takenMs !== undefined && Date.parse(status.install_time) >= takenMs + 1000;
}

/** An encrypted record begins with the term of its key, and every rotation rewrites the copy of the root key. */
function termOf(records: Records): number | undefined {
  const record = rootKeyCopies.map(name => records.get(name)).find(Boolean);
  if (record === undefined || record.length < 4) return undefined;
  return new DataView(record.buffer, record.byteOffset).getUint32(0);
}
