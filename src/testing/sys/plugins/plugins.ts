import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { noList } from '../../endpoint/no-list.ts';
import {
  deprecationStatus,
  type PluginType,
  pluginNames,
  pluginVersion,
} from '../../server/shipped-plugins.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { pluginInfo, pluginTypes } from './plugin-catalog.ts';
import { reloadMounts, reloadPlugin } from './plugin-reload.ts';

const registerFields = {
  sha256: 'string',
  sha_256: 'string',
  command: 'string',
  args: 'strings',
  env: 'strings',
  version: 'string',
  oci_image: 'string',
  runtime: 'string',
} as const;

const routes = endpoints({
  'GET /sys/plugins/catalog': {
    fields: {},
    run({ core: { facts } }) {
      const data: Record<string, Json> = {};
      const detailed: JsonObject[] = [];
      for (const type of pluginTypes) {
        const names = pluginNames(facts, type);
        if (names.length > 0) data[type] = names;
        for (const name of names) {
          const version = pluginVersion(facts, type, name);
          detailed.push({ builtin: true, deprecation_status: deprecationStatus(name), name, type, version });
        }
      }
      return { data: { ...data, detailed } };
    },
  },
  'LIST /sys/plugins/catalog': noList,
  'LIST /sys/plugins/catalog/auth': {
    fields: {},
    sudo: true,
    run: ({ core }) => ({ data: { keys: pluginNames(core.facts, 'auth') } }),
  },
  'LIST /sys/plugins/catalog/database': {
    fields: {},
    sudo: true,
    run: ({ core }) => ({ data: { keys: pluginNames(core.facts, 'database') } }),
  },
  'LIST /sys/plugins/catalog/secret': {
    fields: {},
    sudo: true,
    run: ({ core }) => ({ data: { keys: pluginNames(core.facts, 'secret') } }),
  },
  'GET /sys/plugins/catalog/{+name}': {
    fields: { version: 'string' },
    sudo: true,
    run({ core, input, params }) {
      const plugin = typed(params.name);
      if (plugin === undefined) return deprecated('read plugin information from', params.name);
      const data = pluginInfo(core.facts, plugin.type, plugin.name, input.version);
      return data && { data };
    },
  },
  'POST /sys/plugins/catalog/{+name}': {
    fields: registerFields,
    sudo: true,
    run({ core, input }) {
      checkRegistration(input, core.facts.openbao);
      throw multiErrorResponse('could not set plugin, plugin directory is not configured');
    },
  },
  'DELETE /sys/plugins/catalog/{+name}': {
    fields: { version: 'string' },
    sudo: true,
    // Built-in plugins cannot be removed.
    run: ({ params }) =>
      typed(params.name) === undefined ? deprecated('deregister plugin from', params.name) : undefined,
  },
  'POST /sys/plugins/reload/backend': {
    fields: { plugin: 'string', mounts: 'comma-strings', scope: 'string' },
    run(call) {
      const { plugin = '', mounts = [], scope = '' } = call.input;
      const { facts } = call.core;
      if (plugin === '' && mounts.length === 0) throw errorResponse('plugin or mounts must be provided');
      if (plugin !== '' && mounts.length > 0)
        throw errorResponse('plugin and mounts cannot be set at the same time');
      if (scope !== '' && scope !== 'global' && facts.flavor !== 'openbao-2.6') {
        throw errorResponse(
          facts.openbao ? 'scope must be unset or "global"' : "reload scope must be omitted or 'global'",
        );
      }
      const response = plugin === '' ? reloadMounts(call, mounts) : reloadPlugin(call, plugin);
      return !facts.openbao && scope === 'global' ? { ...response, status: 202 } : response;
    },
  },
  'POST /sys/plugins/reload/{type}/{name}': {
    fields: { scope: 'string' },
    only: vaultFlavors,
    run: call => reloadPlugin(call, call.params.name),
  },
  'GET /sys/plugins/pins': { fields: {}, only: vaultFlavors, run: () => ({ data: { pinned_versions: [] } }) },
  'GET /sys/plugins/pins/{type}/{name}': {
    fields: {},
    only: vaultFlavors,
    run() {
      throw multiErrorResponse('no pinned version for this plugin', 404);
    },
  },
  'POST /sys/plugins/pins/{type}/{name}': {
    fields: { version: 'string' },
    only: vaultFlavors,
    run({ core, input, params }) {
      const { version = '' } = input;
      const { type, name } = params;
      if (version === '') throw errorResponse('missing plugin version');
      const plugin = typed(`${type}/${name}`);
      if (plugin && pluginInfo(core.facts, plugin.type, plugin.name, version))
        throw new UnsupportedByFake('a pinned version of a built-in plugin');
      throw errorResponse(
        `plugin not found in the catalog; ${type} plugin ${JSON.stringify(name)} version ${version} does not exist`,
      );
    },
  },
  'DELETE /sys/plugins/pins/{type}/{name}': { fields: {}, only: vaultFlavors, run: () => ({ data: null }) },
  'GET /sys/plugins/runtimes/catalog': {
    fields: {},
    only: vaultFlavors,
    run: () => ({ data: { runtimes: [] } }),
  },
  'LIST /sys/plugins/runtimes/catalog': {
    fields: {},
    only: vaultFlavors,
    sudo: true,
    run: () => ({ data: { runtimes: [] }, listsOther: true }),
  },
  'GET /sys/plugins/runtimes/catalog/container/{name}': {
    fields: {},
    only: vaultFlavors,
    sudo: true,
    run: () => undefined,
  },
  'POST /sys/plugins/runtimes/catalog/container/{name}': {
    fields: {},
    only: vaultFlavors,
    sudo: true,
    run() {
      throw new UnsupportedByFake('a runtime for plugins');
    },
  },
  'DELETE /sys/plugins/runtimes/catalog/container/{name}': {
    fields: {},
    only: vaultFlavors,
    sudo: true,
    run() {
      throw multiErrorResponse('plugin runtime not found');
    },
  },
});

