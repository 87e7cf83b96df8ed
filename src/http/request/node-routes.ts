/**
 * Routes that each node must handle itself. Forwarding them would seal, unseal or describe the wrong node.
 * Snapshots are included because they are long streams.
 */
const nodeLocal =
  /^\/v1\/sys\/(?:health|leader|seal-status|init|unseal|seal|step-down|ha-status|host-info|in-flight-req|metrics|monitor|pprof|replication|rekey|rekey-recovery-key|generate-root|generate-root-token|generate-recovery-token|rotate\/(?:root|recovery)|storage\/raft\/(?:join|bootstrap|snapshot|snapshot-force))(?:[/?]|$)/;

const status = /^\/v1\/sys\/(?:health|leader|seal-status|init|unseal|ha-status)(?:[/?]|$)/;

const rootOnly =
  /^\/v1\/sys\/(?:health|init|ha-status|host-info|in-flight-req|metrics|monitor|pprof|storage\/raft)(?:[/?]|$)/;

/** Returns whether a path describes a node or the cluster, and so exists only in the root namespace. */
export function isRootRoute(path: string): boolean {
  return rootOnly.test(path);
}

/** Returns whether a path is about the node that receives the request. */
export function isNodeRoute(path: string): boolean {
  return nodeLocal.test(path);
}

/** Returns whether Vault's standbys redirect a path instead of forwarding it, although any node could serve it. */
export function alwaysRedirects(path: string): boolean {
  return path.startsWith('/v1/sys/config/state/');
}

/** Returns whether the response is a short status report. */
export function isStatusRoute(path: string): boolean {
  return status.test(path);
}
