import { corsVerdict } from '../cluster/cors.ts';
import { ForwardToActive } from '../cluster/forward-to-active.ts';
import { onActive } from '../cluster/on-active.ts';
import { settle } from '../cluster/settle.ts';
import { crashStandbysWithout } from '../cluster/versions.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import { type RouteHit, routeIndexOf } from '../endpoint/route-index.ts';
import { checkInNamespace } from '../server/in-namespace.ts';
import { leaseNamespace } from '../server/lease-namespace.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import { isHelpRequest, type LogicalInput, readRequest } from '../server/read-request.ts';
import type { ServerCore } from '../server/server-core.ts';
import { StorageFailure } from '../server/storage-failure.ts';
import { isUsedUp } from '../server/used-up.ts';
import { wrappingToken } from '../server/wrapping.ts';
import { isCeremony } from '../sys/keys/ceremonies-with-token.ts';
import { DroppedConnection } from '../wire/dropped-connection.ts';
import type { Facts } from '../wire/flavor.ts';
import type { WireOutcome, WireRequest, WireResponse } from '../wire/message.ts';
import { emptyReply, errorReply, errorsReply } from '../wire/reply.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { type Audited, auditExchange } from './audit-exchange.ts';
import { checkAccess } from './check-access.ts';
import { checkTarget } from './check-target.ts';
import { checkLeaseIsUsable, issueTokenAndLease, withoutEmptyKeys, wrap } from './complete-response.ts';
import { wantedIndex } from './consistency-headers.ts';
import { withEntryLimit } from './entry-limit.ts';
import { onFaultyStorage } from './faulty-storage.ts';
import { helpHit } from './help/path-help.ts';
import { filterKeys } from './list-limits.ts';
import { LogicalExchange, unmounted } from './logical-exchange.ts';
import { resolveMount } from './lowered-path.ts';
import { namespaceErrorReply } from './namespace-error.ts';
import { countRequest } from './rate-limit.ts';
import { runEndpoint } from './run-endpoint.ts';
import { sealedReply } from './sealed-reply.ts';
import { serveOnStandby, servesLocally } from './serve-on-standby.ts';
import { serveRaw } from './serve-raw.ts';
import { stallForwarding } from './stall-forwarding.ts';
import { waitForCluster, waitForUnclog } from './wait-for-cluster.ts';
import { isEmpty, isSnapshotPath, writeLogicalResponse } from './write-response.ts';

/** Processes a request that has reached a server. Each step either responds or passes the request to the next. */
export function serveRequest(node: FakeNode, wire: WireRequest): WireOutcome {
  const { state, world } = node;

  // 1. A killed process refuses connections, and a paused one does not respond.
  if (!state.alive) return connectionRefused;
  if (state.paused) return { kind: 'wait' };

  // 2. Everything that has become due since the last request runs now: elections, promotions, token and lease
  // expiry.
  settle(world);
  if (!state.alive) return connectionRefused;

  // 3. A request from a web page needs an allowed origin.
  const cors = wire.headers['origin'] ? corsVerdict(node, wire) : undefined;
  const outcome = cors?.instead ? responded(cors.instead) : serveTarget(node, wire);

  const namespace = wire.headers['x-vault-namespace'];
  const echoesNamespace = namespace && !(outcome.kind === 'response' && outcome.response.status === 413);
  return withHeaders(outcome, [
    ...(cors?.headers ?? []),
    ...(echoesNamespace ? [['X-Vault-Namespace', namespace] as const] : []),
  ]);
}

