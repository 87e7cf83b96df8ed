import { coreOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { Covering } from '../../endpoint/route-coverage.ts';
import { isAgentRegistry } from '../../server/built-ins.ts';
import type { Facts } from '../../wire/flavor.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { revokeIssued } from './revoke-issued.ts';

const prefix = 'core/migration/';

/** The routes of the contract that this table implements. */
export type RemountRoutes = `${string} /sys/remount${string}`;

const routes = endpoints({
  'POST /sys/remount': {
    fields: { from: 'string', to: 'string' },
    sudo: true,
    run(call) {
      const core = coreOf(call);
      const { from = '', to = '' } = call.input;
      if (from === '' || to === '')
        throw errorResponse("both 'from' and 'to' path must be specified as a string");
      const source = asMountPath(from);
      const target = asMountPath(to);
      checkMovable(source, target, call.core.facts);
      const mount = core.mounts.at(source);
      if (mount === undefined) throw errorResponse(`no matching mount at ${JSON.stringify(source)}`);
      const taken = core.mounts.all().find(one => one.path.startsWith(target) || target.startsWith(one.path));
      if (taken) throw errorResponse(`path already in use at ${JSON.stringify(taken.path)}`);
      const id = core.random.uuid();
      const status = revokeIssued(core, mount) === undefined ? 'success' : 'failure';
      if (status === 'success') core.mounts.move(mount, target);
      const done = struct({ source_mount: source, target_mount: target, status });
      core.store.put(prefix + id, done);
      return {
        data: { migration_id: id },
        onTop: true,
        warnings: [
          `Mount move has been queued. Progress will be reported in ${core.facts.product}'s server log, tagged with the returned migration_id`,
        ],
      };
    },
  },
  'GET /sys/remount/status/{id}': {
    fields: {},
    run(call) {
      const { id } = call.params;
      const info = call.core.root.get<JsonObject>(prefix + id);
      return info && { data: { migration_id: id, migration_info: info } };
    },
  },
}) satisfies Covering<RemountRoutes>;

/** Moves a mount. A real server does it in the background, whereas the fake finishes before it responds. */
export const remountRoutes: RouteTable = routes;

const fixed = /^(auth\/token|sys|cubbyhole|identity)\//;

/** Built-in mounts cannot be moved or replaced. */
function checkMovable(source: string, target: string, facts: Facts): void {
  if (fixed.test(source) || isAgentRegistry(source, facts))
    throw errorResponse(`cannot remount ${JSON.stringify(source)}`);
  const isAuth = source.startsWith('auth/');
  if (isAuth && !target.startsWith('auth/')) {
    throw errorResponse(`cannot remount auth mount to non-auth mount ${JSON.stringify(target)}`);
  }
  if (!isAuth && target.startsWith('auth/')) throw errorResponse(`cannot remount to destination ${target}`);
  if (fixed.test(target)) throw errorResponse(`cannot remount to destination ${JSON.stringify(target)}`);
}

function asMountPath(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
