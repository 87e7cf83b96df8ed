/**
 * A cluster can spare a node if the voters that remain apply a new raft entry. Nothing less proves it: autopilot reports
 * a stopped node as healthy for ten seconds, and one with a full disk until it is 1,000 entries behind. In an idle
 * cluster, even a partitioned node has the leader's index.
 */
import type { VaultClient } from '../client.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { isGatewayFailure } from '../http/errors/intermediary.ts';
import { addedCheck } from '../http/request/added-check.ts';
import type { CallOptions } from '../routes.ts';
import { mainFailure } from './node-failure.ts';
import { describeNode, type NodeState } from './node-state.ts';
import { optionalRequest } from './query-nodes.ts';
import { type CheckResult, runWithRetries, whyBlocked } from './run-check.ts';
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
  const wrapped = addedCheck({ ...call, wrapTtl: '1s', needs: ['wrap_info'], repeat: 'safe' } as const);
  try {
    await vault.send({ ...wrapped, route: 'POST /sys/wrapping/wrap', body: { probe: where } });
  } catch (error) {
    if (!isVaultError(error, 'SERVER_ERROR')) throw error;
    // An OpenBao standby fails on `sys/wrapping/wrap`, but forwards other wrapped requests. The default policy allows both.
    await vault
      .send({ ...wrapped, route: 'POST /sys/tools/hash', body: { input: 'AA==' } })
      .catch(async (second: unknown) => {
        const status = await optionalRequest(vault, (node, options) => node.sys.leader(options), call.signal);
        // Only a standby's server error is harmless, so a blocked fallback must not hide any other.
        throw status === undefined || status.is_self || isGatewayFailure(error) ? error : second;
      });
  }
}

/** Writes a new entry, and waits until the nodes have applied it, unless that check is blocked. */
export async function checkSpareIfAllowed<Node extends Replica>(
  leader: VaultClient,
  wait: SpareCheck<Node>,
): Promise<CheckResult<ReplicationStatus<Node>>> {
  const entry = await commitEntry(leader, wait, { signal: wait.signal });
  return entry.blockedBy ? entry : { value: await untilApplied(entry.value, wait) };
}

/** Writes a new entry, and returns an index that a node reaches only if it receives writes. */
export async function commitEntry(
  leader: VaultClient,
  wait: Pick<SpareCheck<Replica>, 'where' | 'earlierIndex'>,
  call: CallOptions,
): Promise<CheckResult<bigint>> {
  const commit = await confirmCommit(leader, wait.where, call);
  if (commit.blockedBy) return commit;
  const { value: status, blockedBy } = await runWithRetries(
    leader,
    options => leader.sys.leader(options),
    call,
  );
  if (blockedBy && wait.earlierIndex === undefined) return { blockedBy };
  const reported = BigInt(status?.raft_committed_index ?? 0);
  // A standby reports its own index, and it may be the very node that is stuck.
  const { earlierIndex = -1n } = wait;
  const index = status?.is_self || reported > earlierIndex ? reported : earlierIndex + 1n;
  return { value: index };
}

/** Proves that the leader's earlier entries are committed, by committing another. */
export function confirmCommit(
  leader: VaultClient,
  where: string,
  call: CallOptions,
): Promise<CheckResult<void>> {
  return runWithRetries(leader, options => writeProbeAnywhere(leader, where, options), call);
}

/** Commits a new entry without a token, by wrapping a public response. */
export function writeProbeWithoutToken(
  leader: VaultClient,
  call: CallOptions,
): Promise<CheckResult<unknown>> {
  const node = leader.withToken(undefined);
  const request = { route: 'GET /sys/internal/ui/mounts', wrapTtl: '1s' };
  return runWithRetries(node, options => node.send(addedCheck({ ...options, ...request })), call);
}

/** Returns the next step for a report whose check was blocked. */
export function uncheckedStep(blockedBy: VaultError): string {
  const reason = whyBlocked(blockedBy, '"update" on sys/wrapping/wrap');
  return `check that the cluster accepts writes and that every voter applies them. That was not verified, because ${reason}`;
}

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
