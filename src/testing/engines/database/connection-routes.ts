import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Place, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { frameWarnings } from '../../endpoint/parameter-warnings.ts';
import { canonicalVersion, missingVersion } from '../../server/plugin-versions.ts';
import { shipsWith } from '../../server/shipped-plugins.ts';
import { type Facts, vaultFlavors } from '../../wire/flavor.ts';
import { type ErrorResponse, errorResponse, multiError } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { changeUser } from './change-user.ts';
import { detailsProblem, unparsablePassword } from './check-details.ts';
import { newPassword } from './new-password.ts';
import { type Connection, connectionOf, Failure } from './records.ts';

const fields = {
  plugin_name: 'string',
  plugin_version: 'string',
  verify_connection: 'bool',
  allowed_roles: 'comma-strings',
  root_rotation_statements: 'strings',
  password_policy: 'string',
} as const;

/** Vault shows these, and only Vault Enterprise lets them be set. */
const enterpriseFields = {
  disable_automated_rotation: false,
  rotation_period: 0,
  rotation_schedule: '',
  rotation_window: 0,
  skip_static_role_import_rotation: false,
};

const passwordInUrl = /^(\w+:\/\/[^:/@{]*:)[^/@{]*@/;

export const connectionRoutes: RouteTable = endpoints({
  'LIST /{database}/config': {
    fields: {},
    run: ({ storage }) => ({ data: { keys: storage.list('config/') } }),
  },
  'GET /{database}/config/{name}': { fields: {}, run: call => read(call, call.params.name) },
  'POST /{database}/config/{name}': {
    fields,
    freeForm: true,
    exists: ({ storage, params }) => storage.get(`config/${params.name}`) !== undefined,
    run: call => write(call, call.params.name),
  },
  'DELETE /{database}/config/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`config/${params.name}`),
  },
  'POST /{database}/reset/{name}': { fields: {}, run: call => void connectionOf(call, call.params.name) },
  'POST /{database}/rotate-root/{name}': { fields: {}, run: call => rotateRoot(call, call.params.name) },
  'POST /{database}/reload/{plugin_name}': {
    fields: {},
    only: vaultFlavors,
    run(call) {
      const { plugin_name } = call.params;
      const connections = call.storage
        .list('config/')
        .filter(name => connectionOf(call, name).plugin_name === plugin_name);
      return { data: { connections, count: connections.length } };
    },
  },
});

function read({ core, storage }: Place, name: string): LogicalResponse | undefined {
  const connection = storage.get<Connection>(`config/${name}`);
  if (connection === undefined) return undefined;
  const { verify_connection, ...shown } = connection;
  const {
    password: _password,
    private_key: _key,
    connection_url: url,
    ...details
  } = shown.connection_details;
  const connection_url = typeof url === 'string' ? shownUrl(url) : url;
  return {
    data: {
      ...shown,
      connection_details: { ...details, connection_url },
      ...(!core.facts.openbao && { ...enterpriseFields, verify_connection }),
      ...(core.facts.vault2 && { rotation_policy: '' }),
    },
  };
}

/** Servers parse a string of keywords as the path of a URL, so they return it percent-encoded. */
function shownUrl(url: string): string {
  if (!/^\w+=[^:?#%]*$/.test(url)) return url.replace(passwordInUrl, '$1xxxxx@');
  return url.replaceAll(/[ "<>\\^`{|}]/g, encodeURIComponent);
}

function write(
  { core: { facts }, storage, input, request }: Call<InputOf<typeof fields>>,
  name: string,
): LogicalResponse | undefined {
  const old = storage.get<Connection>(`config/${name}`);
  const plugin_name = input.plugin_name ?? old?.plugin_name ?? '';
  if (plugin_name === '') throw errorResponse('empty plugin name');
  checkPlugin(facts, plugin_name, input.plugin_version);
  const enterprise = Object.keys(enterpriseFields).find(key => request.data[key]);
  if (enterprise && !facts.openbao) throw new UnsupportedByFake(`${enterprise} of a database connection`);
  const ownFields = { ...fields, ...(!facts.openbao && enterpriseFields) };
  const given = Object.fromEntries(
    Object.entries(request.data).filter(([key]) => !Object.hasOwn(ownFields, key)),
  );
  const connection_details = { ...old?.connection_details, ...given };
  const url = String(connection_details['connection_url'] ?? '');
  const verifies = input.verify_connection ?? true;
  const problem =
    detailsProblem(plugin_name, connection_details, facts) ??
    (verifies ? unparsablePassword(plugin_name, connection_details, facts) : undefined);
  if (problem !== undefined) throw errorResponse(`error creating database object: ${problem}`);
  storage.put(`config/${name}`, {
    plugin_name,
    plugin_version: input.plugin_version ?? old?.plugin_version ?? '',
    connection_details,
    allowed_roles: input.allowed_roles ?? old?.allowed_roles ?? [],
    root_credentials_rotate_statements:
      input.root_rotation_statements ?? old?.root_credentials_rotate_statements ?? [],
    password_policy: input.password_policy ?? old?.password_policy ?? '',
    verify_connection: input.verify_connection ?? old?.verify_connection ?? true,
  } satisfies Connection);
  if (!passwordInUrl.test(url)) return undefined;
  const warnings = [
    'Password found in connection_url, use a templated url to enable root rotation and prevent read access to password information.',
    // OpenBao warns that the plugin's fields are ignored, although it stores them.
    ...(facts.openbao ? frameWarnings(Object.keys(given).sort(), []) : []),
  ];
  return { data: null, warnings };
}

function checkPlugin(facts: Facts, name: string, requested = ''): void {
  const fail = (missing: string): ErrorResponse =>
    errorResponse(
      `error creating database object: invalid database version: ${multiError(missing, missing)}`,
    );
  if (!shipsWith(facts, 'database', name)) throw fail(`plugin not found in the catalog: ${name}`);
  if (requested === '') return;
  const version = canonicalVersion(requested, facts);
  const missing = missingVersion(facts, 'database', name, version);
  // Unlike a mount, a connection may name any version that is marked as built in.
  if (missing !== undefined && !/\+(.*\.)?builtin(\.|$)/.test(version)) throw fail(missing);
}

function rotateRoot(place: Place, name: string): undefined {
  const connection = connectionOf(place, name);
  const { connection_details: details, root_credentials_rotate_statements: statements } = connection;
  const username = String(details['username'] ?? '');
  if (username === '') throw new Failure('unable to rotate root credentials: no username in configuration');
  const password = newPassword(place.core, connection);
  changeUser(
    place,
    { connection: name, role: undefined, username, statements },
    { type: 'rotate', password },
  );
  place.storage.put(`config/${name}`, { ...connection, connection_details: { ...details, password } });
}
