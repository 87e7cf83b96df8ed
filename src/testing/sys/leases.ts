import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import { revokePrefix } from '../server/revoke-prefix.ts';
import type { RevokeOptions, StoredLease } from '../server/secret-leases.ts';
import type { ServerCore } from '../server/server-core.ts';
import { vaultFlavors } from '../wire/flavor.ts';
import { goTime } from '../wire/go-time.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';

const prefix = 'sys/expire/id/';

/** The routes of the contract that this table implements. */
export type LeaseRoutes = `${string} /sys/leases${string}`;

const routes = endpoints({
  'POST /sys/leases/lookup': {
    fields: { lease_id: 'string' },
    run(call) {
      const core = coreOf(call);
      const { lease_id: id = '' } = call.input;
      if (id === '') throw errorResponse('lease_id must be specified');
      const secret = core.leases.find(id);
      if (secret) return { data: secretView(core, secret) };
      const entry = core.tokens.findByLease(core.namespace, id);
      if (entry?.lease == null) throw errorResponse('invalid lease');
      const { lease } = entry;
      return {
        data: {
          id,
          issue_time: goTime(lease.issueMs),
          expire_time: lease.expireMs === null ? null : goTime(lease.expireMs),
          last_renewal: lease.lastRenewalMs === null ? null : goTime(lease.lastRenewalMs),
          ttl: core.tokens.ttl(entry),
          renewable: lease.renewable,
          ...(core.facts.openbao && { path: entry.path }),
          ...(entry.namespace.path !== '' && { namespace_path: entry.namespace.path }),
        },
      };
    },
  },
  'LIST /sys/leases/lookup/{+prefix}': {
    fields: {},
    sudo: true,
    run(call) {
      const below = call.params.prefix === '' ? '' : asFolder(call.params.prefix);
      return { data: { keys: coreOf(call).store.list(prefix + below) } };
    },
  },
  'POST /sys/leases/renew': {
    fields: { lease_id: 'string', increment: 'duration' },
    run: call => renew(coreOf(call), call.input.lease_id, call.input.increment),
  },
  'POST /sys/leases/renew/{+lease_id}': {
    fields: { increment: 'duration' },
    run: call => renew(coreOf(call), call.params.lease_id, call.input.increment),
  },
  'POST /sys/leases/revoke': {
    fields: { lease_id: 'string', sync: 'bool' },
    run: call => revoke(coreOf(call), call.input.lease_id, call.input.sync),
  },
  'POST /sys/leases/revoke/{+lease_id}': {
    fields: { sync: 'bool' },
    run: call => revoke(coreOf(call), call.params.lease_id, call.input.sync),
  },
  'POST /sys/leases/revoke-prefix/{+prefix}': {
    fields: { sync: 'bool' },
    sudo: true,
    run: call => revokeAll(coreOf(call), call.params.prefix, call.input.sync),
  },
  'POST /sys/leases/revoke-force/{+prefix}': {
    fields: {},
    sudo: true,
    run: call => revokeAll(coreOf(call), call.params.prefix, 'force'),
  },
  'POST /sys/leases/tidy': {
    fields: {},
    run: call => ({
      status: 202,
      data: null,
      warnings: [
        `Tidy operation successfully started. Any information from the operation will be printed to ${call.core.facts.product}'s server logs.`,
      ],
    }),
  },
  'GET /sys/leases/count': {
    fields: { type: 'string', include_child_namespaces: 'bool' },
    run: call => (call.input.type === 'irrevocable' ? { data: { lease_count: 0, counts: {} } } : undefined),
  },
  'GET /sys/leases': {
    fields: { type: 'string', limit: 'string', include_child_namespaces: 'bool' },
    sudo: true,
    run(call) {
      if (call.input.type !== 'irrevocable') return undefined;
      checkLimit(call.input.limit ?? '');
      return { data: { lease_count: 0, leases: [] } };
    },
  },
}) satisfies Covering<LeaseRoutes>;

/** Vault's old paths without `leases/`. */
const oldRoutes: RouteTable = Object.fromEntries(
  (
    [
      'POST /sys/leases/renew',
      'POST /sys/leases/renew/{+lease_id}',
      'POST /sys/leases/revoke',
      'POST /sys/leases/revoke/{+lease_id}',
      'POST /sys/leases/revoke-prefix/{+prefix}',
      'POST /sys/leases/revoke-force/{+prefix}',
    ] as const
  ).map(route => [route.replace('leases/', ''), { ...routes[route], only: vaultFlavors }]),
);

/** Leases of tokens and of secrets. */
export const leaseRoutes: RouteTable = { ...routes, ...oldRoutes };

function checkLimit(limit: string): void {
  if (limit === '' || limit === 'none') return;
  if (!/^[+-]?\d+$/.test(limit)) {
    throw multiErrorResponse(
      `invalid 'limit' provided: strconv.Atoi: parsing ${JSON.stringify(limit)}: invalid syntax`,
    );
  }
  if (Number(limit) <= 0) throw multiErrorResponse("limit must be 'none' or a positive integer");
}

function secretView({ facts, clock, namespace }: ServerCore, lease: StoredLease): JsonObject {
  const seconds = Math.round(clock.now() / 1000) * 1000;
  return {
    id: lease.id,
    issue_time: goTime(lease.issueMs),
    expire_time: goTime(lease.expireMs),
    last_renewal: lease.lastRenewalMs === null ? null : goTime(lease.lastRenewalMs),
    ttl: Math.max(0, Math.floor((lease.expireMs - seconds) / 1000)),
    renewable: lease.renewable,
    ...(facts.openbao && { path: lease.path }),
    ...(namespace.path !== '' && { namespace_path: namespace.path }),
  };
}

function renew(
  core: ServerCore,
  leaseId: string | undefined,
  increment: number | undefined,
): LogicalResponse {
  if (!leaseId) throw errorResponse('lease_id must be specified');
  const secret = core.leases.find(leaseId);
  if (secret) {
    const { lease, warnings } = core.leases.renew(secret, increment ?? 0);
    const { id, renewable, ttl } = lease;
    return { leaseId: id, renewable, leaseDuration: ttl, data: null, warnings };
  }
  const token = core.tokens.findByLease(core.namespace, leaseId);
  if (token === undefined) throw errorResponse('lease not found');
  throw errorResponse(
    token.lease?.renewable ? 'tokens cannot be renewed through this endpoint' : 'lease is not renewable',
  );
}

function revoke(
  core: ServerCore,
  leaseId: string | undefined,
  sync: boolean | undefined,
): LogicalResponse | undefined {
  if (!leaseId) throw errorResponse('lease_id must be specified');
  revokeOne(core, leaseId, { mayFail: sync !== false });
  return sync === false ? { status: 202 } : undefined;
}

/** The prefix is a folder, or the ID of one lease. */
function revokeAll(
  core: ServerCore,
  below: string,
  sync: boolean | 'force' | undefined,
): LogicalResponse | undefined {
  const options = { mayFail: (sync ?? true) === true };
  revokeOne(core, below, options);
  revokePrefix(core, asFolder(below), options);
  return sync === false ? { status: 202 } : undefined;
}

function revokeOne(core: ServerCore, leaseId: string, options: RevokeOptions): void {
  const secret = core.leases.find(leaseId);
  if (secret) core.leases.revoke(secret, options);
  const entry = core.tokens.findByLease(core.namespace, leaseId);
  if (entry) core.tokens.revoke(entry);
}

function asFolder(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
