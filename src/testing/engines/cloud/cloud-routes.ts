import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { verifyJwt } from '../../engine-parts/verify-jwt.ts';
import type { Storage } from '../../storage/storage.ts';
import { goQuoteList } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage } from '../list-page.ts';
import {
  fieldsOf,
  type LoginSettings,
  mergeSettings,
  ownView,
  type SettingsTable,
  settingsView,
} from '../login-settings.ts';
import { type LimitMessages, limitProblems, type Problem, rejectFirst } from '../setting-rules.ts';

/** The fields after a write, those that it sent, and those that were stored before it. */
export interface SettingsWrite {
  readonly own: JsonObject;
  readonly sent: JsonObject;
  readonly before: JsonObject | undefined;
}

/** A configuration or a role. */
interface SettingsSpec {
  readonly table: SettingsTable;
  problems(write: SettingsWrite): readonly Problem[];
  /** Rejects names that are not fields. Other endpoints ignore them. */
  readonly isStrict?: boolean;
  /** What is read back besides the fields that have a default. */
  view?(own: JsonObject): JsonObject;
}

interface ConfigSpec extends SettingsSpec {
  /** If set, the first write needs the `create` capability. Otherwise every write is an `update`. */
  readonly checksExistence?: boolean;
}

interface RoleSpec extends SettingsSpec {
  readonly limits: LimitMessages;
  /** The fields that deprecated ones set. */
  renamed?(sent: JsonObject): JsonObject;
}

const ofEnterprise: SettingsTable = {
  disable_automated_rotation: ['bool', false],
  identity_token_audience: ['string', ''],
  identity_token_ttl: ['duration', 0],
  rotation_period: ['duration', 0],
  rotation_policy: ['string', '', 'vault-2'],
  rotation_schedule: ['string', ''],
  rotation_window: ['duration', 0],
};

/** @param unset - What is read before the first write. Default: 404. */
export function cloudConfigRoutes(path: string, spec: ConfigSpec, unset?: JsonObject): RouteTable {
  const table = { ...spec.table, ...ofEnterprise };
  const { read, write } = endpoints({
    read: {
      fields: {},
      run({ storage, core }) {
        const own = storage.get<JsonObject>('config') ?? unset;
        return own && { data: { ...ownView(table, own, core.facts), ...spec.view?.(own) } };
      },
    },
    write: {
      ...fieldsOf(table),
      ...(spec.checksExistence && { exists: ({ storage }: Call) => storage.get('config') !== undefined }),
      run(call: Call) {
        const { storage, input } = call;
        const before = storage.get<JsonObject>('config');
        const own = { ...before, ...input };
        rejectFirst([
          spec.isStrict && unknownFields(call, table),
          ...spec.problems({ own, sent: input, before }),
        ]);
        return void storage.put('config', own);
      },
    },
  });
  return { [`GET ${path}`]: read, [`POST ${path}`]: write };
}

/** @param written - The response to a write. Default: 204. */
export function cloudRoleRoutes(type: string, spec: RoleSpec, written?: LogicalResponse): RouteTable {
  const keyOf = ({ params }: Call): string => `role/${params['name']?.toLowerCase()}`;
  const stored = (call: Call) => call.storage.get<LoginSettings>(keyOf(call));
  const { fields } = fieldsOf(spec.table);
  const { list, read, write, remove } = endpoints({
    list: { fields: {}, run: call => listPage(call, call.storage.list('role/')) },
    read: {
      fields: {},
      run(call) {
        const role = stored(call);
        return (
          role && { data: { ...settingsView(spec.table, role, call.core.facts), ...spec.view?.(role.own) } }
        );
      },
    },
    write: {
      fields,
      exists: (call: Call) => stored(call) !== undefined,
      run(call: Call) {
        const role = mergeSettings(call, keyOf(call));
        const own = { ...role.own, ...spec.renamed?.(call.input) };
        rejectFirst([
          spec.isStrict && unknownFields(call, fields),
          ...spec.problems({ own, sent: call.request.data, before: stored(call)?.own }),
          ...limitProblems(call, role, spec.limits),
        ]);
        call.storage.put(keyOf(call), { ...role, own: { role_id: call.core.random.uuid(), ...own } });
        return written;
      },
    },
    remove: { fields: {}, run: call => void call.storage.delete(keyOf(call)) },
  });
  const path = `/auth/{+${type}}/role`;
  return {
    [`LIST ${path}`]: list,
    ...(type !== 'azure' && { [`LIST ${path}s`]: list }),
    [`GET ${path}/{name}`]: read,
    [`POST ${path}/{name}`]: write,
    [`DELETE ${path}/{name}`]: remove,
  };
}

function unknownFields({ request, params }: Call, known: object): Problem {
  // The `token_strictly_bind_ip` of OpenBao is among the shared fields, and only Vault has these auth methods.
  const names = Object.keys(request.data).filter(
    name => name === 'token_strictly_bind_ip' || !(Object.hasOwn(known, name) || Object.hasOwn(params, name)),
  );
  return names.length > 0 && multiErrorResponse(`unknown fields: ${goQuoteList(names.sort())}`, 422);
}

export function configOf(storage: Storage): JsonObject {
  return storage.get<JsonObject>('config') ?? {};
}

export function roleOf(storage: Storage, name: string): LoginSettings | undefined {
  return storage.get<LoginSettings>(`role/${name.toLowerCase()}`);
}

export function listOf(own: JsonObject, name: string): readonly string[] {
  return [own[name] ?? []].flat().map(String);
}

export function hasBounds(own: JsonObject): boolean {
  return Object.keys(own).some(name => /^bound_(?!cidrs)/.test(name) && listOf(own, name).length > 0);
}

/** Fails a login that depends on what only the cloud knows, so that a bound is never ignored. */
export function requireUnset(own: JsonObject, names: readonly string[]): void {
  const set = names.find(name => own[name] && listOf(own, name).length > 0);
  if (set !== undefined) throw new UnsupportedByFake(`a login with ${set}`);
}

/** The claims of a token. The fake has no key of any cloud, so it trusts the signature. */
export function claimsOf(jwt: string, problem: string, status?: number): JsonObject {
  if (jwt.split('.').length === 3) return verifyJwt(jwt, 'any').claims;
  throw errorResponse(`${problem}: go-jose/go-jose: compact JWS format must have three parts`, status);
}
