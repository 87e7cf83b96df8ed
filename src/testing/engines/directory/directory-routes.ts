import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { Fields, InputOf } from '../../endpoint/fields.ts';
import type { Storage } from '../../storage/storage.ts';
import type { JsonObject } from '../../wire/json.ts';
import { listPage, pageFields } from '../list-page.ts';
import {
  fieldsOf,
  type LoginSettings,
  mergeSettings,
  type SettingsTable,
  settingsView,
} from '../login-settings.ts';
import { type Problem, rejectFirst } from '../setting-rules.ts';

interface ConfigSpec {
  /** If set, the first write needs the `create` capability. Otherwise every write is an `update`. */
  readonly checksExistence?: boolean;
  /** The fields that follow from those that were written. */
  complete?(own: JsonObject, call: Call): JsonObject;
  problems(own: JsonObject, call: Call): readonly Problem[];
  warningsOf?(own: JsonObject): readonly string[];
}

/** Reads and writes `config`. */
export function configRoutes(type: string, table: SettingsTable, spec: ConfigSpec): RouteTable {
  const { warningsOf = () => [] } = spec;
  const { read, write } = endpoints({
    read: {
      fields: {},
      run({ storage, core }) {
        const config = storage.get<LoginSettings>('config');
        return (
          config && {
            data: settingsView(table, config, core.facts),
            warnings: warningsOf(config.own),
          }
        );
      },
    },
    write: {
      ...fieldsOf(table),
      ...(spec.checksExistence && { exists: ({ storage }: Call) => storage.get('config') !== undefined }),
      run(call: Call) {
        const config = mergeSettings(call, 'config');
        const own = { ...config.own, ...spec.complete?.(config.own, call) };
        rejectFirst(spec.problems(own, call));
        call.storage.put('config', { ...config, own });
        const warnings = warningsOf(config.own);
        return warnings.length > 0 ? { data: null, warnings } : undefined;
      },
    },
  });
  return { [`GET /auth/{+${type}}/config`]: read, [`POST /auth/{+${type}}/config`]: write };
}

export interface MappingSpec<F extends Fields> {
  readonly fields: F;
  /** A legacy path map: a missing entry returns an empty response, and a read of the folder lists it. */
  readonly isPathMap?: boolean;
  readonly checksExistence?: boolean;
  /** What is stored and read back. */
  entry(input: InputOf<F>, name: string, storage: Storage): JsonObject;
  /** The name under which an entry is kept. Default: in lower case. */
  keyOf?(name: string, call: Pick<Call, 'storage' | 'core' | 'request'>): string;
}

/** Lists, reads, writes and deletes the entries that give policies to users or groups. */
export function mappingRoutes<const F extends Fields>(
  type: string,
  folder: string,
  spec: MappingSpec<F>,
): RouteTable {
  const nameOf = (call: Call): string => call.params['name'] ?? '';
  const keyOf = (call: Call): string =>
    `${folder}/${spec.keyOf?.(nameOf(call), call) ?? nameOf(call).toLowerCase()}`;
  const { list, read, write, remove } = endpoints({
    list: { fields: pageFields, run: call => listPage(call, call.storage.list(`${folder}/`)) },
    read: {
      fields: {},
      run(call) {
        const data = call.storage.get<JsonObject>(keyOf(call));
        return data || spec.isPathMap ? { data: data ?? null } : undefined;
      },
    },
    write: {
      fields: spec.fields as Fields,
      ...(spec.checksExistence && { exists: (call: Call) => call.storage.get(keyOf(call)) !== undefined }),
      run: call =>
        void call.storage.put(keyOf(call), spec.entry(call.input as InputOf<F>, nameOf(call), call.storage)),
    },
    remove: { fields: {}, run: call => void call.storage.delete(keyOf(call)) },
  });
  const path = `/auth/{+${type}}/${folder}`;
  return {
    [`LIST ${path}`]: list,
    ...(spec.isPathMap && { [`GET ${path}`]: list }),
    [`GET ${path}/{+name}`]: read,
    [`POST ${path}/{+name}`]: write,
    [`DELETE ${path}/{+name}`]: remove,
  };
}

/** A list in an entry, which may be stored as one string with commas. */
export function listIn(storage: Storage, key: string, member: string): readonly string[] {
  const value = storage.get<Readonly<Record<string, string | readonly string[]>>>(key)?.[member] ?? [];
  return typeof value === 'string' ? splitList(value) : value;
}

function splitList(text: string): readonly string[] {
  return text
    .split(',')
    .map(item => item.trim())
    .filter(Boolean);
}
