import { ForwardToActive } from '../cluster/forward-to-active.ts';
import { hasStandbyReads } from '../cluster/standby-reads.ts';
import type { FakeNode, World } from '../cluster/world.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import { clientToken, isHelpRequest } from '../server/read-request.ts';
import type { ServerCore } from '../server/server-core.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply, redirectReply } from '../wire/reply.ts';
import { auditForwarded } from './audit-on-standby.ts';
import { countRequest, type RateVerdict } from './rate-limit.ts';

/** Serves a request with the data that `core` has. */
export type ServeLogical = (
  node: FakeNode,
  core: ServerCore,
  wire: WireRequest,
  path: string,
) => WireResponse;

/**
 * Serves a request on a standby: from its own copy, by forwarding it to the active node, or by redirecting the
 * client.
 */
export function serveOnStandby(
  node: FakeNode,
  wire: WireRequest,
  path: string,
  serve: ServeLogical,
): WireResponse {
  const readsOwnCopy = hasStandbyReads(node.world);
  const ownLimit = readsOwnCopy && node.hasRateLimits ? countRequest(node, wire, path) : undefined;
  if (ownLimit?.rejection) return withLimit(ownLimit.rejection, ownLimit);
  if (readsOwnCopy && isHelpRequest(wire)) return helpOnStandby(node, wire, path, serve);
  const active = node.reachableActive();
  const known = node.world.nodes.find(one => one.id === node.state.knows);
  if (path === 'sys/wrapping/wrap' && readsOwnCopy && wire.method !== 'GET') {
    // The server treats this as a read, and then fails when it has to store the token.
    return errorsReply(500, 'internal error');
  }
  const own = serveLocally(node, wire, path, serve);
  if (typeof own === 'object') return withLimit(own, ownLimit);
  if (readsOwnCopy && nodeStatusPaths.test(path) && wire.method === 'GET')
    return errorsReply(400, 'cannot forward local-only request');
  const wants307 = requestsRedirect(node, wire, path);
  if (known === undefined) {
    return wants307 && !neverForwarded(path, node.world)
      ? errorsReply(503, 'no active Vault instance found')
      : errorsReply(500, 'local node not active but active cluster node not found');
  }
  if (wants307 || active === undefined) return redirectReply(307, known.url + wire.target);
  const limit = active.hasRateLimits ? countRequest(active, wire, path) : undefined;
  const forward = (): WireResponse => serve(active, active.core, wire, path);
  const response =
    limit?.rejection ??
    (own === 'attempted' ? forward() : auditForwarded({ standby: node, active }, wire, forward));
  return withLimit(response, limit);
}

function withLimit(response: WireResponse, limit: RateVerdict | undefined): WireResponse {
  return limit ? { ...response, headers: [...response.headers, ...limit.headers] } : response;
}

/**
 * Serves a request from the standby's own copy. Returns `attempted` if that needed a write, and `undefined` if the
 * request is not eligible.
 */
function serveLocally(
  node: FakeNode,
  wire: WireRequest,
  path: string,
  serve: ServeLogical,
): WireResponse | 'attempted' | undefined {
  const isNodeLocal = hasStandbyReads(node.world) && nodeLocalPaths.test(path);
  if (!isNodeLocal && !readsHere(node, wire, path) && !validatesOnStandby(node, wire, path)) return undefined;
  try {
    return serve(node, isNodeLocal ? node.core : node.copy, wire, path);
  } catch (error) {
    if (error instanceof ForwardToActive) return 'attempted';
    throw error;
  }
}

/** A standby serves help itself. It fails with 500 for unknown tokens and for tokens with a limited number of uses. */
function helpOnStandby(node: FakeNode, wire: WireRequest, path: string, serve: ServeLogical): WireResponse {
  const entry = node.copy.tokens.find(clientToken(wire.headers));
  if ((entry?.num_uses ?? 0) > 0) {
    const text = 'failed to persist lease entry: cannot write to readonly storage';
    return errorsReply(500, `error performing token check: ${text}`);
  }
  const response = serve(node, node.copy, wire, path);
  return response.status === 403 ? errorsReply(500, 'please forward to the active node') : response;
}

/** Whether a standby can serve the request without the active node. */
export function servesLocally(node: FakeNode, wire: WireRequest, path: string): boolean {
  return readsHere(node, wire, path) || (hasStandbyReads(node.world) && isHelpRequest(wire));
}

export function requestsRedirect(node: FakeNode, wire: WireRequest, path: string): boolean {
  return (wire.headers['x-vault-no-request-forwarding'] ?? '') !== '' || neverForwarded(path, node.world);
}

/** Whether the standby serves this read from its own copy. */
function readsHere(node: FakeNode, wire: WireRequest, path: string): boolean {
  if (!hasStandbyReads(node.world)) return false;
  const token = wire.headers['x-vault-token'] ?? wire.headers['authorization'];
  if (token === undefined) return wire.method === 'GET' && path === 'sys/internal/ui/mounts';
  if (path.startsWith('sys/storage/raft/snapshot')) return true;
  if (!['GET', 'LIST', 'SCAN'].includes(wire.method) || wire.headers['x-vault-wrap-ttl'] !== undefined)
    return false;
  if (activeOnly.test(path)) return false;
  const entry = node.copy.tokens.find(clientToken(wire.headers));
  return entry !== undefined && entry.num_uses === 0;
}

/** A key rotation and log levels belong to the node where they were started. */
const nodeLocalPaths = /^sys\/(rotate\/(root|recovery)\/(init|update|verify)|loggers(\/.*)?)$/;

/** Paths on which each node reports about itself. OpenBao's standbys serve them, and Vault's redirect. */
const nodeStatusPaths = /^sys\/(host-info|metrics|monitor|in-flight-req|config\/state\/sanitized|pprof\/.*)$/;

const activeOnly = /^sys\/(ha-status|leases|storage\/raft\/autopilot\/state|internal\/counters)/;

/** Whether only the active node serves this path, and standbys redirect instead of forwarding. */
function neverForwarded(path: string, world: World): boolean {
  if (/^sys\/storage\/raft\/snapshot(-force)?$/.test(path)) return true;
  return !world.facts.openbao && nodeStatusPaths.test(path);
}

/**
 * Whether a standby validates a write before it forwards it. OpenBao's standbys run it on their own copy until
 * something has to be stored. Up to that point they reject a role, mount or version that their copy does not have
 * yet, and treat missing objects as deleted.
 */
function validatesOnStandby(node: FakeNode, wire: WireRequest, path: string): boolean {
  const { state, world } = node;
  if (!hasStandbyReads(world) || !state.fed) return false;
  if (world.timing.standbyLagMs === 0 && state.appliedAt === undefined) return false;
  if (['GET', 'HEAD', 'LIST', 'SCAN'].includes(wire.method)) return false;
  if (wire.headers['x-vault-wrap-ttl'] !== undefined) return false;
  const { copy } = node;
  const target = namespaceTarget(copy, wire, path);
  if (target === undefined || !storagePaths.test(target.path)) return false;
  const token = copy.tokens.find(clientToken(wire.headers));
  if (token) return token.num_uses === 0;
  return copy.of(target.namespace).endpointAt(target.path, 'update')?.unauthenticated === true;
}

/** The rest of `sys/` is about the servers, not about their data. */
const storagePaths =
  /^(?!sys\/)|^sys\/(mounts|auth|policy|policies|remount|capabilities|capabilities-self)(\/|$)/;
