import { type PluginType, pluginNames } from '../../server/shipped-plugins.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';

export const pluginTypes: readonly PluginType[] = ['auth', 'database', 'secret'];

export function pluginVersion(facts: Facts, type: PluginType, name: string): string {
  if (type === 'secret' && name === 'kv') return facts.kvPluginVersion;
  // the code of KV and JWT is in repositories of their own
  if (!facts.openbao && type === 'auth' && name === 'jwt') return facts.kvPluginVersion;
  return facts.builtinPluginVersion;
}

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
    deprecation_status: 'supported',
    name,
    sha256: '',
    version: known,
    ...(facts.openbao && { declarative: false, oci: false }),
  };
}
