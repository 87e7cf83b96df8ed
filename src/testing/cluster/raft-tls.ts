/** The TLS key with which raft peers authenticate each other. It is part of the data, so a restore replaces it. */
import { parseJson, stringifyJson } from '../../core/json.ts';
import type { RaftGroup } from './raft-group.ts';
import type { StoredRaftTlsKey } from './raft-tls-key.ts';
import type { FakeNode } from './world.ts';

export const raftTlsRecord = 'core/raft/tls';

export const raftTlsPeriodSeconds = 86_400;

/** The ID is derived, because the daily rotation depends on timing and must not draw from the main random stream. */
export function newRaftTlsKey(group: RaftGroup, key: Omit<StoredRaftTlsKey, 'id'>): StoredRaftTlsKey {
  return { ...key, id: `raft-${group.cluster().id}-${group.index()}-${key.createdSeconds}` };
}

/** A node that is unsealed loads the key from its disk. A running one does so only if the counter has changed. */
export function loadRaftTlsKey({ group, state }: FakeNode): void {
  const stored = state.oldRaftTlsKey ?? group?.state.raftTlsKey;
  if (stored && stored.term !== state.raftTlsKey?.term)
    state.raftTlsKey = { id: stored.id, term: stored.term };
}

/**
 * Call it before a restore for each member that misses the restore, because that member's disk keeps the current
 * key.
 */
export function keepRaftTlsKey({ group, state }: FakeNode): void {
  const stored = group?.state.raftTlsKey;
  if (stored) state.oldRaftTlsKey ??= { id: stored.id, term: stored.term };
}

/** Real servers reject each other with "tls: unrecognized name" then. A sealed node has no key. */
export function haveDifferentRaftTlsKeys({ state: one }: FakeNode, { state: other }: FakeNode): boolean {
  return (
    one.raftTlsKey !== undefined &&
    other.raftTlsKey !== undefined &&
    one.raftTlsKey.id !== other.raftTlsKey.id
  );
}

export function encodeRaftTlsKey({ id, term, createdSeconds }: StoredRaftTlsKey): Uint8Array {
  const keys = [{ id, created_time: new Date(createdSeconds * 1000).toISOString() }];
  return Buffer.from(stringifyJson({ keys, term, active_key_id: id }));
}

export function decodeRaftTlsKey(record: Uint8Array, keyringTerm: number): StoredRaftTlsKey {
  const { keys, term } = parseJson(Buffer.from(record).toString()) as {
    readonly keys: readonly [{ readonly id: string; readonly created_time: string }];
    readonly term: number;
  };
  return { id: keys[0].id, term, createdSeconds: Date.parse(keys[0].created_time) / 1000, keyringTerm };
}
