import { nativeSums } from '#platform';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { waitFor } from '../../core/wait.ts';
import type { SnapshotVerdict } from '../../raft/archive/verdict.ts';
import { verifySnapshot } from '../../raft/archive/verify-snapshot.ts';
import { type BackupManifest, datedAhead, timeInName } from './backup-manifest.ts';
import type { BackupStore } from './backup-store.ts';
import { listReadableBackups, type UnreadableBackup } from './list-backups.ts';
import { checkOtherClusters } from './other-clusters.ts';

export interface VerifyBackupOptions {
  readonly signal?: AbortSignal | undefined;
  /** With it the sealed sums are opened as well: the proof that these keys open it. */
  readonly unsealKey?: Uint8Array | undefined;
}

/** Reads a backup from its store and judges every byte of it, also against the sum in its manifest. */
export async function verifyBackup(
  store: BackupStore,
  manifest: BackupManifest,
  options: VerifyBackupOptions = {},
): Promise<SnapshotVerdict> {
  const { signal, unsealKey } = options;
  const expected = { expectedSha256: manifest.sha256, unsealKey, signal };
  return await verifySnapshot(store.read(manifest.snapshot), { ...nativeSums, ...expected });
}

export interface FoundBackup {
  readonly manifest: BackupManifest;
  /** Newer ones that are damaged by now or cannot be read, and how. */
  readonly passedOver: readonly { readonly snapshot: string; readonly problem: string }[];
  /** What to check before you restore it. Only there when the store has, or may have, backups of other clusters too. */
  readonly nextSteps?: readonly string[];
}

/**
 * The newest backup that is still good: each is read and verified, the newest first, until one is. Those that a wrong
 * clock has dated into the future come last.
 *
 * @throws {@link VaultError} `SNAPSHOT_INVALID` when there is none, with what is wrong with each. If a
 *   manifest could not be read, it throws that error of the store instead.
 * @throws {@link InvalidInputError} without `clusterId`, when the newest may be of an empty cluster that replaced another.
 */
export async function findGoodBackup(
  store: BackupStore,
  options: VerifyBackupOptions & { readonly clusterId?: string | undefined } = {},
): Promise<FoundBackup> {
  const passedOver: { snapshot: string; problem: string }[] = [];
  const { backups, unreadable } = await waitFor(listReadableBackups(store, options.clusterId), {
    signal: options.signal,
    where: 'findGoodBackup',
  });
  const nowMs = Date.now();
  const ahead = backups.filter(manifest => datedAhead(manifest, nowMs));
  for (const manifest of [...backups.filter(one => !ahead.includes(one)), ...ahead]) {
    const problem = await problemOf(store, manifest, options);
    if (problem === undefined) {
      // A key that opens it has chosen the cluster.
      const nextSteps = options.unsealKey === undefined ? checkOtherClusters(manifest, backups) : [];
      if (unreadable[0] !== undefined && (options.clusterId ?? options.unsealKey) === undefined)
        nextSteps.push(
          `this backup is of cluster ${manifest.clusterId}, and ${unreadable[0].snapshot} cannot be read and may be of another. Check that it is the right cluster, or pass "clusterId"`,
        );
      passedOver.push(...newerThan(manifest, unreadable));
      return { manifest, passedOver, ...(nextSteps.length > 0 && { nextSteps }) };
    }
    passedOver.push({ snapshot: manifest.snapshot, problem });
  }
  if (unreadable[0] !== undefined) throw unreadable[0].error;
  const told = passedOver.map(({ snapshot, problem }) => `${snapshot}: ${problem}`).join('; ');
  throw new VaultError(
    'SNAPSHOT_INVALID',
    `findGoodBackup: ${told === '' ? 'there is no verified backup in this store' : `no backup is good: ${told}`}`,
  );
}

function newerThan(
  found: BackupManifest,
  unreadable: readonly UnreadableBackup[],
): FoundBackup['passedOver'] {
  return unreadable
    .filter(({ snapshot }) => (timeInName(snapshot) ?? 0) >= (timeInName(found.snapshot) ?? 0))
    .map(({ snapshot, error }) => ({
      snapshot,
      problem: `its manifest cannot be read: ${messageOf(error)}`,
    }));
}

/** What is wrong with a backup; a disk that fails on one may still give back the next. */
async function problemOf(
  store: BackupStore,
  manifest: BackupManifest,
  options: VerifyBackupOptions,
): Promise<string | undefined> {
  try {
    const verdict = await verifyBackup(store, manifest, options);
    return verdict.ok ? undefined : verdict.problems[0].message;
  } catch (error) {
    if (isVaultError(error, 'ABORTED') || isVaultError(error, 'INVALID_INPUT')) throw error;
    return `it cannot be read: ${messageOf(error)}`;
  }
}
