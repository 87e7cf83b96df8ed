/** Brings up the nodes of a rebuild after the upload. They serve nobody yet, so no quorum has to be kept. */
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { isNodeUnavailable } from '../../cluster/node-failure.ts';
import { describeNode, type NodeState, readNode } from '../../cluster/node-state.ts';
import { graceMs, type NodeWaits, pollNodes, pollSlowNode } from '../../cluster/poll-nodes.ts';
import { expectPause } from '../../cluster/report-silence.ts';
import { writeProbeWithoutToken } from '../../cluster/spare-node.ts';
import { expectStandbySetup } from '../../cluster/standby-setup.ts';
import { hasApplied, latestIndex, untilApplied } from '../../cluster/until-applied.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { type Restart, restartNode, unsealRestarted } from '../../seal/restart-node.ts';
import { hasSentinel } from '../restore/sentinel.ts';

type Call = NodeWaits['call'];

/** What is known about one node. */
export interface Member {
  readonly node: ClusterNode;
  /** Whether there is evidence that it has stored the snapshot. */
  hasSnapshot: boolean;
  /** Whether its old process was seen to end, or it has loaded the restored keys by an unseal. */
  isRestarted: boolean;
  /** Whether it has marked itself as removed, which only an empty data directory undoes. */
  isRemoved?: boolean;
  /** Why it is not a working member. */
  failure?: VaultError;
}

/** Waits until each node has stored the snapshot, whose raft index is at least `index`. A timeout is no error. */
export async function untilStored(members: readonly Member[], index: bigint, call: Call): Promise<void> {
  const lacking = (): readonly Member[] => members.filter(({ hasSnapshot }) => !hasSnapshot);
  const poll = (): Promise<NodeState[]> =>
    Promise.all(
      lacking().map(async member => {
        const state = await expectPause(call.signal, () => readNode(member.node.vault, call.signal));
        // A node seals itself if it cannot decrypt what it has stored.
        member.hasSnapshot = state.status?.sealed === true || hasApplied(state, index);
        // A node does not respond while it loads a snapshot.
        return { ...state, error: undefined };
      }),
    );
  await pollSlowNode(
    waitsFor(members[0] as Member, call),
    poll,
    () => lacking().length === 0,
    () => `the snapshot is not yet on ${idsOf(lacking())}`,
  );
}

/** Restarts a node, which otherwise keeps the temporary threshold and raft TLS key in memory. */
export function restartMember(member: Member, restart: Restart, call: Call): Promise<void> {
  return recordFailure(member, async () => {
    const { node } = member;
    const address = addressOf(node);
    const { status } = await readNode(node.vault, call.signal);
    const before = { id: node.id, address, status, isAtApiAddress: false };
    member.isRestarted = await restartNode(waitsFor(member, call), before, {
      restart: (_, options) => restart({ ...node, address }, options),
    });
  });
}

export function unsealMember(
  member: Member,
  mark: KeyMark,
  shares: readonly string[] | undefined,
  call: Call,
): Promise<void> {
  return recordFailure(member, async () => {
    const { id } = member.node;
    const waits = waitsFor(member, call);
    const isTemporary = ({ t, n }: { readonly t?: number; readonly n?: number }): boolean =>
      t === 1 && n === 1 && mark.shares !== 1;
    // A node that has sealed itself shows no other sign of its restart, and `restart` may return before that.
    const read = (): Promise<NodeState> => readNode(member.node.vault, call.signal);
    if (member.hasSnapshot)
      await pollNodes(waits, read, ({ status }) => status === undefined || !isTemporary(status), graceMs);
    const rejected = (cause?: unknown): VaultError =>
      new VaultError(
        'NOT_CONVERGED',
        `${call.where}: ${id} still has the temporary keys. Check that "restart" restarts it. If so, it could not store the snapshot, and its log says why`,
        { cause },
      );
    const started = await unsealRestarted(
      waits,
      { id, address: addressOf(member.node) },
      {
        shares,
        check(status) {
          if (isTemporary(status)) throw rejected();
        },
      },
    ).catch((error: unknown) => {
      // The shares were proven against the snapshot.
      throw isVaultError(error, 'SHARES_REJECTED') ? rejected(error) : error;
    });
    member.isRestarted ||= started.sealed;
    member.hasSnapshot ||= started.sealed && shares !== undefined;
  });
}

