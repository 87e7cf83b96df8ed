import type { VaultClient } from '../../client.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import type { AutopilotState, RaftConfiguration } from '../../raft/routes.ts';
import type { CallOptions } from '../../routes.ts';

/** What one poll has read from the leader. */
export interface MembershipStatus {
  readonly configuration: RaftConfiguration;
  readonly state: AutopilotState | undefined;
  /** True while autopilot may still undo the change. */
  readonly pending?: boolean;
}

/**
 * Returns the poll that follows a removal. Autopilot promotes non-voters based on a state that is some
 * seconds old, and a promotion adds a server that is absent. So a non-voter counts as removed only when that
 * state no longer lists it, and neither does the configuration that is read afterwards. If it has returned,
 * it is removed again.
 */
export function removalCheck(
  id: string,
  wasVoter: boolean,
): (leader: VaultClient, call: CallOptions) => Promise<MembershipStatus> {
  let promotable = !wasVoter;
  return async (leader, call) => {
    const config = await leader.raft.configuration(call);
    const state = await leader.raft.autopilot.state(call);
    const status = { configuration: config, state };
    if (state === undefined) return status;
    // A node that has just become a voter is still a non-voter in the state.
    promotable ||= state.servers[id]?.status === 'non-voter';
    if (!promotable) return status;
    const configuration = await leader.raft.configuration(call).catch(undefinedIf(isBlocked));
    if (configuration === undefined) return status;
    if (configuration.servers.some(server => server.node_id === id && server.voter && !server.leader))
      await leader.raft.removePeer(id, call);
    return { configuration, state, pending: state.servers[id] !== undefined };
  };
}