function serveTarget(node: FakeNode, wire: WireRequest): WireOutcome {
  const { headers } = wire;

  // 4. A standby that has not yet applied the writes that the client requires rejects or forwards the request.
  if (headers['x-vault-index'] !== undefined || headers['x-vault-inconsistent'] !== undefined) {
    const wanted = wantedIndex(node, wire);
    if (wanted === 'forward') return forwardUnchanged(node, wire);
    if (wanted) return responded(wanted);
  }

  // 5. Go's HTTP server rejects malformed paths, redirects to clean ones, and serves everything outside /v1/.
  const path = checkTarget(wire, node);
  if (typeof path !== 'string') return responded(path);

  // 6. A server that is loading a restored snapshot does not respond until it is done.
  if (node.state.muteUntilMs > node.world.clock.now())
    return { kind: 'wait', untilMs: node.state.muteUntilMs };

  // 7. The active server counts the request against its rate limits.
  const limit = node.isActive && node.hasRateLimits ? countRequest(node, wire, path) : undefined;
  const outcome = limit?.rejection ? responded(limit.rejection) : servePath(node, wire, path);
  return limit ? withHeaders(outcome, limit.headers) : outcome;
}

function servePath(node: FakeNode, wire: WireRequest, path: string): WireOutcome {
  // 8. The namespace exists, is neither sealed nor locked, and has this path.
  const hasNamespace = node.isOpen
    ? mayBeInNamespace(node.core, wire)
    : node.facts.openbao && wire.headers['x-vault-namespace'] !== undefined;
  const closed = hasNamespace && namespaceErrorReply(node, wire, path);
  if (closed) return responded(closed);

  if (isHelpRequest(wire)) {
    if (!node.isOpen) return responded(errorsReply(503, 'Vault is sealed'));
    const untilMs = waitForUnclog(node, wire, path);
    return untilMs === undefined ? responded(serveMounted(node, wire, path)) : { kind: 'wait', untilMs };
  }

  // 9. Some endpoints of sys/ also work on a sealed server: init, unseal, health and others.
  // For a rekey and a root token, the version of the active server decides whether they are among them.
  if (isCeremony(path) && node.reachableActive()?.facts.vault2 === !node.facts.vault2)
    return forwardUnchanged(node, wire);
  const raw = path.includes('sys/') ? serveRaw(node, wire, path) : undefined;
  if (raw) return responded(raw);

  // 10. All others need an unsealed server.
  if (!node.isOpen) return responded(sealedReply(node, wire, path));

  // 11. A write waits for a quorum, a forwarded request for the connection to the active server.
  const isSteady = node.isActive && node.group?.state.leaseEndsMs === undefined;
  const untilMs = isSteady ? undefined : waitForCluster(node, wire, path);
  if (untilMs === Number.POSITIVE_INFINITY) return { kind: 'wait' };
  if (untilMs !== undefined) return { kind: 'wait', untilMs };
  const stalled = isSteady || servesLocally(node, wire, path) ? undefined : stallForwarding(node, wire, path);

  return stalled ?? responded(serveMounted(node, wire, path));
}

/** Serves a request for a mounted engine: on the active server, or on a standby, which may forward it or redirect. */
export function serveMounted(node: FakeNode, wire: WireRequest, path: string): WireResponse {
  // 12. The active server serves the request. A standby serves reads from its own copy and forwards the rest.
  return node.isActive
    ? serveLogical(node, node.core, wire, path)
    : serveOnStandby(node, wire, path, serveLogical);
}

/** Serves a request for a mounted engine with the data that `core` has: the storage, or a standby's copy of it. */
export function serveLogical(
  node: FakeNode,
  core: ServerCore,
  wire: WireRequest,
  path: string,
): WireResponse {
  let exchange: LogicalExchange;
  try {
    // 13. Namespace, operation and parameters are read, and path and operation lead to a mount and its endpoint.
    const target = mayBeInNamespace(core, wire)
      ? namespaceTarget(core, wire, path)
      : { namespace: core.namespace, path };
    if (target === undefined) return errorsReply(404, 'namespace not found');
    const readsOwnBody = isSnapshotPath(target.path) || (core.facts.vault2 && isCeremony(target.path));
    const input = readRequest(wire, target.path, readsOwnBody, core.facts);
    if (input.path.startsWith('sys/leases/')) checkLeaseId(input, core.facts);
    exchange = findEndpoint({ node, core: coreFor(core, target.namespace, input), wire }, input);
  } catch (error) {
    if (error instanceof ErrorResponse) return errorReply(error);
    throw error;
  }
  try {
    const isFaulty = node.isActive && node.world.faults.onStorage;
    return withEntryLimit(exchange, () =>
      isFaulty ? onFaultyStorage(node, () => respond(exchange)) : respond(exchange),
    );
  } catch (error) {
    // Go's stack grows on demand, so a real server handles nesting that overflows Node's stack.
    if (error instanceof RangeError)
      throw new UnsupportedByFake(`${wire.method} /${path} with a value nested this deeply`);
    throw error;
  }
}