interface LeaderPoll {
  readonly index?: bigint;
  readonly error?: VaultError;
  readonly isOld?: true;
  /** A node that may be the leader, because it runs but cannot be queried. */
  readonly unseen?: NodeState | undefined;
}

/**
 * Waits for a leader, and records a failure for each node that does not apply its next entry. Returns whether that
 * leader has the snapshot, or else why there is none, or `undefined` if too many nodes are removed.
 */
export async function confirmMembers(
  members: readonly Member[],
  sentinel: string,
  call: Call,
): Promise<boolean | VaultError | undefined> {
  const { signal, where } = call;
  const readNodes = (): Promise<NodeState[]> => readMembers(members, call);
  const isHopeless = (): boolean => members.filter(({ isRemoved }) => isRemoved).length * 2 >= members.length;
  const poll = async (): Promise<LeaderPoll> => {
    const states = await readNodes();
    const leader = members[states.findIndex(({ active }) => active)]?.node.vault;
    if (leader === undefined)
      return { unseen: states.find(({ error }) => error && !isNodeUnavailable(error)) };
    try {
      if (await hasSentinel(leader, sentinel, { signal, repeat: 'never' })) return { isOld: true };
      await writeProbeWithoutToken(leader, { signal });
      return { index: await latestIndex(leader, { signal }) };
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      return { error };
    }
  };
  const waits = waitsFor(members[0] as Member, call);
  const { index, isOld, error, unseen } = await pollSlowNode(
    waits,
    poll,
    seen => seen.index !== undefined || seen.isOld === true || isHopeless(),
    () => 'no node serves requests',
  );
  if (isOld) return false;
  if (index === undefined) {
    if (isHopeless()) return undefined;
    if (unseen)
      return new VaultError('NOT_CONVERGED', `${where}: ${describeNode(unseen)}`, { cause: unseen.error });
    const problem = error ? `the active node fails (${error.message})` : 'no node becomes active';
    return new VaultError('NO_ACTIVE_NODE', `${where}: ${problem}`, { cause: error });
  }
  const { nodes } = await untilApplied(index, {
    ...call,
    clock: waits.vault.clock,
    readNodes,
    isDone: behind => behind.every(({ status }) => status?.removed_from_cluster),
  });
  for (const [at, member] of members.entries())
    await recordFailure(member, async () => {
      const state = nodes[at] as NodeState;
      if (member.isRemoved) return;
      if (!hasApplied(state, index))
        throw new VaultError(
          'NOT_CONVERGED',
          `${where}: ${describeNode(state)}, and does not follow the leader`,
          { cause: state.error },
        );
      member.hasSnapshot = true;
      await expectStandbySetup(waitsFor(member, call), { id: member.node.id, address: state.address });
    });
  return true;
}

/** Reads each node, and records the failure of one that has marked itself as removed. */
export function readMembers(members: readonly Member[], { where, signal }: Call): Promise<NodeState[]> {
  return Promise.all(
    members.map(async member => {
      const state = await readNode(member.node.vault, signal);
      if (state.status?.removed_from_cluster !== true) return state;
      const problem = `${member.node.id} has marked itself as removed, as Vault does if it reaches the cluster that the snapshot is from. Cut the network between the two`;
      const failure = new VaultError('NOT_CONVERGED', `${where}: ${problem}`);
      Object.assign(member, { isRemoved: true, hasSnapshot: false, failure });
      return state;
    }),
  );
}

export function idsOf(members: readonly Member[]): string {
  return members.map(({ node }) => node.id).join(', ');
}

/** One node's failure must not keep the others down, because they may have a quorum without it. */
async function recordFailure(member: Member, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED') throw error;
    member.failure = error;
  }
}

function waitsFor({ node: { vault } }: Member, call: Call): NodeWaits {
  return { vault, call };
}
