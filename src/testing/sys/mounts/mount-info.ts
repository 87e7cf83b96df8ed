import type { Mount } from '../../records/mount.ts';
import { deprecationStatus } from '../../server/shipped-plugins.ts';
import { tunedLockout } from '../../server/user-lockout.ts';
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
    config: listedConfig(mount),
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

/** The settings of a mount as lists show them. */
export function listedConfig(mount: Mount): JsonObject {
  const { user_lockout_config: _, ...config } = mount.config;
  const lockout = lockoutSettings(mount);
  return { ...config, ...(lockout && { user_lockout_config: lockout }) };
}

/** The tuned lockout, which is read under other names than it is written. */
export function lockoutSettings(mount: Mount): JsonObject | undefined {
  if (Object.keys(mount.config.user_lockout_config ?? {}).length === 0) return undefined;
  const tuned = tunedLockout(mount);
  return {
    user_lockout_counter_reset_duration: tuned.counterResetSeconds,
    user_lockout_disable: tuned.isDisabled,
    user_lockout_duration: tuned.durationSeconds,
    user_lockout_threshold: tuned.threshold,
  };
}