function respond(exchange: LogicalExchange): WireResponse {
  const { core } = exchange;
  try {
    return writeLogicalResponse(exchange, responseOf(exchange));
  } catch (error) {
    if (error instanceof ErrorResponse) return errorReply(error);
    // The only write before the endpoint runs is the one that counts a token's uses.
    if (error instanceof StorageFailure) return errorReply(multiErrorResponse('internal error'));
    throw error;
  } finally {
    if (exchange.caller && isUsedUp(exchange.caller)) core.tokens.revoke(exchange.caller);
  }
}

function responseOf(exchange: LogicalExchange): LogicalResponse | undefined {
  const { core, input, mount, node } = exchange;
  const audit = (phase: 'request' | 'response', what: Audited): void => {
    if (core.audit.on) auditExchange(exchange, phase, what);
  };
  checkFirst(exchange);

  // 14. The token is valid, and its policies allow the request.
  const rejection = checkAccess(exchange);

  // 15. The request is audited, even if it is denied.
  audit('request', { rejection });
  if (rejection) {
    audit('response', { rejection });
    throw rejection;
  }
  try {
    // 16. The endpoint runs.
    const writes = node.group?.store.writes;
    let response = runEndpoint(exchange);
    if (mount && writes !== node.group?.store.writes) crashStandbysWithout(mount, node);
    if (response && exchange.isList) response = filterKeys(exchange, withoutEmptyKeys(response));

    // 17. A login gets its token, a secret gets its lease, and the response is wrapped if the client requested
    // that.
    if (response?.login || response?.lease) response = issueTokenAndLease(exchange, response);
    if (response?.leaseId) checkLeaseIsUsable(exchange);
    const shouldWrap =
      input.wrapTtl > 0 && response !== undefined && !isEmpty(response) && !response.wrapInfo;
    const wrapInfo = shouldWrap ? wrap(exchange, response as LogicalResponse) : response?.wrapInfo;

    // 18. The response is audited before the client gets it.
    audit('response', { response, wrapInfo });
    return shouldWrap && wrapInfo ? { wrapInfo } : response;
  } catch (thrown) {
    if (thrown instanceof ForwardToActive) audit('response', { isForwarded: true });
    const error = thrown instanceof StorageFailure ? storageErrorResponse(exchange, thrown) : thrown;
    if (error instanceof ErrorResponse) audit('response', { rejection: error });
    throw error;
  }
}

/** The checks that run before the token is checked. */
function checkFirst({ core, input, isList, operation }: LogicalExchange): void {
  const { clientToken, data, path } = input;
  if ((operation === 'update' || operation === 'patch') && path.endsWith('/'))
    throw errorResponse("cannot write to a path ending in '/'");
  if (/^sys\/wrapping\/(lookup|unwrap|rewrap)$/.test(path) && !isList)
    wrappingToken(core, clientToken, data['token']);
}

