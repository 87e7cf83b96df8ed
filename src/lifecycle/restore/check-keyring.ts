import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { leaderPrefix, rootKeyCopies } from '../../seal/key-generation/key-records.ts';
import { forceWarning } from './key-change.ts';

type Records = ReadonlyMap<string, Uint8Array>;

export interface KeyringEvidence {
  /** The key records of the snapshot, and those of the cluster if they can be read. */
  readonly snapshot: Records;
  readonly cluster: Records | undefined;
  readonly takenAtMs: () => number | undefined;
}

/**
 * Checks that the restore will not seal the cluster. After a restore, a server with a Shamir seal decrypts
 * the restored root key with the keyring that it has in memory. If that keyring lacks the snapshot's
 * encryption key, every node seals itself. A server with auto-unseal uses its KMS instead.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if the cluster lacks that key, or may lack it because the
 *   two keyrings are known to have diverged.
 */
export async function checkKeyring(
  leader: VaultClient,
  evidence: KeyringEvidence,
  signal: AbortSignal | undefined,
): Promise<void> {
  const term = newestTerm(evidence.snapshot) ?? 1;
  const finding = await compareKeyrings(leader, term, evidence, signal);
  if (finding === undefined) return;
  const [seals, has] = finding === 'lacks-key' ? ['would', 'does not'] : ['may', 'may not'];
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: this restore ${seals} seal every node; nothing was changed. The snapshot is encrypted with a key that the running cluster ${has} have (keyring term ${term}), ` +
      'as after a restore to before a keyring rotation. Have the key shares ready, set "force", and unseal each node afterwards. ' +
      forceWarning,
  );
}

/** Returns `undefined` if nothing distinguishes the snapshot from one of the cluster's own past. */
async function compareKeyrings(
  leader: VaultClient,
  term: number,
  { snapshot, cluster, takenAtMs }: KeyringEvidence,
  signal: AbortSignal | undefined,
): Promise<'lacks-key' | 'diverged' | undefined> {
  if (term === 1) return undefined;
  const status = await optionalRequest(leader, (node, call) => node.sys.keyStatus(call), signal);
  const running = status?.term ?? (cluster && newestTerm(cluster));
  if (running === undefined) return undefined;
  // For two minutes after a rotation, the storage has the new key encrypted with the previous one.
  for (let from = running; from < term; from++) if (!snapshot.has(`core/upgrade/${from}`)) return 'lacks-key';
  if (running === 1) return undefined;
  if (cluster !== undefined && isKeyFromOtherLeadership(Math.min(running, term), cluster, snapshot))
    return 'lacks-key';

  const takenMs = takenAtMs();
  if (status === undefined || takenMs === undefined) return undefined;
  // Servers round the time of an archive to the nearest second, so only a larger difference counts.
  const newerByMs = Date.parse(status.install_time) - takenMs;
  // The snapshot lacks a key that is older than it, so it was taken after a rollback. The term of that rollback is unknown.
  if (running > term) return newerByMs <= -1000 ? 'diverged' : undefined;
  // A key that was installed after the snapshot was taken cannot be the snapshot's key, even if it has the
  // same term.
  return newerByMs >= 1000 ? 'lacks-key' : undefined;
}

/**
 * Returns whether the cluster created its key of this term since the last election or restore, and the snapshot is not from
 * that period. A snapshot from that period has the same leader records, byte for byte.
 */
function isKeyFromOtherLeadership(term: number, cluster: Records, snapshot: Records): boolean {
  const leaders = [...cluster].filter(([name]) => name.startsWith(leaderPrefix));
  return (
    leaders.every(([, record]) => (termOf(record) ?? term) < term) &&
    leaders.some(([name, record]) => record.toHex() !== (snapshot.get(name) ?? new Uint8Array()).toHex())
  );
}

/**
 * Returns the newest keyring term. It is that of the stored copy of the root key, which every rotation
 * rewrites.
 */
function newestTerm(records: Records): number | undefined {
  return termOf(rootKeyCopies.map(name => records.get(name)).find(Boolean));
}

/** An encrypted record begins with the term of its key. */
function termOf(record: Uint8Array | undefined): number | undefined {
  if (record === undefined || record.length < 4) return undefined;
  return new DataView(record.buffer, record.byteOffset).getUint32(0);
}
