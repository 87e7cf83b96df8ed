import type { RaftGroup } from './raft-group.ts';
import { canLead } from './versions.ts';
import type { FakeNode, World } from './world.ts';

/** Whether a node takes part in raft: running, unsealed, and in the configuration. */
function takesPart(group: RaftGroup, node: FakeNode): boolean {
  return node.group === group && node.running && !node.state.sealed && group.peer(node.id) !== undefined;
}

/** Whether a node reaches enough voters, including itself. */
export function hasQuorum(world: World, group: RaftGroup, node: FakeNode): boolean {
  if (!node.running) return false;
  let reached = 0;
  for (const other of world.nodes) {
    if (group.peer(other.id)?.voter && takesPart(group, other) && node.reaches(other)) reached++;
  }
  return reached >= group.quorum();
}

/** Voters that reach a quorum. */
export function voting(world: World, group: RaftGroup): readonly FakeNode[] {
  return world.nodes.filter(
    node => group.peer(node.id)?.voter && takesPart(group, node) && hasQuorum(world, group, node),
  );
}

/**
 * Voters that could win an election now, including those that just stepped down. A voter that missed a key change,
 * or whose version is too old for the data, can vote but not lead.
 */
export function electable(world: World, group: RaftGroup): readonly FakeNode[] {
  return voting(world, group).filter(node => !lacksKeys(node.state) && canLead(node));
}

function lacksKeys({ oldRecords, missedRotation, unknownRotation }: FakeNode['state']): boolean {
  return (oldRecords ?? missedRotation ?? unknownRotation) !== undefined;
}
