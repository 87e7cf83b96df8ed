import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { VaultError } from '../../core/errors.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import type { SealStatus } from '../../sys/routes.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import type { KnownKeys } from './known-keys.ts';
import { unsealAll, unsealMember } from './unseal-members.ts';

const where = 'bootstrapCluster';

/** Rejects nodes or a plan that their storage backend cannot support, before anything is changed. */
export function checkStorage(run: BootstrapRun, statuses: readonly SealStatus[]): void {
  const nodes = run.nodes.map((node, index) => ({ address: addressOf(node), status: statuses[index] }));
  const kinds = new Set(statuses.flatMap(({ storage_type }) => storage_type || []));
  if (kinds.size > 1) {
    const list = nodes.map(({ address, status }) => `${address} uses ${status?.storage_type}`).join(', ');
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: the nodes of a cluster need the same storage, but ${list}. Nothing was changed. Check the addresses and the configurations`,
    );
  }
  if (run.plan.autopilot !== undefined)
    expectRaftStorage(nodes, `${where}: "autopilot"`, 'Take it out of the plan');
  if (nodes.length > 1 && (kinds.has('file') || kinds.has('inmem')))
    expectRaftStorage(nodes, `${where}: joining nodes`, 'Bootstrap each server alone, or configure raft');
}

/**
 * Unseals the other nodes on shared storage, such as Consul. They do not join, because each finds the cluster
 * in that storage.
 */
export async function unsealOthers(
  run: BootstrapRun,
  active: ClusterNode,
  keys: KnownKeys,
): Promise<undefined> {
  run.advance('join');
  const others = run.nodes.filter(node => node !== active);
  await unsealAll(run, others, async node => {
    if (!(await node.vault.sys.initialized(run.call))) {
      throw new NotConvergedError(where, [
        `a shared storage: ${addressOf(node)} does not find the cluster of ${addressOf(active)}. Give both the same storage address and path, and run this again`,
      ]);
    }
    await unsealMember(run, node, keys);
  });
  run.report('join', 'skipped', undefined, 'the storage is not raft');
}
