import type { VaultClient } from '../../client.ts';
import { expectOneCluster, type NodeStatus } from '../../cluster/expect-one-cluster.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { leaderFor } from '../../cluster/find-leader.ts';
import { sampleAddress } from '../../cluster/load-balancer.ts';
import { slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import type { OnFailure } from '../../core/poll.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';

const where = 'restoreSnapshot';
const maxSamples = 3;

/** The cluster as it is before the upload. */
export interface Target {
  readonly vault: VaultClient;
  readonly leader: VaultClient;
  /** The address of the leader. */
  readonly address: string;
  readonly statuses: readonly NodeStatus[];
  /** The nodes that are up and unsealed. */
  readonly available: readonly string[];
  /** How long the network may take for a request to any node. */
  readonly latencyMs: number;
}

export async function findTarget(
  vault: VaultClient,
  { signal, timeoutMs = 0 }: RestoreSnapshotOptions,
  onFailure?: OnFailure,
): Promise<Target> {
  const statuses = await expectOneCluster(vault, where, { signal, nodeTimeoutMs: slowNodeTimeoutMs });
  expectRaftStorage(statuses, where);
  // A request that times out loses its connection, and a new one takes three round trips.
  const latencyMs = Math.min(
    Math.round(3 * Math.max(...statuses.map(({ tookMs }) => tookMs))),
    slowNodeTimeoutMs,
  );
  // A new leader of a large cluster takes long to become active, but a cluster that cannot elect one should fail soon.
  const mayElect = statuses.filter(({ status }) => status?.sealed === false).length > vault.nodes.length / 2;
  const wait = { timeoutMs: Math.max(10_000 + 3 * latencyMs, mayElect ? timeoutMs : 0), signal, onFailure };
  const leader = await leaderFor(vault, where, wait);
  const address = leader.nodes[0] as string;
  const available = statuses
    .filter(node => node.address === address || node.status?.sealed === false)
    .map(node => node.address);
  return { vault, leader, address, statuses, available, latencyMs };
}

/**
 * Returns the leader once a sample of its address has reached no standby. After an election, that is another node.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if the address keeps reaching standbys.
 */
export async function confirmLeader(
  target: Target,
  options: RestoreSnapshotOptions,
): Promise<Pick<Target, 'leader' | 'address'>> {
  let { leader, address } = target;
  for (let samples = 1; ; samples++) {
    const { roles, isBalanced } = await sampleAddress(leader, { signal: options.signal });
    // A tunnel passes this check, as does a pool with only the active node. A sample can also miss a standby.
    if (!roles.has('standby')) return { leader, address };
    if (isBalanced || samples === maxSamples)
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${where}: ${address} reaches standbys as well as the leader, as a load balancer does; nothing was changed. ` +
          "An OpenBao standby that receives a snapshot restores nothing and seals itself. Give the client each node's own address",
      );
    ({ leader, address } = await findTarget(target.vault, options));
  }
}