/**
 * The plugin catalog. The fake has the built-in plugins; like a server without a plugin folder, it accepts no others.
 */
export const pluginRoutes: RouteTable = routes;

/** `secret/kv`. Older requests have no type. */
function typed(path: string): { readonly type: PluginType; readonly name: string } | undefined {
  const type = pluginTypes.find(each => path.startsWith(`${each}/`));
  return type && { type, name: path.slice(type.length + 1) };
}

function deprecated(what: string, name: string): LogicalResponse {
  return {
    data: null,
    warnings: [`Deprecated API endpoint, cannot ${what} catalog for ${JSON.stringify(name)}`],
  };
}

interface Registration {
  readonly sha256?: string;
  readonly sha_256?: string;
  readonly command?: string;
  readonly version?: string;
  readonly oci_image?: string;
}

function checkRegistration(input: Registration, openbao: boolean): void {
  const sha = input.sha256 ?? input.sha_256 ?? '';
  const { command = '', version = '', oci_image = '' } = input;
  if (openbao) {
    if (sha === '') throw errorResponse('missing SHA-256 value');
    if (command === '') throw errorResponse('missing command value');
    if (!/^([0-9a-f]{2})+$/i.test(sha)) throw errorResponse('Could not decode SHA-256 value from Hex');
    return;
  }
  if (sha === '' && version === '') {
    throw errorResponse(
      'must provide at least one of sha256 or version: use sha256 for binary registration (version optional) or version only for artifact registration',
    );
  }
  if (sha === '') return;
  if (command === '' && oci_image === '')
    throw errorResponse('must provide at least one of command or oci_image');
  const bad = [...sha].find(char => !/[0-9a-f]/i.test(char));
  const start = `Could not decode SHA256 value from Hex ${sha}: encoding/hex: `;
  if (bad !== undefined) {
    const code = bad.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    throw errorResponse(`${start}invalid byte: U+${code} '${bad}'`);
  }
  if (sha.length % 2 === 1) throw errorResponse(`${start}odd length hex string`);
}
