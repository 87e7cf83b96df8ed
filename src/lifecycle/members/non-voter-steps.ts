import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { pollAtMost } from '../../core/poll.ts';
import type { RaftServer } from '../../raft/routes.ts';

/** By default, autopilot's state is up to two seconds old. */
const lagMs = 3000;

/**
 * Returns a next step if a member that was to be a permanent non-voter votes, or will. With auto-unseal, a node's
 * `retry_join` joins it as a voter before any request arrives. The raft configuration lists it as a non-voter until
 * its promotion, so only autopilot shows the difference.
 */
export async function nonVoterSteps(
  leader: VaultClient,
  { node_id: id, voter }: RaftServer,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const isToBePromoted = async (): Promise<boolean> => {
    const state = await pollAtMost(
      () => optionalRequest(leader, (node, call) => node.raft.autopilot.state(call), signal),
      seen => seen === undefined || id in seen.servers,
      { clock: leader.clock, where: 'joinNode', timeoutMs: lagMs, intervalMs: 250, signal },
    );
    return state?.servers[id]?.node_type === 'voter';
  };
  if (!voter && !(await isToBePromoted())) return [];
  return [
    `${id} has not joined as a permanent non-voter, and ${voter ? 'counts' : 'will count'} towards the quorum. ` +
      'Once it is a voter, demote it ("demoteNode"). A node with retry_join needs retry_join_as_non_voter = true',
  ];
}
