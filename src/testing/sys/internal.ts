import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../endpoint/engine.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import type { ServerCore } from '../server/server-core.ts';
import { isUsedUp } from '../server/used-up.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { errorResponse, multiError } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { listedConfig, mountInfo } from './mounts/mount-info.ts';

/** The routes of the contract that this table implements. */
export type InternalRoutes = `${string} /sys/internal/${string}`;

const routes = endpoints({
  'GET /sys/internal/ui/mounts': {
    fields: {},
    unauthenticated: true,
    run(call) {
      const core = coreOf(call);
      const { token, clientToken } = call.request;
      if (clientToken !== '' && token === undefined) throw errorResponse('permission denied', 403);
      const secret: Record<string, Json> = {};
      const auth: Record<string, Json> = {};
      for (const mount of core.mounts.all()) {
        const isAuth = mount.class === 'auth';
        const key = isAuth ? mount.path.slice(5) : mount.path;
        const into = isAuth ? auth : secret;
        if (token) {
          if (reaches(core, token, mount.path)) into[key] = shown(call, mount);
        } else if (mount.config.listing_visibility === 'unauth') {
          into[key] = { type: mount.type, description: mount.description, options: mount.options };
        }
      }
      return { data: { secret, auth } };
    },
  },
  'GET /sys/internal/ui/namespaces': {
    fields: {},
    // The handler itself requires a valid token, as the one for the mounts does.
    unauthenticated: true,
    run(call) {
      const { token, clientToken } = call.request;
      if (clientToken === '') throw errorResponse('client token empty', 500);
      if (token === undefined) throw errorResponse('permission denied', 403);
      const { facts, namespaces, namespace } = coreOf(call);
      if (!facts.openbao) return { data: { keys: [''] } };
      const children = namespaces.childrenOf(namespace);
      if (children.length === 0) return { data: {} };
      if (!coreOf(call).acl(token).root)
        throw new UnsupportedByFake('GET /sys/internal/ui/namespaces, not as root');
      return { data: { keys: children.map(({ path }) => path.slice(namespace.path.length)) } };
    },
  },
  'GET /sys/internal/ui/resultant-acl': {
    fields: {},
    run(call) {
      const { facts } = call.core;
      if (isUsedUp(call.caller))
        throw errorResponse(
          multiError('permission denied', ...(facts.invalidTokenText ? ['invalid token'] : [])),
          403,
        );
      const chroot = facts.openbao ? {} : { chroot_namespace: '' };
      const acl = coreOf(call).acl(call.caller);
      if (acl.root) return { data: { ...chroot, root: true } };
      const { exact, patterns } = acl.grants();
      return { data: { ...chroot, exact_paths: exact, glob_paths: patterns, root: false } };
    },
  },
  'GET /sys/internal/ui/mounts/{+path}': {
    fields: {},
    // Any token may call this. The response depends on what the token can access.
    unauthenticated: true,
    run(call) {
      const own = coreOf(call);
      const { token, clientToken } = call.request;
      if (clientToken !== '' && token === undefined) throw errorResponse('permission denied', 403);
      const requestPath = call.params.path.endsWith('/') ? call.params.path : `${call.params.path}/`;
      const { namespace, rest } = own.namespaces.resolve(own.namespace, requestPath);
      const core = own.of(namespace);
      const mount = core.mounts.matching(rest);
      if (mount !== undefined && token === undefined) throw errorResponse('permission denied', 403);
      if (mount === undefined || token === undefined || !reaches(core, token, mount.path)) {
        throw errorResponse(
          `preflight capability check returned 403, please ensure client's policies grant access to path ${JSON.stringify(requestPath)}`,
          403,
        );
      }
      // A mount in a child namespace is named from the root namespace. Any other is named as its table lists it.
      const path =
        namespace.id === own.namespace.id ? mount.path.replace(/^auth\//, '') : namespace.path + mount.path;
      return { data: { ...shown(call, mount), path } };
    },
  },
}) satisfies Covering<InternalRoutes>;

/** The endpoints that the web UI and the CLI query before they act. */
export const internalRoutes: RouteTable = routes;

function reaches(core: ServerCore, token: TokenEntry, path: string): boolean {
  const within = core.pathFor(token, path);
  return within !== undefined && core.acl(token).reachesBelow(within);
}

function shown(call: Pick<Call, 'core'>, mount: Mount): JsonObject {
  const core = coreOf(call);
  if (core.facts.openbao) return mountInfo(mount);
  const { defaultSeconds, maxSeconds } = core.mounts.ttls(mount);
  return {
    ...mountInfo(mount),
    config: { ...listedConfig(mount), default_lease_ttl: defaultSeconds, max_lease_ttl: maxSeconds },
  };
}
