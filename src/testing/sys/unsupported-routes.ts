import type { RouteTable } from '../endpoint/engine.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { readRouteListing } from './route-listing.ts';

/**
 * Routes below `sys/` that real servers have and the fake does not support, from their API descriptions (OpenBao
 * 2.7.2 and 2.6.2, Vault 2.0.1 and 1.21.0). A request throws after its token and policies were checked.
 */
const listing = `
  POST /sys/activation-flags/enable-scim/activate # vault-2.0
  GET /sys/billing/overview # vault-2.0
  LIST /sys/external-keys/configs # openbao-2.7
  GET POST PATCH DELETE /sys/external-keys/configs/{config} # openbao-2.7
  LIST /sys/external-keys/configs/{config}/keys # openbao-2.7
  GET POST PATCH DELETE /sys/external-keys/configs/{config}/keys/{key} # openbao-2.7
  LIST /sys/external-keys/configs/{config}/keys/{key}/grants # openbao-2.7
  POST DELETE /sys/external-keys/configs/{config}/keys/{key}/grants/{mount} # openbao-2.7
  GET /sys/pprof/
  GET /sys/pprof/allocs
  GET /sys/pprof/block
  GET /sys/pprof/cmdline
  GET /sys/pprof/goroutine
  GET /sys/pprof/heap
  GET /sys/pprof/mutex
  GET /sys/pprof/profile
  GET /sys/pprof/symbol
  GET /sys/pprof/threadcreate
  GET /sys/pprof/trace
  POST /sys/workflows/execute/{+path} # openbao
  LIST SCAN /sys/workflows/manage # openbao
  GET LIST SCAN POST DELETE /sys/workflows/manage/{+path} # openbao
  POST /sys/workflows/trace/{+path} # openbao
`;

let routes: RouteTable | undefined;

export function unsupportedSysRoutes(): RouteTable {
  routes ??= readRouteListing(listing, route => () => {
    throw new UnsupportedByFake(route);
  });
  return routes;
}
