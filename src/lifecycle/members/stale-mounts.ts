import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { sleep } from '../../core/wait.ts';

type List = 'mounts' | 'auth';

/** A standby usually shows a new mount a moment after the leader does. */
const lagMs = 3000;
const intervalMs = 500;

/**
 * Returns a next step if a node that has caught up serves different mounts than the leader. After a restore,
 * a new OpenBao node can load its mounts while it replays the log from before the restore, and it keeps them
 * when the snapshot arrives.
 */
export async function staleMountSteps(
  leader: VaultClient,
  node: ClusterNode,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const standby = leader.withNodes([addressOf(node)]);
  const differs = async (list: List): Promise<boolean> => {
    const expected = await ownMounts(leader, list, signal);
    return expected !== undefined && expected !== ((await ownMounts(standby, list, signal)) ?? expected);
  };
  for (let waitedMs = 0; (await differs('mounts')) || (await differs('auth')); waitedMs += intervalMs) {
    if (waitedMs >= lagMs) {
      return [
        `restart and unseal ${node.id} (${addressOf(node)}), and keep it out of the load balancer until then: its secrets engines or ` +
          "auth methods differ from the leader's. An OpenBao node that joins after a restore can keep those from before the restore",
      ];
    }
    await sleep(leader.clock, intervalMs, { signal, where: 'addNode' });
  }
  return [];
}

/** Returns the paths and accessors that one node lists, or `undefined` if the request fails. */
function ownMounts(
  vault: VaultClient,
  list: List,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  return optionalRequest(
    vault.withNamespace('').withReads('any'),
    async (node, call) =>
      Object.entries(await node.sys[list].list(call))
        .map(([path, mount]) => `${path} ${mount?.accessor}`)
        .sort()
        .join(),
    signal,
  );
}
