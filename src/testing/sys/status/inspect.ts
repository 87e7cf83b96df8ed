import { nodeOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { Mount } from '../../records/mount.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

/** The sort order of the router's table. Servers have none. */
const sortedBy: Readonly<Record<string, (mount: Mount) => string>> = {
  root: mount => mount.path,
  uuid: mount => mount.uuid,
  accessor: mount => mount.accessor,
  storage: storagePrefix,
};

const routes = endpoints({
  'GET /sys/internal/inspect/router/{tag}': {
    fields: {},
    sudo: true,
    run(call) {
      checkOpen(call);
      const { tag } = call.params;
      const by = Object.hasOwn(sortedBy, tag) ? sortedBy[tag] : undefined;
      if (by === undefined) throw multiErrorResponse('unsupported path', 404);
      const withStorage = tag === 'root' || tag === 'storage';
      const mounts = [...call.core.mounts.all()].sort((a, b) => (by(a) < by(b) ? -1 : 1));
      return { data: { [tag]: mounts.map((mount): Json => entry(mount, withStorage)) } };
    },
  },
  'GET /sys/internal/inspect/request': {
    fields: {},
    only: ['openbao-2.7', 'openbao-2.6'],
    sudo: true,
    run(call) {
      checkOpen(call);
      throw new UnsupportedByFake('GET /sys/internal/inspect/request');
    },
  },
});

/** The content of the router, if the configuration enables it. */
export const inspectRoutes: RouteTable = routes;

function checkOpen(call: Pick<Call, 'node' | 'core'>): void {
  if (nodeOf(call).world.diagnostics.introspection) return;
  const the = call.core.facts.openbao ? 'the' : 'The';
  throw errorResponse(
    `${the} Vault configuration must set "introspection_endpoint" to true to enable this endpoint`,
  );
}

function entry(mount: Mount, withStorage: boolean): JsonObject {
  return {
    accessor: mount.accessor,
    mount_namespace: '',
    mount_path: mount.class === 'auth' ? mount.path.slice('auth/'.length) : mount.path,
    mount_type: mount.type,
    uuid: mount.uuid,
    ...(withStorage && { storage_prefix: storagePrefix(mount), tainted: false }),
  };
}

function storagePrefix(mount: Mount): string {
  if (mount.type === 'system') return 'sys/';
  if (mount.type === 'token') return 'sys/token/';
  return `${mount.class === 'auth' ? 'auth' : 'logical'}/${mount.uuid}/`;
}