function findEndpoint(
  from: { readonly node: FakeNode; readonly core: ServerCore; readonly wire: WireRequest },
  sent: LogicalInput,
): LogicalExchange {
  const { core } = from;
  const { mount, path: served } = resolveMount(core, sent.path);
  const input = served === sent.path ? sent : { ...sent, path: served };
  const engine = mount && core.servingEngineOf(mount, input.path);
  const path = input.path.slice(mount?.path.length ?? 0);
  let hit: RouteHit = { kind: 'no-path' };
  if (engine && input.operation === 'help') hit = helpHit({ engine, facts: core.facts, path });
  else if (engine) hit = routeIndexOf(engine, core.facts.flavor).find(path, input.operation);
  return new LogicalExchange(from, input, { mount, hit });
}

/** Requests about the caller's own token are served in the namespace of that token. */
const aboutOwnToken = /^(auth\/token\/(lookup|renew|revoke)-self|sys\/wrapping\/(lookup|unwrap|rewrap))$/;

/** The part of the server that belongs to a namespace. */
function coreFor(core: ServerCore, namespace: ServerCore['namespace'], input: LogicalInput): ServerCore {
  if (!core.hasNamespaces) return core;
  const home = aboutOwnToken.test(input.path)
    ? core.tokens.find(input.clientToken)?.namespace
    : leaseNamespace(core.namespaces, input);
  const found = core.of(home ?? namespace);
  if (found !== core && core.audit.on) throw new UnsupportedByFake('the audit of requests in a namespace');
  if (found !== core && core.namespaces.closure(found.namespace) === 'open') checkInNamespace(input);
  return found;
}

function mayBeInNamespace({ facts, hasNamespaces }: ServerCore, { headers }: WireRequest): boolean {
  return facts.openbao && (headers['x-vault-namespace'] !== undefined || hasNamespaces);
}

/** The server's error for a failed storage write. */
function storageErrorResponse(exchange: LogicalExchange, failure: StorageFailure): ErrorResponse {
  const { core, input, isList, mount = unmounted, operation, wire } = exchange;
  if ((operation === 'read' || isList) && input.wrapTtl > 0) return new ErrorResponse(500, 'internal error');
  const type = mount.type === 'kv' ? `kv${mount.options?.['version'] ?? 1}` : mount.type;
  return failure.toErrorResponse(`${operation} ${type}/${input.path.slice(mount.path.length)}`, {
    requestLine: `${wire.method} /${input.path}`,
    openbao: core.facts.openbao,
  });
}

/** Forwards a request unchanged, even if it is about this server. */
function forwardUnchanged(node: FakeNode, wire: WireRequest): WireOutcome {
  let outcome = stallForwarding(node, wire, '');
  if (outcome) return outcome;
  const response = onActive(node, wire, active => {
    outcome = serveTarget(active, wire);
    return emptyReply(200);
  });
  return outcome ?? responded(response);
}

const connectionRefused: WireOutcome = { kind: 'cut', code: 'ECONNREFUSED' };

function responded(response: WireResponse): WireOutcome {
  return { kind: 'response', response };
}

function withHeaders(outcome: WireOutcome, headers: WireResponse['headers']): WireOutcome {
  if (outcome.kind !== 'response' || headers.length === 0) return outcome;
  const { response } = outcome;
  return responded({ ...response, headers: [...response.headers, ...headers] });
}

/**
 * Handles a lease ID that is not a string. The servers read it before they check the token: OpenBao rejects it, and
 * Vault's handler crashes.
 */
function checkLeaseId({ operation, path, data }: LogicalInput, facts: Facts): void {
  if (operation !== 'update' || !path.startsWith('sys/leases/')) return;
  const id = data['lease_id'];
  if (id === undefined || id === null || typeof id === 'string') return;
  const [, , name = '', ...rest] = path.split('/');
  if (facts.openbao) {
    const reads = name === 'lookup' ? rest.length === 0 : name === 'renew' || name === 'revoke';
    if (reads) throw errorResponse('invalid lease ID');
  } else if (!facts.vault2 && /^(lookup|renew|revoke)$/.test(name) && rest.length === 0) {
    throw new DroppedConnection('the lease id is no text');
  }
}
