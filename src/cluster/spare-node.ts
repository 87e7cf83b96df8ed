/**
 * A cluster can spare a node if the voters that remain apply a new raft entry. Nothing less proves it: autopilot reports
 * a stopped node as healthy for ten seconds, and one with a full disk until it is 1,000 entries behind. In an idle
 * cluster, even a partitioned node has the leader's index.
 */
import type { VaultClient } from '../client.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { isBlocked, mayBeFromMock } from '../http/errors/intermediary.ts';
import { uncached } from '../http/request/uncached.ts';
import type { CallOptions } from '../routes.ts';
import { mainFailure } from './node-failure.ts';
import { describeNode, type NodeState } from './node-state.ts';
import {
  latestIndex,
  type Replica,
  type ReplicationStatus,
  type ReplicationWait,
  untilApplied,
} from './until-applied.ts';

interface SpareCheck<Node extends Replica> extends ReplicationWait<Node> {
  /** An index that the leader had before the check. Pass it if the leader may be reached through a standby. */
  readonly earlierIndex?: bigint | undefined;
}

/** Commits a new raft entry, by creating a wrapping token that expires after a second. */
async function writeProbe(leader: VaultClient, where: string, call: CallOptions): Promise<void> {
  await leader.sys.wrapping.wrap({ probe: where }, { ...call, ttl: '1s' });
}

/** Like {@link writeProbe}, for an address that may belong to a standby or a load balancer. */
async function writeProbeAnywhere(vault: VaultClient, where: string, call: CallOptions): Promise<void> {
  // Nobody needs the token, so a lost response can be retried.
  const wrapped = uncached({ ...call, wrapTtl: '1s', needs: ['wrap_info'], repeat: 'safe' } as const);
  try {
    await vault.send({ ...wrapped, route: 'POST /sys/wrapping/wrap', body: { probe: where } });
  } catch (error) {
    if (!isVaultError(error, 'SERVER_ERROR')) throw error;
    // An OpenBao standby fails on `sys/wrapping/wrap`, but forwards other wrapped requests. The default policy allows both.
    await vault.send({ ...wrapped, route: 'POST /sys/tools/hash', body: { input: 'AA==' } });
  }
}

/**
 * Writes a new entry, and waits until the nodes have applied it. Returns `undefined` if a policy, a gateway or a mock
 * keeps that wait from starting.
 */
export async function checkSpareIfAllowed<Node extends Replica>(
  leader: VaultClient,
  wait: SpareCheck<Node>,
): Promise<ReplicationStatus<Node> | undefined> {
  const call = { signal: wait.signal };
  if (!(await confirmCommit(leader, wait.where, call))) return undefined;
  const status = await leader.sys.leader(call).catch(undefinedIfBlocked);
  if (status === undefined && wait.earlierIndex === undefined) return undefined;
  const reported = BigInt(status?.raft_committed_index ?? 0);
  // A standby reports its own index, and it may be the very node that is stuck.
  const { earlierIndex = -1n } = wait;
  return await untilApplied(status?.is_self || reported > earlierIndex ? reported : earlierIndex + 1n, wait);
}

/**
 * Proves that the leader's earlier entries are committed, by committing another. Returns `undefined` if the write is
 * blocked.
 */
export async function confirmCommit(
  leader: VaultClient,
  where: string,
  call: CallOptions,
): Promise<true | undefined> {
  return await writeProbeAnywhere(leader, where, call).then(() => true, undefinedIfBlocked);
}

/** Commits a new entry without a token, by wrapping a public response. It does nothing if a gateway blocks that. */
export async function writeProbeWithoutToken(leader: VaultClient, call: CallOptions): Promise<void> {
  await leader
    .withToken(undefined)
    .send(uncached({ ...call, route: 'GET /sys/internal/ui/mounts', wrapTtl: '1s' }))
    .catch(undefinedIfBlocked);
}

function undefinedIfBlocked(error: unknown): undefined {
  if (!isBlocked(error) && !mayBeFromMock(error)) throw error;
}

/** The next step for a report whose check was blocked. */
export const uncheckedStep: string =
  'check that the cluster accepts writes and that every voter applies them. That was not verified, because the check needs "update" on sys/wrapping/wrap';

/**
 * Writes a new entry, waits until the nodes at `addresses` have applied it under one leader, and returns the leader's
 * address.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` with the state of each node, or the error of the write.
 */
export async function expectSpare(
  leader: VaultClient,
  wait: Omit<ReplicationWait<NodeState>, 'isDone'> & { readonly addresses: readonly string[] },
): Promise<string> {
  const isDone = (behind: readonly NodeState[], all: readonly NodeState[]): boolean =>
    all.filter(node => node.active).length === 1 &&
    !behind.some(({ address }) => wait.addresses.includes(address));
  const call = { signal: wait.signal };
  await writeProbe(leader, wait.where, call);
  const { done, index, nodes } = await untilApplied(await latestIndex(leader, call), { ...wait, isDone });
  if (done) return (nodes.find(node => node.active) as NodeState).address;
  throw new VaultError(
    'NOT_CONVERGED',
    `${wait.where}: every node must reach raft index ${index} under one leader, but ${nodes.map(describeNode).join(', ')}. Check their disks, logs and cluster ports`,
    { cause: mainFailure(nodes) },
  );
}
