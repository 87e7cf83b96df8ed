import type { Engine, RouteTable } from '../endpoint/engine.ts';
import { auditRoutes } from './audit.ts';
import { capabilityRoutes } from './capabilities.ts';
import { corsRoutes } from './cors.ts';
import { disabledRoutes } from './disabled-routes.ts';
import { enterpriseOnlyRoutes } from './enterprise-only.ts';
import { internalRoutes } from './internal.ts';
import { withCeremoniesOfVault2 } from './keys/ceremonies-with-token.ts';
import { generateRootRoutes } from './keys/generate-root-token.ts';
import { rekeyRoutes } from './keys/rekey-routes.ts';
import { rotateRootRoutes } from './keys/rotate-root.ts';
import { leaseRoutes } from './leases.ts';
import { lockedUserRoutes } from './locked-users.ts';
import { mountRoutes } from './mounts/mounts.ts';
import { remountRoutes } from './mounts/remount.ts';
import { namespaceRoutes } from './namespaces/namespaces.ts';
import { openapiRoutes } from './openapi.ts';
import { passwordPolicyRoutes } from './password-policies.ts';
import { pluginRoutes } from './plugins/plugins.ts';
import { policyRoutes } from './policies.ts';
import { quotaRoutes } from './quotas.ts';
import { raftRoutes } from './raft/raft.ts';
import { raftBootstrapRoutes } from './raft/raft-bootstrap.ts';
import { counterRoutes } from './status/counters.ts';
import { hostInfoRoutes } from './status/host-info.ts';
import { inFlightRoutes } from './status/in-flight.ts';
import { inspectRoutes } from './status/inspect.ts';
import { loggerRoutes } from './status/loggers.ts';
import { metricsRoutes } from './status/metrics.ts';
import { sanitizedConfigRoutes } from './status/sanitized-config.ts';
import { statusRoutes } from './status/status.ts';
import { vaultStatusRoutes } from './status/vault-status.ts';
import { toolRoutes } from './tools.ts';
import { uiHeaderRoutes } from './ui-headers.ts';
import { unsupportedSysRoutes } from './unsupported-routes.ts';
import { wrappingRoutes } from './wrapping.ts';

let routes: RouteTable | undefined;

/** Builds its routes when the first request needs them. */
export const sysEngine: Engine = {
  type: 'system',
  class: 'secret',
  get routes(): RouteTable {
    routes ??= {
      ...unsupportedSysRoutes(),
      ...mountRoutes,
      ...remountRoutes,
      ...policyRoutes,
      ...auditRoutes,
      ...capabilityRoutes,
      ...wrappingRoutes,
      ...leaseRoutes,
      ...raftRoutes,
      ...raftBootstrapRoutes,
      ...statusRoutes,
      ...internalRoutes,
      ...quotaRoutes,
      ...lockedUserRoutes,
      ...namespaceRoutes,
      ...withCeremoniesOfVault2(rekeyRoutes),
      ...rotateRootRoutes,
      ...generateRootRoutes,
      ...disabledRoutes,
      ...corsRoutes,
      ...counterRoutes,
      ...enterpriseOnlyRoutes(),
      ...hostInfoRoutes,
      ...inFlightRoutes,
      ...inspectRoutes,
      ...loggerRoutes,
      ...metricsRoutes,
      ...openapiRoutes,
      ...passwordPolicyRoutes,
      ...pluginRoutes,
      ...sanitizedConfigRoutes,
      ...toolRoutes,
      ...uiHeaderRoutes,
      ...vaultStatusRoutes,
    };
    return routes;
  },
};
