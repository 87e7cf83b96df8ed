import {
  deprecationStatus,
  type PluginType,
  pluginNames,
  pluginVersion,
} from '../../server/shipped-plugins.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';

export const pluginTypes: readonly PluginType[] = ['auth', 'database', 'secret'];

/** A plugin as the catalog describes it. `undefined` if name and version do not exist. */
export function pluginInfo(
  facts: Facts,
  type: PluginType,
  name: string,
  version: string | undefined,
): JsonObject | undefined {
  const known = pluginVersion(facts, type, name);
  if (!pluginNames(facts, type).includes(name) || (version !== undefined && version !== known))
    return undefined;
  return {
    args: null,
    builtin: true,
    command: '',
    deprecation_status: deprecationStatus(name),
    name,
    sha256: '',
    version: known,
    ...(facts.openbao && { declarative: false, oci: false }),
  };
}
