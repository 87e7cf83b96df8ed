import type { VaultClient } from '../../client.ts';
import { isNoMember, Roster } from '../../cluster/membership.ts';
import type { NodeState } from '../../cluster/node-state.ts';
import { isUnsealed } from '../../cluster/poll-nodes.ts';
import { type NodeCall, queryNode } from '../../cluster/query-nodes.ts';
import { readIfAllowed } from '../../cluster/read-if-allowed.ts';
import { sessionOf } from '../../core/session-link.ts';
import type { RaftConfiguration } from '../../raft/routes.ts';
import type { Session } from '../../session/session.ts';
import type { HaNode } from '../../sys/routes.ts';

const nodeTimeoutMs = 3000;

/** Returns whether the client has a token without a login, and several nodes of a raft cluster. */
export function canCheckMembers(vault: VaultClient, nodes: readonly NodeState[]): boolean {
  const hasToken = sessionOf<Session>(vault)?.health().ready ?? vault.hasFixedToken;
  return hasToken && nodes.length > 1 && nodes.find(({ active }) => active)?.status?.storage_type === 'raft';
}

/** Returns the addresses of the nodes that are proven not to be members. Without the permissions, there are none. */
export async function findNonMembers(
  leader: VaultClient,
  nodes: readonly NodeState[],
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  if (!canCheckMembers(leader, nodes)) return [];
  const find = async (root: VaultClient, call: NodeCall): Promise<readonly string[]> => {
    const raft = await readIfAllowed<{ config?: RaftConfiguration }>(
      root,
      'GET /sys/storage/raft/configuration',
      call,
    );
    const members = raft?.config?.servers;
    if (members === undefined || members.length >= nodes.length) return [];
    const haNodes =
      (await readIfAllowed<{ nodes?: HaNode[] }>(root, 'GET /sys/ha-status', call))?.nodes ?? [];
    const roster = new Roster(members, haNodes);
    // The leader goes on listing a node that has just restarted, so only one that is unsealed now accounts for a member.
    const memberAddresses = members.map(
      member => nodes.find(node => isUnsealed(node) && roster.memberOf(node, nodes) === member)?.address,
    );
    return (
      nodes
        // An unsealed node may be a member under another address, unless it sends heartbeats of its own.
        .filter(node => !isUnsealed(node) || roster.isRemovedStandby(node.address))
        .map(({ address }) => address)
        .filter(address => isNoMember(address, memberAddresses))
    );
  };
  return (await queryNode(leader.withNamespace(''), find, { signal, nodeTimeoutMs })).response ?? [];
}
