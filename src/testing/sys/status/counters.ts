import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { allEntities } from '../../server/entity-records.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { struct } from '../../wire/go-json-write.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

const openbao = ['openbao-2.7', 'openbao-2.6'] as const;
const configKey = 'sys/counters/activity/config';

type Config = { readonly enabled: 'default' | 'enable' | 'disable'; readonly retention_months: number };

const routes = endpoints({
  'GET /sys/internal/counters/requests': {
    fields: {},
    run() {
      throw errorResponse('The functionality has been removed on this path', 404);
    },
  },
  'GET /sys/internal/counters/entities': {
    fields: {},
    run: ({ core }) => ({ data: { counters: { entities: { total: allEntities(core.root).length } } } }),
  },
  'GET /sys/internal/counters/tokens': {
    fields: {},
    only: openbao,
    run: ({ core }) => ({
      data: { counters: { service_tokens: { total: core.tokens.accessors().length } } },
    }),
  },
  'GET /sys/internal/counters/activity': {
    fields: { start_time: 'time', end_time: 'time', limit_namespaces: 'int', current_billing_period: 'bool' },
    only: vaultFlavors,
    run({ core, input }) {
      if (Object.keys(input).length > 0)
        throw new UnsupportedByFake('sys/internal/counters/activity for a time range');
      return activity(core);
    },
  },
  // Nothing is counted while the activity log is off, as on Community servers.
  'GET /sys/internal/counters/activity/monthly': {
    fields: {},
    only: vaultFlavors,
    run: () => ({ status: 204 }),
  },
  'GET /sys/internal/counters/activity/export': {
    fields: { start_time: 'time', end_time: 'time', format: 'string' },
    only: vaultFlavors,
    sudo: true,
    run: () => ({ status: 204 }),
  },
  'GET /sys/internal/counters/config': {
    fields: {},
    only: vaultFlavors,
    run({ core }) {
      const { enabled, retention_months } = configOf(core);
      return {
        data: {
          billing_start_timestamp: '0001-01-01T00:00:00Z',
          enabled: enabled === 'default' ? 'default-disabled' : enabled,
          minimum_retention_months: 0,
          queries_available: false,
          reporting_enabled: false,
          retention_months,
        },
      };
    },
  },
  'POST /sys/internal/counters/config': {
    fields: { enabled: 'string', retention_months: 'int', default_report_months: 'int' },
    only: vaultFlavors,
    run: ({ core, input }) => setConfig(core, input.enabled, input.retention_months),
  },
});

/** Counts of tokens, entities and clients. The fake's activity log is always off. */
export const counterRoutes: RouteTable = routes;

function configOf(core: Core): Config {
  return core.root.get<Config>(configKey) ?? { enabled: 'default', retention_months: 48 };
}

function setConfig(
  core: Core,
  enabled: string | undefined,
  months: number | undefined,
): LogicalResponse | undefined {
  const before = configOf(core);
  const warnings: string[] = [];
  let retention_months = months ?? before.retention_months;
  if (retention_months < 0) throw errorResponse('retention_months must be greater than or equal to 0');
  if (retention_months > 60) {
    warnings.push('retention_months cannot be greater than 60; capped to 60.');
    retention_months = 60;
  }
  if (enabled !== undefined && enabled !== 'default' && enabled !== 'enable' && enabled !== 'disable')
    throw errorResponse('enabled must be one of "default", "enable", "disable"');
  if (enabled === 'enable') throw new UnsupportedByFake('an enabled activity log');
  core.root.put(configKey, { enabled: enabled ?? before.enabled, retention_months });
  return warnings.length > 0 ? { data: null, warnings } : undefined;
}

function activity(core: Core): LogicalResponse {
  const now = new Date(core.now());
  const endOfLastMonth = Date.UTC(now.getUTCFullYear(), now.getUTCMonth()) - 1000;
  return {
    data: {
      by_namespace: [],
      end_time: new Date(endOfLastMonth).toISOString().replace('.000Z', 'Z'),
      months: [],
      start_time: '0001-01-01T00:00:00Z',
      total: struct({
        entity_clients: 0,
        non_entity_clients: 0,
        clients: 0,
        secret_syncs: 0,
        acme_clients: 0,
      }),
    },
    warnings: [
      'end_time parameter can only be used to specify a date until the end of previous month. The value provided for this parameter was in the current month or in the future date and was therefore ignored. The response includes data until the end of the previous month.',
    ],
  };
}
