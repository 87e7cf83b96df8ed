import type { NodeSeal } from '../node-seal.ts';
import { hasPendingMigration } from '../pending-migration.ts';
import { leaderAmong, type MigratingNode } from './migrating-nodes.ts';

/** Returns the type of seal that the cluster's keys are stored under, if an active node shows it. */
export function storedSealOf(nodes: readonly MigratingNode[]): string | undefined {
  const seal = leaderAmong(nodes)?.seal;
  return seal?.migration ? undefined : seal?.type;
}

/** Returns whether a node with one of the plan's two seals has its own copy of the keys stored under `from`. */
export function storesUnder(from: string, { type, migration }: NodeSeal): boolean {
  return migration ? type !== from : type === from;
}

/**
 * Returns the unsealed nodes that have the seal `to`, but would not migrate the keys to it if they were
 * elected. The former leader of an unfinished migration is such a node for the rollback.
 */
export async function findUnprepared(
  nodes: readonly MigratingNode[],
  to: string,
  signal: AbortSignal | undefined,
): Promise<MigratingNode[]> {
  const unprepared: MigratingNode[] = [];
  for (const one of nodes) {
    const { seal } = one;
    if (seal?.type !== to || seal.sealed) continue;
    const isPending =
      seal.storedType === undefined ? seal.migration : await hasPendingMigration(one.node.vault, { signal });
    if (!isPending) unprepared.push(one);
  }
  return unprepared;
}
