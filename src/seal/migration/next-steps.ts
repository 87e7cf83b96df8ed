import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { messageOf } from '../../core/is-error.ts';
import type { SealChange } from './migration-plan.ts';

/**
 * A migration takes several storage writes. A node that fails between them stays out of the cluster until it restarts,
 * and may leave a root key that no seal decrypts. A running node may then have the only copy, in its memory.
 */
export const failedMoveAdvice: string =
  'If a node has logged "seal migration initiated" without "seal migration complete", first restart it with both seals, and unseal it, with "migrate" if it has a pending migration. Keep the others running. ' +
  'Once any node has logged "seal migration complete", do the same for nodes that have sealed themselves, and replace each that does not unseal, or call planRecovery if too few are left for a quorum. ' +
  'If none logs that, and a restarted node does not unseal or no node becomes active, the servers can no longer decrypt their root key: do not restart or step down an active node, copy newer data from it, and restore your last backup on new nodes with its seal';

export function unprovenStep(nodes: readonly ClusterNode[], to: string): string {
  return `Keep the previous seal until each of these nodes has started with only the seal "${to}" configured: ${nodes.map(({ id }) => id).join(', ')}. No such restart was seen: check what "restart" does without "keepPreviousSeal", and run this again if it skipped them.`;
}

export function uncheckedSharesStep(error: unknown): string {
  return `Verify the shares with rehearseShares, and keep earlier ones until then. A node that this run had not unsealed may have migrated the keys, and the check failed (${messageOf(error)}).`;
}

export function stepsAfter({ from, to }: Pick<SealChange, 'from' | 'to'>): string[] {
  const needs = from === 'shamir' ? 'these shares' : 'its KMS key';
  return [
    // Servers keep the unseal key of an earlier Shamir seal in core/shamir-kek, and use it again. Only a rekey replaces it.
    ...(to === 'shamir'
      ? [
          'If the shares were replaced under auto-unseal, run rekeyCluster now, before any backup, join or root key rotation. Until then the servers use the unseal key of an earlier Shamir seal for those.',
        ]
      : []),
    `Take a backup now. Backups that were taken with the seal "${from}" can be decrypted only with ${needs}: keep ${needs} as long as you keep them.`,
    ...(to === 'shamir'
      ? []
      : ['Never delete the KMS key: recovery shares cannot unseal the cluster or decrypt a new backup.']),
    `The migration did not rotate the keyring. Anyone who can decrypt an older backup has the encryption key of newer ones too.`,
  ];
}
