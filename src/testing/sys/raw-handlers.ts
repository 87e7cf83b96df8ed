import type { FakeNode } from '../cluster/world.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import type { Facts } from '../wire/flavor.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply } from '../wire/reply.ts';
import { isCeremony } from './keys/ceremonies-with-token.ts';
import { generateRootHandlers } from './keys/generate-root.ts';
import { getInit, putInit } from './keys/init.ts';
import { rekeyHandlers } from './keys/rekey.ts';
import { seal, stepDown } from './keys/seal.ts';
import { getSealStatus, unseal } from './keys/unseal.ts';
import { raftBootstrap, raftJoin } from './raft/raft-join.ts';
import { health } from './status/health.ts';
import { leader } from './status/leader.ts';
import { featureFlags, replicationStatus, sealBackendStatus } from './status/vault-only.ts';

/**
 * Handles a request outside the mount table: without an envelope, and also on a sealed server. Throws an
 * `ErrorResponse`.
 */
export type RawHandler = (node: FakeNode, wire: WireRequest) => WireResponse;

type Methods = Readonly<Record<string, RawHandler>>;

/** The routes of the contract that this table implements. */
export type RawRoutes =
  | `${string} /sys/${'init' | 'seal-status' | 'unseal' | 'seal' | 'health' | 'leader' | 'step-down'}`
  | `${string} /sys/storage/raft/${'join' | `bootstrap${string}`}`;

const routes = {
  'GET /sys/init': getInit,
  'PUT /sys/init': putInit,
  'GET /sys/seal-status': getSealStatus,
  'PUT /sys/unseal': unseal,
  'PUT /sys/seal': seal,
  'GET /sys/health': health,
  'HEAD /sys/health': health,
  'GET /sys/leader': leader,
  'PUT /sys/step-down': stepDown,
  'GET /sys/seal-backend-status': sealBackendStatus,
  'POST /sys/storage/raft/join': raftJoin,
  'POST /sys/storage/raft/bootstrap': raftBootstrap,
} satisfies Covering<RawRoutes, RawHandler> & Readonly<Record<string, RawHandler>>;

const rawRoutes: Readonly<Record<string, RawHandler>> = routes;

const byPath = new Map<string, Record<string, RawHandler>>();
for (const [route, handler] of Object.entries(rawRoutes)) {
  const space = route.indexOf(' ');
  const path = route.slice(space + 2);
  const methods = byPath.get(path) ?? {};
  const method = route.slice(0, space);
  methods[method] = handler;
  if (method === 'PUT') methods['POST'] = handler;
  if (method === 'POST') methods['PUT'] = handler;
  byPath.set(path, methods);
}

/** Paths that OpenBao has disabled. */
const onlyVault = new Map<string, Methods>(
  Object.entries({
    ...rekeyHandlers,
    ...generateRootHandlers,
    'sys/internal/ui/feature-flags': { '*': featureFlags },
    'sys/replication/status': { '*': replicationStatus },
  }),
);

/** The handler of a path outside the mount table, for any method. `undefined` if there is none. */
export function rawHandler(path: string, facts: Facts): RawHandler | undefined {
  if (facts.vault2 && isCeremony(path)) return undefined;
  const methods: Methods | undefined = byPath.get(path) ?? (facts.openbao ? undefined : onlyVault.get(path));
  if (methods === undefined || (facts.openbao && path === 'sys/seal-backend-status')) return undefined;
  return (node, wire) => {
    const handler = Object.hasOwn(methods, wire.method) ? methods[wire.method] : methods['*'];
    if (handler !== undefined) return handler(node, wire);
    return path === 'sys/storage/raft/bootstrap' ? errorsReply(400) : errorsReply(405);
  };
}
