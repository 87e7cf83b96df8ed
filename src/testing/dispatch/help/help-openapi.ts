import { listParameter, openapiDocument, pathParameter, schemaOf } from '../../sys/openapi.ts';
import type { Facts } from '../../wire/flavor.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';
import { fieldText, synopsis } from './help-text.ts';
import type { HelpPath, HelpTopic } from './help-types.ts';

/** The `openapi` member of a response to `?help=1`. Its paths do not include the mount. */
export function helpOpenapi(known: readonly HelpPath[], { facts, engine }: HelpTopic): JsonObject {
  const paths: Record<string, JsonObject> = {};
  const schemas: Record<string, JsonObject> = {};
  const tagless = engine.type === 'system' || engine.type === 'cubbyhole';
  const tags = tagless ? undefined : [engine.class === 'auth' ? 'auth' : 'secrets'];
  for (const path of known) {
    const shown = path.segments.map(segment => segment.replace('{+', '{')).join('/');
    const name =
      path.operations.size === 0 ? path.pattern : shown + (listsOnly(path) && !facts.openbao ? '/' : '');
    paths[`/${name}`] = itemOf(path, { facts, tags, schemas });
  }
  return openapiDocument(facts, paths, schemas);
}

interface Within {
  readonly facts: Facts;
  readonly tags: readonly string[] | undefined;
  /** Filled with the bodies of the operations. */
  readonly schemas: Record<string, JsonObject>;
}

function itemOf(path: HelpPath, within: Within): JsonObject {
  const { operations, segments } = path;
  if (operations.size === 0) return struct({});
  const endpoints = [...operations.values()];
  const names = segments.flatMap(segment => /^\{\+?(\w+)\}$/.exec(segment)?.[1] ?? []);
  const parameters = names.map(name => pathParameter(name, fieldText(name, path)));
  return struct({
    description: synopsis(path),
    parameters: parameters.length > 0 ? parameters : undefined,
    'x-vault-sudo': endpoints.some(({ sudo }) => sudo) || undefined,
    'x-vault-unauthenticated': endpoints.some(each => each.unauthenticated) || undefined,
    'x-vault-createSupported': endpoints.some(({ exists }) => exists !== undefined) || undefined,
    get: operations.has('GET') || operations.has('LIST') ? readOf(path, within) : undefined,
    post: writeOf('POST', path, within),
    patch: writeOf('PATCH', path, within),
    delete: operations.has('DELETE')
      ? operationOf('delete', path, within, { 204: struct({ description: 'empty body' }) })
      : undefined,
  });
}

function readOf(path: HelpPath, within: Within): JsonObject {
  const { operations } = path;
  if (!listsOnly(path)) {
    const flags = [
      ...(operations.has('LIST') ? ['list'] : []),
      ...(operations.has('SCAN') && within.facts.openbao ? ['scan'] : []),
    ];
    const parameters = flags.map(name => listParameter(name, 'Asks for the names below it.'));
    return operationOf('read', path, within, ok, parameters.length > 0 ? { parameters } : {});
  }
  const parameters = [listParameter('list', 'Must be set to `true`', ['true'])];
  if (within.facts.openbao) return operationOf('list', path, within, ok, { parameters });
  const name = 'StandardListResponse';
  const keys = struct({ type: 'array', items: struct({ type: 'string' }) });
  within.schemas[name] = struct({ type: 'object', properties: { keys } });
  const responses = { 200: struct({ description: 'OK', content: contentOf(name) }) };
  return operationOf('list', path, within, responses, { parameters });
}

function writeOf(method: 'POST' | 'PATCH', path: HelpPath, within: Within): JsonObject | undefined {
  if (!path.operations.has(method)) return undefined;
  const verb = method === 'POST' ? 'write' : 'patch';
  const names = bodyNames(path);
  if (names.length === 0) return operationOf(verb, path, within, ok);
  const schema = `${idOf(verb, path).replace(/(?:^|[-_])(\w)/g, (_all, first: string) => first.toUpperCase())}Request`;
  const properties = names.map(name => [
    name,
    schemaOf(path.fields[name] ?? 'string', within.facts, fieldText(name, path)),
  ]);
  within.schemas[schema] = struct({ type: 'object', properties: Object.fromEntries(properties) });
  return operationOf(verb, path, within, ok, {
    requestBody: struct({ required: true, content: contentOf(schema) }),
  });
}

/** The body lists all fields of the path, whatever the operation uses. */
function bodyNames({ fields, segments }: HelpPath): string[] {
  return Object.keys(fields).filter(
    name => !segments.includes(`{${name}}`) && !segments.includes(`{+${name}}`),
  );
}

const ok: JsonObject = { 200: struct({ description: 'OK' }) };

function operationOf(
  verb: string,
  path: HelpPath,
  { tags }: Within,
  responses: JsonObject,
  more: {
    readonly parameters?: JsonObject[];
    readonly requestBody?: JsonObject;
  } = {},
): JsonObject {
  const { parameters, requestBody } = more;
  return struct({ operationId: idOf(verb, path), tags, parameters, requestBody, responses });
}

function idOf(verb: string, { segments }: HelpPath): string {
  return [verb, ...segments.map(segment => segment.replace(/[{+}]/g, ''))].join('-');
}

function contentOf(schema: string): JsonObject {
  return { 'application/json': struct({ schema: struct({ $ref: `#/components/schemas/${schema}` }) }) };
}

function listsOnly({ operations }: HelpPath): boolean {
  return (
    operations.size > 0 && [...operations.keys()].every(method => method === 'LIST' || method === 'SCAN')
  );
}
