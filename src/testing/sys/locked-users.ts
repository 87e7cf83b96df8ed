import type { Core } from '../endpoint/core.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import { lockedAliases, unlockAlias } from '../server/user-lockout.ts';
import { struct } from '../wire/go-json-write.ts';
import type { JsonObject } from '../wire/json.ts';

/** Users who cannot log in for a while after too many failures. */
export const lockedUserRoutes: RouteTable = endpoints({
  'GET /sys/locked-users': {
    fields: { mount_accessor: 'string' },
    run({ core, input, request }) {
      const mounts =
        input.mount_accessor === undefined || input.mount_accessor === ''
          ? lockedMounts(core)
          : [lockedMount(core, input.mount_accessor)];
      const total = mounts.reduce((sum, mount) => sum + mount.aliases.length, 0);
      // Vault leaves out a namespace without locked users, unless the request names a mount.
      const isShown = core.facts.openbao || mounts.length > 0;
      const shown = struct({
        namespace_id: request.namespace.id,
        namespace_path: request.namespace.path,
        counts: total,
        mount_accessors: mounts.map(shownMount),
      });
      return { data: { by_namespace: isShown ? [shown] : [], total } };
    },
  },
  'POST /sys/locked-users/{mount_accessor}/unlock/{alias_identifier}': {
    fields: {},
    run({ core, params }) {
      const mount = core.mounts.byAccessor(params.mount_accessor);
      if (mount) unlockAlias(core.mounts.storage(mount), params.alias_identifier);
      return undefined;
    },
  },
});

interface LockedMount {
  readonly accessor: string;
  readonly aliases: readonly string[];
}

/** Sorted by the number of locked users. */
function lockedMounts(core: Core): readonly LockedMount[] {
  return core.mounts
    .all()
    .filter(mount => mount.class === 'auth')
    .map(mount => lockedMount(core, mount.accessor))
    .filter(mount => mount.aliases.length > 0)
    .sort((a, b) => b.aliases.length - a.aliases.length);
}

function lockedMount(core: Core, accessor: string): LockedMount {
  const mount = core.mounts.byAccessor(accessor);
  return { accessor, aliases: mount ? lockedAliases(core, mount) : [] };
}

function shownMount({ accessor, aliases }: LockedMount): JsonObject {
  return struct({
    mount_accessor: accessor,
    counts: aliases.length,
    alias_identifiers: aliases.length === 0 ? null : aliases,
  });
}
