import type { Tokens } from '../endpoint/core.ts';
import type { Call, Endpoint, RouteTable } from '../endpoint/engine.ts';
import { type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import { type ErrorResponse, errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { readRouteListing } from './route-listing.ts';

const listing = `
  GET POST DELETE /sys/config/control-group
  GET POST /sys/config/group-policy-application
  POST /sys/control-group/authorize
  POST /sys/control-group/request
  GET /sys/license/status
  LIST /sys/managed-keys/{type}
  GET POST DELETE /sys/managed-keys/{type}/{name}
  POST /sys/managed-keys/{type}/{name}/test/sign
  LIST /sys/mfa/method
  GET POST DELETE /sys/mfa/method/duo/{name}
  GET POST DELETE /sys/mfa/method/okta/{name}
  GET POST DELETE /sys/mfa/method/pingid/{name}
  GET POST DELETE /sys/mfa/method/totp/{name}
  POST /sys/mfa/method/totp/{name}/admin-destroy
  POST /sys/mfa/method/totp/{name}/admin-generate
  GET /sys/mfa/method/totp/{name}/generate
  GET /sys/plugins/reload/backend/status
  LIST /sys/policies/egp
  GET POST DELETE /sys/policies/egp/{name}
  LIST /sys/policies/rgp
  GET POST DELETE /sys/policies/rgp/{name}
  POST /sys/replication/dr/primary/demote
  POST /sys/replication/dr/primary/disable
  POST /sys/replication/dr/primary/enable
  POST /sys/replication/dr/primary/revoke-secondary
  POST /sys/replication/dr/primary/secondary-token # sudo
  POST /sys/replication/dr/secondary/config/reload/{subsystem}
  POST /sys/replication/dr/secondary/disable # open
  POST /sys/replication/dr/secondary/enable
  POST /sys/replication/dr/secondary/generate-public-key
  GET /sys/replication/dr/secondary/license/status # open
  POST /sys/replication/dr/secondary/operation-token/delete # open
  POST /sys/replication/dr/secondary/promote # open
  POST /sys/replication/dr/secondary/recover # open
  POST /sys/replication/dr/secondary/reindex # open
  POST /sys/replication/dr/secondary/update-primary # open
  GET /sys/replication/dr/status # open
  POST /sys/replication/performance/primary/demote
  POST /sys/replication/performance/primary/disable
  GET /sys/replication/performance/primary/dynamic-filter/{id}
  POST /sys/replication/performance/primary/enable
  GET POST DELETE /sys/replication/performance/primary/paths-filter/{id}
  POST /sys/replication/performance/primary/revoke-secondary
  POST /sys/replication/performance/primary/secondary-token # sudo
  POST /sys/replication/performance/secondary/disable
  GET /sys/replication/performance/secondary/dynamic-filter/{id}
  POST /sys/replication/performance/secondary/enable
  POST /sys/replication/performance/secondary/generate-public-key
  POST /sys/replication/performance/secondary/promote
  POST /sys/replication/performance/secondary/update-primary
  GET /sys/replication/performance/status # open
  POST /sys/replication/primary/demote
  POST /sys/replication/primary/disable
  POST /sys/replication/primary/enable
  POST /sys/replication/primary/revoke-secondary
  POST /sys/replication/primary/secondary-token # sudo
  POST /sys/replication/recover
  POST /sys/replication/reindex # sudo
  POST /sys/replication/secondary/disable
  POST /sys/replication/secondary/enable
  POST /sys/replication/secondary/promote
  POST /sys/replication/secondary/update-primary
  GET POST /sys/sealwrap/rewrap
  LIST /sys/storage/raft/snapshot-auto/config # sudo
  GET POST DELETE /sys/storage/raft/snapshot-auto/config/{name} # sudo
  GET /sys/storage/raft/snapshot-auto/status/{name}
`;

/** Paths that Vault's Community edition has, for features it does not have. */
export function enterpriseOnlyRoutes(): RouteTable {
  return Object.fromEntries(
    Object.entries(readRouteListing(listing, rejectAll)).map(([route, endpoint]) => {
      // OpenBao has control groups too, from 2.7 on.
      const only: readonly FakeFlavor[] = route.includes('/sys/control-group/')
        ? ['openbao-2.7', ...vaultFlavors]
        : vaultFlavors;
      return [
        route,
        only === vaultFlavors ? { ...endpoint, only } : { ...endpoint, only, fields: { accessor: 'string' } },
      ];
    }),
  );
}

function rejectAll(route: string): Endpoint['run'] {
  return ({ core, input }) => {
    if (core.facts.openbao) throw controlGroupProblem(route, core.tokens, input);
    throw errorResponse('enterprise-only feature', 404);
  };
}

/** The fake has no requests that wait for approval, so no accessor finds one. */
function controlGroupProblem(
  route: string,
  tokens: Tokens,
  input: Call['input'],
): ErrorResponse | UnsupportedByFake {
  const { accessor = '' } = input as { readonly accessor?: string };
  if (accessor === '') return multiErrorResponse('missing accessor', 400);
  return tokens.findByAccessor(accessor)
    ? new UnsupportedByFake(route)
    : multiErrorResponse('invalid accessor', 400);
}
