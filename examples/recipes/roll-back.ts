import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Session, VaultClient } from '@org/vault-lifecycle';
import { type ClusterNode, listBackups, restoreSnapshot, takeBackup } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, fileSource, promptShares } from '@org/vault-lifecycle/node';

/**
 * Rolls back a running cluster to a backup in the folder `backups`, and prints how to undo that, also after a
 * rerun. Without a name, it lists the backups. Read docs/restore.md first.
 *
 * If you finish an interrupted restore by hand or give up, delete `backups/undo/unfinished`. Otherwise your
 * next restore counts as a rerun, and prints the undo of the interrupted one.
 */
export async function rollBack(
  vault: VaultClient | Session,
  restart: (node: ClusterNode & { address: string }) => unknown,
  name?: string,
): Promise<void> {
  if (name === undefined) {
    const { backups } = await listBackups(backupFolder('backups'));
    console.table(backups, ['snapshot', 'takenAt', 'clusterId', 'leader']);
    return;
  }

  const { snapshot } = await takeBackup(vault, backupFolder('backups/undo'));
  // A rerun backs up the restored data, so this file keeps the first undo.
  const marker = 'backups/undo/unfinished';
  const isRerun = existsSync(marker);
  const undo = isRerun ? readFileSync(marker, 'utf8') : `undo/${snapshot}`;
  if (isRerun) console.log(`Resuming. The current data is in undo/${snapshot}`);
  if (undo !== name) console.log(`To undo, restore ${undo}`);

  const report = await restoreSnapshot(vault, fileSource(`backups/${name}`), {
    rejectOtherCluster: true,
    restart,
    shares: promptShares({ threshold: 3 }), // not read with auto-unseal
    onProgress({ phase, problem }) {
      if (problem) console.warn(problem);
      if (phase !== 'verify' && !existsSync(marker)) writeFileSync(marker, undo);
    },
  }).catch(error => {
    const isRejected = /RESTORE_NOT_APPLIED|PERMISSION_DENIED/.test(error.code);
    if (isRejected && !isRerun) rmSync(marker, { force: true });
    throw error;
  });
  if (report.state === 'applied') rmSync(marker, { force: true });
  for (const step of report.nextSteps) console.log(step);
}
