import type { FakeNode } from '../../cluster/world.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';

/** The response of `sys/seal-status` and `sys/unseal`. */
export function sealStatus(node: FakeNode): JsonObject {
  const { facts, state, world, group } = node;
  const { storageType } = world;
  const opened = !state.sealed && group !== undefined ? group.cluster() : undefined;
  // The members are spelled out, because spreading objects takes longer than the rest of the request.
  if (facts.openbao) {
    return struct({
      type: state.configured.seal.type,
      initialized: node.initialized,
      sealed: state.sealed,
      t: state.seal?.threshold ?? 0,
      n: state.seal?.shares ?? 0,
      progress: state.parts.length,
      nonce: state.nonce,
      recovery_seal: node.unsealsItself,
      recovery_seal_type: node.unsealsItself ? 'shamir' : undefined,
      version: facts.version,
      commit_date: facts.date,
      migration: state.migration !== undefined,
      cluster_name: opened?.name,
      cluster_id: opened?.id,
      storage_type: storageType,
    });
  }
  return struct({
    type: state.configured.seal.type,
    initialized: node.initialized,
    sealed: state.sealed,
    t: state.seal?.threshold ?? 0,
    n: state.seal?.shares ?? 0,
    progress: state.parts.length,
    nonce: state.nonce,
    version: facts.version,
    build_date: facts.date,
    migration: state.migration !== undefined,
    cluster_name: opened?.name,
    cluster_id: opened?.id,
    recovery_seal: node.unsealsItself,
    storage_type: storageType,
    removed_from_cluster: storageType === 'raft' ? state.removed : undefined,
  });
}
