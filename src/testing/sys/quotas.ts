import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import {
  deleteQuotaRule,
  pathOfRule,
  putQuotaConfig,
  putQuotaRule,
  type QuotaRule,
  quotaConfig,
  quotaRule,
  quotaRules,
} from '../server/quota-rules.ts';
import type { ServerCore } from '../server/server-core.ts';
import { checkName } from '../wire/check-name.ts';
import { vaultFlavors } from '../wire/flavor.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** Rate limits and their configuration. These editions have no limits for the number of leases. */
export const quotaRoutes: RouteTable = endpoints({
  'GET /sys/quotas/config': {
    fields: {},
    run(call) {
      const { facts, root } = call.core;
      const config = quotaConfig(root);
      return {
        data: {
          enable_rate_limit_audit_logging: config.auditLogging,
          enable_rate_limit_response_headers: config.responseHeaders,
          rate_limit_exempt_paths: config.exempt,
          ...(!facts.openbao && { absolute_rate_limit_exempt_paths: config.absoluteExempt }),
        },
      };
    },
  },
  'POST /sys/quotas/config': {
    fields: {
      enable_rate_limit_audit_logging: 'bool',
      enable_rate_limit_response_headers: 'bool',
      rate_limit_exempt_paths: 'strings',
      absolute_rate_limit_exempt_paths: 'strings',
    },
    run(call) {
      const { input } = call;
      // An omitted field is reset to its default.
      putQuotaConfig(call.core.root, {
        auditLogging: input.enable_rate_limit_audit_logging ?? false,
        responseHeaders: input.enable_rate_limit_response_headers ?? false,
        exempt: input.rate_limit_exempt_paths ?? [],
        absoluteExempt: input.absolute_rate_limit_exempt_paths ?? [],
      });
      return undefined;
    },
  },
  'LIST /sys/quotas/rate-limit': {
    fields: {},
    run(call) {
      const { root, mounts } = call.core;
      return { data: { keys: quotaRules(root, mounts).map(rule => rule.name) } };
    },
  },
  'GET /sys/quotas/rate-limit/{name}': {
    fields: {},
    run(call) {
      const core = coreOf(call);
      const rule = quotaRule(core.root, core.mounts, checkName(call.params.name));
      return rule && { data: shown(core, rule) };
    },
  },
  'POST /sys/quotas/rate-limit/{name}': {
    fields: {
      type: 'string',
      rate: 'float',
      interval: 'duration',
      block_interval: 'duration',
      path: 'string',
      role: 'string',
      inheritable: 'bool',
      group_by: 'string',
      secondary_rate: 'float',
    },
    run(call) {
      const core = coreOf(call);
      const { input } = call;
      const name = checkName(call.params.name);
      const rate = input.rate ?? 0;
      if (rate <= 0) throw errorResponse("'rate' is invalid");
      const place = placeOf(core, input.path ?? '');
      checkRole(place, input.role ?? '');
      const isGlobal = place.mountUuid === '';
      if (!core.facts.openbao) checkVaultOnly(input, isGlobal);
      const similar = quotaRules(core.root, core.mounts).find(
        rule => rule.name !== name && rule.mountUuid === place.mountUuid && rule.suffix === place.suffix,
      );
      if (similar) {
        throw errorResponse(
          `quota rule with similar properties exists under the name ${JSON.stringify(similar.name)}`,
        );
      }
      putQuotaRule(core.root, {
        name,
        uid: core.random.uuid(),
        rate,
        interval: input.interval || 1,
        blockInterval: input.block_interval ?? 0,
        inheritable: isGlobal && (input.inheritable ?? true),
        ...place,
      });
      return undefined;
    },
  },
  'DELETE /sys/quotas/rate-limit/{name}': {
    fields: {},
    run(call) {
      deleteQuotaRule(call.core.root, checkName(call.params.name));
      return undefined;
    },
  },
  'LIST /sys/quotas/lease-count': { fields: {}, only: vaultFlavors, run: enterpriseOnly },
  'GET /sys/quotas/lease-count/{name}': { fields: {}, only: vaultFlavors, run: enterpriseOnly },
  'POST /sys/quotas/lease-count/{name}': {
    fields: {},
    freeForm: true,
    only: vaultFlavors,
    run: enterpriseOnly,
  },
  'DELETE /sys/quotas/lease-count/{name}': { fields: {}, only: vaultFlavors, run: enterpriseOnly },
});

type Place = Pick<QuotaRule, 'mountUuid' | 'mountPath' | 'suffix'>;

function placeOf(core: ServerCore, path: string): Place {
  const clean = path.replace(/^\/+|\/+$/g, '');
  if (clean === '') return { mountUuid: '', mountPath: '', suffix: '' };
  if (core.namespaces.resolve(core.namespace, `${clean}/`).namespace.id !== core.namespace.id) {
    throw new UnsupportedByFake('POST /sys/quotas/rate-limit/{name} for a namespace');
  }
  const mount = core.mounts.matching(clean);
  if (mount === undefined) throw errorResponse(`invalid mount path ${JSON.stringify(`${clean}/`)}`);
  return { mountUuid: mount.uuid, mountPath: mount.path, suffix: clean.slice(mount.path.length) };
}

/** A limit for one role counts only logins with that role, which the fake does not support. */
function checkRole({ mountPath, suffix }: Place, role: string): void {
  if (role === '') return;
  if (suffix !== '') {
    throw errorResponse(
      'Quotas cannot contain both a path suffix and a role. If a role is provided, path must be a valid auth mount with a concept of roles',
    );
  }
  const start = `Mount path ${JSON.stringify(mountPath)}`;
  if (!mountPath.startsWith('auth/')) {
    throw errorResponse(
      `${start} is not a valid auth method and therefore unsuitable for use with role-based quotas`,
    );
  }
  if (mountPath === 'auth/token/')
    throw errorResponse(`${start} does not support use with role-based quotas`);
  throw new UnsupportedByFake('POST /sys/quotas/rate-limit/{name} for a role');
}

function checkVaultOnly(
  input: {
    readonly inheritable?: boolean;
    readonly group_by?: string;
    readonly secondary_rate?: number;
  },
  isGlobal: boolean,
): void {
  const { inheritable } = input;
  const grouping = input.group_by || 'ip';
  if (!['ip', 'none', 'entity_then_ip', 'entity_then_none'].includes(grouping))
    throw errorResponse(`invalid grouping mode ${JSON.stringify(grouping)}`);
  if (grouping !== 'ip') {
    throw errorResponse(`grouping mode ${JSON.stringify(grouping)} is only available in Vault Enterprise`);
  }
  if (input.secondary_rate)
    throw new UnsupportedByFake('POST /sys/quotas/rate-limit/{name} with secondary_rate');
  if (isGlobal && inheritable === false) throw errorResponse('all global quotas must be inheritable');
  if (!isGlobal && inheritable === true) {
    throw errorResponse('only namespace quotas can be configured as inheritable');
  }
}

function shown({ facts, mounts }: ServerCore, rule: QuotaRule): JsonObject {
  const path = pathOfRule(rule, mounts) ?? '';
  // A rule loses its grouping when its mount is moved.
  const moved = rule.mountPath + rule.suffix !== path;
  return {
    block_interval: rule.blockInterval,
    inheritable: rule.inheritable,
    interval: rule.interval,
    name: rule.name,
    path,
    rate: rule.rate,
    role: '',
    type: 'rate-limit',
    ...(!facts.openbao && { group_by: moved ? '' : 'ip', secondary_rate: 0 }),
  };
}

function enterpriseOnly(): never {
  throw errorResponse('enterprise-only feature', 404);
}
