import { loseLog } from '../cluster/election.ts';
import type { FakeNode } from '../cluster/world.ts';
import { brokenFile, brokenLog, isInTable, StorageFailure } from '../server/storage-failure.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

type Change = 'put' | 'delete';

/**
 * Serves a request while a disk fault is set. The outcome of its first write applies to all of its writes.
 *
 * Raft storage behaves like OpenBao 2.7.2 and Vault 1.21.0, and file storage like OpenBao 2.6.2.
 */
export function onFaultyStorage<T>(node: FakeNode, serve: () => T): T {
  const { world, group } = node;
  if (!world.faults.onStorage) return serve();
  if (group === undefined) return initializing(node, serve);
  const { store } = group;
  if (store.beforeWrite !== undefined) return serve();
  const active = world.nodes.find(one => one.group === group && one.isActive) ?? node;
  const isLog = world.storageType === 'raft';
  const verdicts: { [C in Change]?: StorageFailure | 'written' } = {};
  store.beforeWrite = (key, change) => {
    // A delete counts as a put in a raft log, and in the mount table, which is written as one record.
    const kind = isLog || isInTable(key) ? 'put' : change;
    verdicts[kind] ??= tryToWrite(active, key, kind);
    const verdict = verdicts[kind];
    if (verdict !== 'written') throw verdict;
  };
  try {
    return serve();
  } finally {
    store.beforeWrite = undefined;
    if (isLog && verdicts.put instanceof StorageFailure) loseLog(world, active);
  }
}

function tryToWrite(node: FakeNode, key: string, change: Change): StorageFailure | 'written' {
  const { world, group } = node;
  const mode = world.faults.storageFails(node.id, change);
  if (mode !== undefined) {
    const isLog = world.storageType === 'raft';
    const text = isLog ? brokenLog(mode) : brokenFile(mode, { key, change, store: group?.store });
    return new StorageFailure(mode, { key, text, isLog });
  }
  if (world.storageType === 'raft' && votersThatWrite(node) < (group?.quorum() ?? 0))
    throw new UnsupportedByFake('a write without a quorum of working disks');
  world.slow(world.faults.storageDelayMs(node.id));
  return 'written';
}

/** How many voters can write. The active node's own disk was already checked. */
function votersThatWrite({ id, world, group }: FakeNode): number {
  const writes = (voter: string): boolean => voter === id || world.faults.brokenDisk(voter) === undefined;
  return group?.voters().filter(peer => writes(peer.id)).length ?? 0;
}

function initializing<T>(node: FakeNode, serve: () => T): T {
  const served = serve();
  const mode = node.initialized ? node.world.faults.storageFails(node.id) : undefined;
  if (mode !== undefined) throw new UnsupportedByFake(`an init or a join on a disk that is ${mode}`);
  return served;
}
