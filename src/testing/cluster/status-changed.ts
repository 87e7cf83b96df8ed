import { appliedWrite } from './applied-write.ts';
import { electable, hasQuorum } from './quorum.ts';
import type { RaftGroup } from './raft-group.ts';
import { catchUp, catchUpWithRotation } from './reload-keys.ts';
import type { FakeNode, World } from './world.ts';

/** Determines the active node after a node has started, stopped or been partitioned. */
export function statusChanged(world: World, atMs: number = world.clock.now()): void {
  for (const group of world.groups) reconsider(world, group, atMs);
}

function reconsider(world: World, group: RaftGroup, atMs: number): void {
  const { state } = group;
  const members = world.nodes.filter(node => node.group === group);
  if (world.storageType !== 'raft') {
    const [only] = members;
    const serves = only?.state.alive && !only.state.sealed;
    if (serves && state.activeId === undefined) state.activeSinceMs = atMs;
    const becomes = serves && state.activeId === undefined;
    state.activeId = serves ? only.id : undefined;
    if (becomes) only.activated();
    if (only) only.state.knows = state.activeId;
    return;
  }
  let active = members.find(node => node.id === state.activeId);
  const peer = active && group.peer(active.id);
  if (active === undefined || !active.state.alive || active.state.sealed || peer === undefined) {
    state.activeId = undefined;
    state.leaseEndsMs = undefined;
    active = undefined;
  } else if (hasQuorum(world, group, active)) {
    state.leaseEndsMs = undefined;
  } else {
    state.leaseEndsMs ??= atMs + world.timing.leaseMs;
  }
  for (const node of members) {
    const own = node.state;
    const touch = active?.reaches(node) && node.reaches(active);
    if (
      own.alive &&
      !own.sealed &&
      touch &&
      own.knows !== active?.id &&
      !own.diskIsBroken &&
      !own.removedItself
    ) {
      own.knows = active?.id;
      own.heardFromActiveMs = atMs + world.timing.firstReportMs;
    }
    if (touch && own.knows === active?.id) own.lostTouchMs = undefined;
    else own.lostTouchMs ??= atMs;
    const takesWrites = node === active || !own.diskIsBroken;
    const applied = appliedWrite(node);
    own.fed =
      takesWrites && touch === true && node.running && !own.sealed && group.peer(node.id) !== undefined;
    if (own.fed && own.oldRecords && active) catchUp(node, active);
    if (own.fed) catchUpWithRotation(node, atMs);
    const isLate = node !== active && (own.lag > 0 || own.lagMs > 0);
    own.appliedAt = own.fed && !isLate ? undefined : applied;
  }
  notePeers(world, group, active, atMs);
  const steady = active?.running && state.leaseEndsMs === undefined;
  if (!steady && state.electionAtMs === undefined && electable(world, group).length > 0) {
    state.electionAtMs = atMs + electionDelay(world, group);
  }
}

function electionDelay(world: World, group: RaftGroup): number {
  const { activationMs, heartbeatMs, electionMs } = world.timing;
  if (group.voters().length === 1) return activationMs;
  return heartbeatMs + world.sideRandom.elections.int(Math.max(electionMs, 1));
}

/** Records which peers the active node can reach. */
function notePeers(world: World, group: RaftGroup, active: FakeNode | undefined, atMs: number): void {
  if (active === undefined) return;
  const threshold = group.autopilot().last_contact_threshold * 1000;
  for (const peer of group.state.peers) {
    const node = world.nodes.find(one => one.id === peer.id && one.group === group);
    const isReachable =
      node?.running && (!node.state.sealed || node.state.unsealAtMs !== undefined) && active.reaches(node);
    if (!isReachable) {
      if (peer.reportsMs > atMs) peer.reportsMs = Number.POSITIVE_INFINITY;
      peer.downSinceMs ??= atMs;
    } else if (peer.downSinceMs !== undefined) {
      const reportsMs = atMs + world.timing.firstReportMs;
      const missed = atMs - peer.downSinceMs >= threshold;
      if (missed) peer.stableSinceMs = reportsMs;
      if (missed || peer.reportsMs > atMs) peer.reportsMs = reportsMs;
      peer.downSinceMs = undefined;
    }
  }
}
