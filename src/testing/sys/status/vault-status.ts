import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { errorResponse } from '../../wire/server-error.ts';

const only = vaultFlavors;
const flagsKey = 'core/activation-flags';

const routes = endpoints({
  'GET /sys/experiments': {
    fields: {},
    only,
    run: ({ core }) => ({
      data: {
        available: [
          'events.alpha1',
          'core.audit.events.alpha1',
          'secrets.import.alpha1',
          ...(core.facts.vault2 ? ['kmip.client_api.alpha1'] : []),
        ],
        enabled: [],
      },
    }),
  },
  'GET /sys/well-known': { fields: {}, only, run: () => ({ data: {} }) },
  'LIST /sys/well-known': { fields: {}, only, run: () => ({ data: { keys: [] } }) },
  'GET /sys/well-known/{label}': { fields: {}, only, run: () => undefined },
  'GET /sys/activation-flags': {
    fields: {},
    only,
    run: ({ core }) => ({ data: { activated: flags(core) } }),
  },
  'POST /sys/activation-flags/activation-test/activate': {
    fields: {},
    only,
    run: ({ core }) => ({ data: { activated: activate(core, 'activation-test') } }),
  },
  'POST /sys/activation-flags/force-identity-deduplication/activate': {
    fields: {},
    only,
    run: ({ core }) => ({ data: { activated: activate(core, 'force-identity-deduplication') } }),
  },
  'GET /sys/replication/status': {
    fields: {},
    only: ['openbao-2.7', 'openbao-2.6'],
    unauthenticated: true,
    run() {
      throw errorResponse('unsupported path', 404);
    },
  },
  'POST /sys/replication/status': {
    fields: {},
    only: ['openbao-2.7', 'openbao-2.6'],
    unauthenticated: true,
    run() {
      throw errorResponse('unsupported path', 404);
    },
  },
  'GET /sys/internal/ui/authenticated-messages': {
    fields: {},
    only,
    unauthenticated: true,
    run: () => ({ data: {} }),
  },
  'GET /sys/internal/ui/unauthenticated-messages': {
    fields: {},
    only,
    unauthenticated: true,
    run: () => ({ data: {} }),
  },
});

/** Vault's responses for features that a Community server has only in part. */
export const vaultStatusRoutes: RouteTable = routes;

function flags(core: Core): readonly string[] {
  return core.root.get<readonly string[]>(flagsKey) ?? [];
}

function activate(core: Core, flag: string): readonly string[] {
  const all = [...new Set([...flags(core), flag])].sort();
  core.root.put(flagsKey, all);
  return all;
}
