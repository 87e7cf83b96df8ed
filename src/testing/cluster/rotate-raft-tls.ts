import { loadRaftTlsKey, newRaftTlsKey, raftTlsPeriodSeconds } from './raft-tls.ts';
import { keyringOf } from './reload-keys.ts';
import type { FakeNode } from './world.ts';

/**
 * The active node replaces the raft TLS key every 24 hours. It keeps using the previous key until every member has the
 * new one, so a rotation never locks out a member that is down.
 */
export function rotateRaftTlsKey(active: FakeNode): void {
  const { group, world } = active;
  const key = group?.state.raftTlsKey;
  if (group === undefined || key === undefined) return;
  const rotations = Math.floor((world.clock.now() / 1000 - key.createdSeconds) / raftTlsPeriodSeconds);
  if (rotations < 1) return;
  const members = world.nodes.filter(node => node.group === group && node.state.fed);
  if (members.length < group.state.peers.length) return;
  group.state.raftTlsKey = newRaftTlsKey(group, {
    // Servers count the addition of the new key and the removal of the previous one.
    term: key.term + 2 * rotations,
    createdSeconds: key.createdSeconds + rotations * raftTlsPeriodSeconds,
    keyringTerm: keyringOf(active)?.terms.length ?? 1,
  });
  for (const node of members) loadRaftTlsKey(node);
}
