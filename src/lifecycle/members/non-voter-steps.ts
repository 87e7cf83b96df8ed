import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { pollAtMost } from '../../core/poll.ts';
import type { RaftServer } from '../../raft/routes.ts';

/** By default, autopilot's state is up to two seconds old. */
const lagMs = 3000;

/**
 * Returns a next step unless a member is known to be a permanent non-voter. With auto-unseal, a node's `retry_join`
 * joins it as a voter before any request arrives, and a restore resets its role to the one in the snapshot. The raft
 * configuration lists it as a non-voter until its promotion, so only autopilot shows the difference.
 */
export async function nonVoterSteps(
  leader: VaultClient,
  { node_id: id, voter }: RaftServer,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const role = voter ? 'voter' : await intendedRole(leader, id, signal);
  if (role === 'non-voter') return [];
  const advice = 'demote it ("demoteNode"). A node with retry_join needs retry_join_as_non_voter = true';
  if (voter) return [`${id} is not a permanent non-voter, and counts towards the quorum, so ${advice}`];
  if (role === 'voter')
    return [
      `${id} is not a permanent non-voter, and will count towards the quorum. Once it is a voter, ${advice}`,
    ];
  const reason =
    role === undefined
      ? 'sys/storage/raft/autopilot/state could not be read'
      : 'autopilot does not report its role yet';
  return [`could not check that ${id} is a permanent non-voter: ${reason}. If it becomes a voter, ${advice}`];
}

/** Returns the role that autopilot will give a non-voter, or `undefined` if the request fails. */
function intendedRole(
  leader: VaultClient,
  id: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  return pollAtMost(
    () =>
      optionalRequest(
        leader,
        async (node, call) => {
          const state = await node.raft.autopilot.state(call);
          // Without autopilot, nothing promotes a node.
          return state === undefined ? 'non-voter' : (state.servers[id]?.node_type ?? 'unlisted');
        },
        signal,
      ),
    role => role !== 'unlisted',
    { clock: leader.clock, where: 'joinNode', timeoutMs: lagMs, intervalMs: 250, signal },
  );
}
