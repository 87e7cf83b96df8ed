import type { Session, VaultClient } from '@org/vault-lifecycle';
import { type ClusterNode, findGoodBackup, restoreSnapshot } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, promptShares } from '@org/vault-lifecycle/node';

/**
 * Fills a running staging cluster with one of production's backups, by default the newest intact one.
 *
 * Staging must reach nothing but its KMS, or it revokes and rotates credentials in production's databases.
 * With auto-unseal, it needs production's KMS key. On OpenBao, it needs production's `auditFiles`, or audit
 * devices with other names. See docs/restore.md#fill-a-staging-copy.
 */
export async function fillStaging(
  staging: VaultClient | Session,
  restart: (node: ClusterNode & { address: string }) => unknown,
  chosen?: string,
): Promise<void> {
  const store = backupFolder('backups');
  const found = await findGoodBackup(store, { prefix: 'vault' });
  const name = chosen ?? found.manifest.snapshot;
  if (found.nextSteps && !chosen) throw new Error(`Name a backup: ${found.nextSteps.join('\n')}`);
  console.log(`Restoring ${name}`);
  const report = await restoreSnapshot(staging, () => store.read(name), {
    restart,
    shares: promptShares({ threshold: 3 }), // production's
    force: true,
  });
  for (const step of report.nextSteps) console.log(step);
}
