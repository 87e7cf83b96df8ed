import { coreOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, Endpoint, RouteTable } from '../endpoint/engine.ts';
import type { FieldType } from '../endpoint/fields.ts';
import type { Mount } from '../records/mount.ts';
import type { Facts } from '../wire/flavor.ts';
import { struct, writeGoJson } from '../wire/go-json-write.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';
import { unsupportedSysRoutes } from './unsupported-routes.ts';

const fields = { generic_mount_paths: 'bool', context: 'string' } as const;

const routes = endpoints({
  'GET /sys/internal/specs/openapi': { fields, unauthenticated: true, run: document },
  'POST /sys/internal/specs/openapi': { fields, unauthenticated: true, run: document },
});

/** The OpenAPI document of the mounts that the caller may reach. Its descriptions are shorter than a server's. */
export const openapiRoutes: RouteTable = routes;

function document(call: Call<{ readonly generic_mount_paths?: boolean }>) {
  const core = coreOf(call);
  const { facts } = core;
  const { token, clientToken } = call.request;
  if (clientToken !== '' && token === undefined) throw errorResponse('permission denied', 403);
  const paths: Record<string, JsonObject> = {};
  for (const mount of token ? core.mounts.all() : []) {
    const engine = core.servingEngineOf(mount);
    if (token === undefined || engine === undefined || !core.acl(token).reachesBelow(mount.path)) continue;
    for (const [route, usual] of Object.entries(engine.routes)) {
      const endpoint = usual.instead?.[facts.flavor] ?? usual;
      const isServed = unsupportedSysRoutes()[route] !== endpoint;
      if (isServed && endpoint.only?.includes(facts.flavor) !== false)
        addOperation(paths, route, endpoint, mount, {
          facts,
          generic: call.input.generic_mount_paths === true,
        });
    }
  }
  const text = writeGoJson(openapiDocument(facts, paths, {}));
  const body = Buffer.from(text);
  return { raw: { contentType: 'application/json', body, ...(body.length > 2048 && { chunked: true }) } };
}

/** The document around paths and schemas. */
export function openapiDocument(facts: Facts, paths: JsonObject, schemas: JsonObject): JsonObject {
  return struct({
    openapi: '3.0.2',
    info: struct({
      title: `${facts.openbao ? 'OpenBao' : 'HashiCorp Vault'} API`,
      description: `HTTP API that gives you full access to ${facts.product}. All API routes are prefixed with \`/v1/\`.`,
      version: facts.version,
      license: struct({ name: 'Mozilla Public License 2.0', url: 'https://www.mozilla.org/en-US/MPL/2.0' }),
    }),
    paths,
    components: struct({ schemas }),
  });
}

const verbs: Readonly<Record<string, string>> = {
  GET: 'get',
  LIST: 'get',
  POST: 'post',
  PUT: 'post',
  PATCH: 'patch',
  DELETE: 'delete',
};

function addOperation(
  paths: Record<string, JsonObject>,
  route: string,
  endpoint: Endpoint,
  mount: Mount,
  { facts, generic }: { readonly facts: Facts; readonly generic: boolean },
): void {
  const [method = '', template = ''] = route.split(' ');
  const verb = verbs[method];
  if (verb === undefined) return;
  const path = mountedPath(template, mount, generic);
  const names = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name as string);
  const known = paths[path] ?? {
    ...(names.length > 0 && { parameters: names.map(name => pathParameter(name)) }),
    ...(endpoint.sudo && { 'x-vault-sudo': true }),
    ...(endpoint.unauthenticated && { 'x-vault-unauthenticated': true }),
  };
  // A path that can be read and listed is described as a read.
  if (method === 'LIST' && known[verb] !== undefined) return;
  const words = path.split('/').filter(word => word !== '' && !word.startsWith('{'));
  const writes = verb === 'post' || verb === 'patch';
  const operation = struct({
    operationId: [mount.type, method.toLowerCase(), ...words].join('-'),
    tags: [mount.type === 'system' ? 'system' : mount.class === 'auth' ? 'auth' : 'secrets'],
    parameters: method === 'LIST' ? [listParameter('list', 'Must be set to `true`', ['true'])] : undefined,
    requestBody: writes && Object.keys(endpoint.fields).length > 0 ? bodyOf(endpoint, facts) : undefined,
    responses: { 200: struct({ description: 'OK' }) },
  });
  paths[path] = { ...known, [verb]: operation };
}

/** The route on this mount: `/secret/data/{path}`. */
function mountedPath(template: string, mount: Mount, generic: boolean): string {
  const segments = template.split('/').slice(mount.class === 'auth' ? 3 : 2);
  const below = segments.join('/').replace(/\{\+/g, '{');
  const name = mount.path.replace(/^auth\//, '').slice(0, -1);
  const own = /^(sys|identity|cubbyhole|auth\/token)\/$/.test(mount.path);
  const shown = generic && !own ? `{${name.replace(/\W/g, '_')}_mount_path}` : name;
  return `/${mount.class === 'auth' ? 'auth/' : ''}${shown}${below === '' ? '' : `/${below}`}`;
}

/** A query parameter. With `values`, it is required. */
export function listParameter(name: string, description: string, values?: readonly string[]): JsonObject {
  return struct({
    name,
    description,
    in: 'query',
    schema: struct({ type: 'string', enum: values }),
    required: values && true,
  });
}

export function pathParameter(name: string, description?: string): JsonObject {
  return struct({ name, description, in: 'path', schema: struct({ type: 'string' }), required: true });
}

function bodyOf({ fields: known }: Endpoint, facts: Facts): JsonObject {
  const properties = Object.fromEntries(
    Object.entries(known).map(([name, type]) => [name, schemaOf(type, facts)]),
  );
  const schema = struct({ type: 'object', properties });
  return struct({ required: true, content: { 'application/json': struct({ schema }) } });
}

/** The schema of a field, with its description. */
export function schemaOf(type: FieldType, facts: Facts, description?: string): JsonObject {
  const as = (name: string, format?: string): JsonObject => struct({ type: name, description, format });
  const list = (of: string): JsonObject =>
    struct({ type: 'array', description, items: struct({ type: of }) });
  switch (type) {
    case 'int':
      return as('integer');
    case 'int64':
      return as('integer', 'int64');
    case 'duration':
    case 'signed-duration':
      return facts.openbao ? as('integer', 'seconds') : as('string', 'duration');
    case 'float':
      return as('number', 'float');
    case 'bool':
      return as('boolean');
    case 'strings':
    case 'comma-strings':
      return list('string');
    case 'comma-ints':
      return list('integer');
    case 'slice':
      return list('object');
    case 'map':
      return as('object', 'map');
    case 'kv-pairs':
      return as('object', 'kvpairs');
    case 'time':
      return as('string', 'date-time');
    default:
      return as('string');
  }
}
