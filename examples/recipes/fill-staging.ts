import {
  type BackupStore,
  type ClusterNode,
  findGoodBackup,
  type RebuildPlan,
  rebuildCluster,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder, promptShares } from '@org/vault-lifecycle/node';

/**
 * Builds a staging cluster on empty servers from one of production's backups, by default the newest intact one.
 *
 * Staging must reach nothing but its KMS, or it revokes and rotates credentials in production's databases.
 * With auto-unseal, it needs production's KMS key. On OpenBao, it needs production's `auditFiles`, or audit
 * devices with other names. See docs/restore.md#fill-a-staging-copy.
 */
export async function fillStaging(
  nodes: readonly ClusterNode[],
  restart: RebuildPlan['restart'],
  chosen?: string,
): Promise<void> {
  const store = backupFolder('backups');
  const name = chosen ?? (await newest(store));
  console.log(`Restoring ${name}`);
  const report = await rebuildCluster(nodes, () => store.read(name), {
    restart,
    shares: promptShares({ threshold: 3 }), // production's
  });
  for (const step of report.nextSteps) console.log(step);
}

async function newest(store: BackupStore): Promise<string> {
  const { manifest, nextSteps } = await findGoodBackup(store, { prefix: 'vault' });
  if (nextSteps) throw new Error(`Name a backup: ${nextSteps.join('\n')}`);
  return manifest.snapshot;
}
