import type { Mount } from '../../records/mount.ts';
import { deprecationStatus } from '../../server/shipped-plugins.ts';
import type { JsonObject } from '../../wire/json.ts';

const builtIn = new Set([
  'system',
  'identity',
  'cubbyhole',
  'token',
  'ns_token',
  'database',
  'agent_registry',
]);

/** A mount as lists show it. */
export function mountInfo(mount: Mount): JsonObject {
  const status = deprecationStatus(mount.type);
  return {
    accessor: mount.accessor,
    config: mount.config,
    deprecation_status: mount.dead || builtIn.has(mount.type.replace(/^ns_/, '')) ? undefined : status,
    description: mount.description,
    external_entropy_access: mount.external_entropy_access,
    local: mount.local,
    options: mount.options,
    plugin_version: mount.plugin_version,
    running_plugin_version: mount.running_plugin_version,
    running_sha256: '',
    seal_wrap: mount.seal_wrap,
    type: mount.type,
    uuid: mount.uuid,
  };
}
