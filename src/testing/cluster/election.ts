import { reloadNamespaces } from './namespace-seals.ts';
import { electable, voting } from './quorum.ts';
import type { RaftGroup } from './raft-group.ts';
import { keyringOf } from './reload-keys.ts';
import { statusChanged } from './status-changed.ts';
import type { FakeNode, World } from './world.ts';

/** Holds an election. `forced` names the winner, if it can win. */
export function elect(world: World, group: RaftGroup, atMs: number, forced?: string): void {
  const { state } = group;
  state.electionAtMs = undefined;
  const candidates = electable(world, group);
  const incumbent = candidates.find(node => node.id === state.activeId);
  if (incumbent && forced === undefined) {
    statusChanged(world, atMs);
    return;
  }
  const standing = candidates.filter(node => node.state.sitsOutUntilMs <= atMs);
  const chosen = standing[world.sideRandom.elections.int(standing.length)];
  // A server that lost leadership because of a read-only disk crashes when it stands for election.
  const ends = standing.find(
    ({ id, state }) => state.knows === undefined && world.faults.brokenDisk(id) === 'read-only',
  );
  const winner = candidates.find(node => node.id === forced) ?? ends ?? chosen;
  if (winner === undefined) {
    const waits = candidates.map(node => node.state.sitsOutUntilMs);
    if (waits.length > 0) state.electionAtMs = Math.max(atMs + 1, Math.min(...waits));
    return;
  }
  state.term += 1;
  // A server that cannot write does not vote, not even for itself.
  const broken = forced === undefined ? world.faults.storageFails(winner.id) : undefined;
  if (broken === 'read-only') {
    winner.kill();
    return;
  }
  const votes = voting(world, group).filter(
    node => node === winner || !world.faults.brokenDisk(node.id),
  ).length;
  if (broken === 'full' || (forced === undefined && votes < group.quorum())) {
    state.electionAtMs = electionTimeMs(world, atMs);
    return;
  }
  if (forced === undefined && candidates.length > 1 && world.buggifies('split-vote')) {
    state.electionAtMs = atMs + 1 + world.sideRandom.elections.int(Math.max(world.timing.electionMs, 1));
    return;
  }
  state.activeId = winner.id;
  state.leadership = `${group.cluster().id}-${state.term}`;
  state.restoredLeaders = [];
  state.leaseEndsMs = undefined;
  winner.state.sitsOutUntilMs = 0;
  // Vault discards a rekey in progress when the leader changes. OpenBao keeps it.
  if (!world.facts.openbao)
    for (const node of world.nodes) if (node.group === group) node.state.rekey = undefined;
  winner.core.forget();
  winner.activated();
  for (const node of world.nodes) {
    if (node.group !== group || node.state.sealed || !node.running || !winner.reaches(node)) continue;
    if (node !== winner && (node.state.diskIsBroken || node.state.removedItself)) continue;
    if (node !== winner && node.state.knows !== winner.id)
      node.state.heardFromActiveMs = atMs + world.timing.firstReportMs;
    node.state.knows = winner.id;
    node.state.lostTouchMs = undefined;
  }
  // A new leader starts with a log entry of its own, which makes standbys apply all earlier ones.
  group.changes.spread();
  startActive(world, group, winner.id, atMs);
  world.onEvent({ atMs, kind: 'elected', node: winner.id });
  statusChanged(world, atMs);
}

/** A leader that cannot write its log loses the leadership. */
export function loseLog(world: World, active: FakeNode): void {
  const { group } = active;
  if (group === undefined) return;
  const now = world.clock.now();
  group.state.activeId = undefined;
  group.state.leaseEndsMs = undefined;
  group.state.electionAtMs = electionTimeMs(world, now);
  active.state.knows = undefined;
  active.core.forget();
  world.onEvent({ atMs: now, kind: 'stepped-down', node: active.id });
}

/** The time at which a follower that has lost its leader stands for election. */
function electionTimeMs({ timing, sideRandom }: World, atMs: number): number {
  return atMs + timing.heartbeatMs + sideRandom.elections.int(Math.max(timing.electionMs, 1));
}

/**
 * Called when a node becomes active, after an election or a restore. It knows nothing about a follower until that
 * follower's first heartbeat.
 */
export function startActive(world: World, group: RaftGroup, activeId: string, atMs: number): void {
  const { reportMs, reportSpreadMs } = world.timing;
  const active = world.nodes.find(node => node.id === activeId);
  group.state.activeSinceMs = atMs;
  group.state.activeSinceKeyTerm = active && keyringOf(active)?.terms.length;
  for (const peer of group.state.peers) {
    peer.stableSinceMs = atMs;
    if (peer.downSinceMs !== undefined) peer.downSinceMs = atMs;
    if (peer.id === activeId) peer.reportsMs = atMs;
    else if (peer.downSinceMs !== undefined) peer.reportsMs = Number.POSITIVE_INFINITY;
    else peer.reportsMs = atMs + reportMs + world.sideRandom.elections.int(Math.max(reportSpreadMs, 1));
  }
}

/** The active node steps down, and does not stand for election for a while. */
export function stepDown(world: World, active: FakeNode): void {
  const { group } = active;
  if (group === undefined || world.storageType !== 'raft') return;
  const now = world.clock.now();
  active.state.sitsOutUntilMs = now + world.timing.sitOutMs;
  group.state.activeId = undefined;
  group.state.leaseEndsMs = undefined;
  group.state.electionAtMs = now + world.timing.stepDownMs;
  // The standbys keep redirecting to this node until the election has ended.
  active.state.knows = undefined;
  reloadNamespaces(active);
  world.onEvent({ atMs: now, kind: 'stepped-down', node: active.id });
}
