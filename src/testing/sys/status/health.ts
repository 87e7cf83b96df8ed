import type { FakeNode } from '../../cluster/world.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { emptyReply, jsonReply } from '../../wire/reply.ts';
import { ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { parseGoBool } from '../../wire/weak-decode.ts';

export function health(node: FakeNode, wire: WireRequest): WireResponse {
  const { facts } = node;
  if (facts.openbao && (wire.headers['x-vault-namespace'] ?? '') !== '') {
    throw errorResponse('operation unavailable in namespaces');
  }
  const mark = wire.target.indexOf('?');
  const query = new URLSearchParams(mark === -1 ? '' : wire.target.slice(mark + 1));
  if (wire.method === 'HEAD') return healthHead(node, query);
  return jsonReply(healthStatus(node, query), healthBody(node));
}

/** HEAD gets a status without a length, and no errors about parameters. */
function healthHead(node: FakeNode, query: URLSearchParams): WireResponse {
  try {
    return emptyReply(healthStatus(node, query));
  } catch (error) {
    if (!(error instanceof ErrorResponse)) throw error;
    const { headers, ...reply } = emptyReply(error.status);
    return { ...reply, headers: headers.filter(([name]) => name !== 'Content-Type') };
  }
}

function healthStatus(node: FakeNode, query: URLSearchParams): number {
  const { facts, state } = node;
  const code = (name: string, usual: number): number => {
    const text = query.get(name);
    if (text === null) return usual;
    if (!/^[+-]?\d+$/.test(text)) throw new ErrorResponse(400, null);
    return Number(text);
  };
  const flag = (name: string): boolean => {
    const text = query.get(name);
    if (text === null || text === '') return false;
    const value = parseGoBool(text);
    if (value === undefined) throw new ErrorResponse(400, null);
    return value;
  };
  const active = code('activecode', 200);
  const standby = code('standbycode', 429);
  const sealed = code('sealedcode', 503);
  const uninitialized = code('uninitcode', 501);
  const standbyOk = flag('standbyok');
  const unhealthy = facts.openbao ? 0 : code('haunhealthycode', 474);
  const removed = facts.openbao ? 0 : code('removedcode', 530);
  if (!facts.openbao) {
    flag('perfstandbyok');
    code('drsecondarycode', 472);
    code('performancestandbycode', 473);
  }
  if (!node.initialized) return uninitialized;
  if (state.removed) return removed;
  if (state.sealed) return sealed;
  if (node.isActive) return active;
  if (!facts.openbao && !connectionHealthy(node)) return unhealthy;
  return standbyOk ? active : standby;
}

function connectionHealthy(node: FakeNode): boolean {
  const { state, world } = node;
  return (
    state.knows === undefined ||
    state.lostTouchMs === undefined ||
    world.clock.now() - state.lostTouchMs < world.timing.unhealthyMs
  );
}

function healthBody(node: FakeNode): JsonObject {
  const { facts, state, world, group } = node;
  const { clock, storageType } = world;
  const opened = !state.sealed && group !== undefined ? group.cluster() : undefined;
  const now = clock.now();
  const knowsActiveNode =
    !state.sealed &&
    (node.isActive || (state.heardFromActiveMs !== undefined && state.heardFromActiveMs <= now));
  const performance = !knowsActiveNode
    ? 'unknown'
    : facts.openbao && storageType === 'raft'
      ? 'primary'
      : 'disabled';
  const members: JsonObject = {
    initialized: node.initialized,
    sealed: state.sealed,
    standby: !node.isActive,
    performance_standby: facts.openbao ? undefined : false,
    replication_performance_mode: performance,
    replication_dr_mode: knowsActiveNode ? 'disabled' : 'unknown',
    server_time_utc: Math.floor(now / 1000),
    version: facts.version,
    enterprise: facts.openbao ? undefined : false,
    cluster_name: opened?.name,
    cluster_id: opened?.id,
  };
  if (facts.openbao) return struct(members);
  const follows = knowsActiveNode && !node.isActive && state.knows !== undefined;
  return struct({
    ...members,
    echo_duration_ms: 0,
    clock_skew_ms: 0,
    replication_primary_canary_age_ms: 0,
    removed_from_cluster: storageType === 'raft' ? state.removed : undefined,
    ha_connection_healthy: follows ? connectionHealthy(node) : undefined,
    last_request_forwarding_heartbeat_ms: follows
      ? Math.max(0, now - (state.lostTouchMs ?? now - 1000))
      : undefined,
  });
}
