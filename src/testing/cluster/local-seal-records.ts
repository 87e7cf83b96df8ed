import { type Readable, records } from '../storage/barrier.ts';
import type { Json } from '../wire/json.ts';
import type { RaftGroup } from './raft-group.ts';
import type { FakeNode, World } from './world.ts';

/** Call it before a cluster's keys change, because unreachable members keep the current keys on their disks. */
export function keepSealRecords(world: World, group: RaftGroup): void {
  for (const { state } of absentMembers(world, group)) {
    state.oldRecords ??= Object.fromEntries(
      Object.values(records).map(name => [name, group.store.get(name)]),
    );
  }
}

/** The members that currently receive no writes. */
export function absentMembers(world: World, group: RaftGroup): readonly FakeNode[] {
  const active = world.nodes.find(node => node.group === group && node.isActive);
  return world.nodes.filter(node => {
    const { sealed, unsealAtMs } = node.state;
    return node.group === group && !((!sealed || unsealAtMs !== undefined) && active?.reaches(node));
  });
}

/** The records of the seal as this node's disk has them. */
export function ownDisk({ state: { oldRecords }, group }: FakeNode): Readable {
  return {
    get: <T extends Json>(name: string) => (oldRecords ? (oldRecords[name] as T) : group?.store.get<T>(name)),
  };
}
