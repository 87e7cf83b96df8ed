import { nameOf, type Operation, type Operations, type Verb } from './operation.ts';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema?: Schema;
}

type Content = Readonly<Record<string, { readonly schema?: Schema }>>;

interface Described {
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content?: Content };
  readonly responses?: Readonly<Record<string, { readonly content?: Content }>>;
}

/** The parts of a server's OpenAPI document that the generator reads. */
export interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const verbs = { post: 'write', patch: 'patch', delete: 'delete' } as const;

/**
 * The operations of an OpenAPI document that was requested with `generic_mount_paths`.
 *
 * @param patternOf - What a parameter of a path may be. The document does not say whether it takes slashes, or may be
 * left out.
 */
export function readDocument(
  { paths, components }: ApiDocument,
  patternOf: (path: string, parameter: string) => RegExp | undefined,
): Operations {
  const found: Record<string, Operation> = {};
  const resolve = (schema: Schema | undefined): Schema | undefined =>
    schema?.$ref === undefined ? schema : components.schemas[schema.$ref.split('/').at(-1) ?? ''];

  for (const [given, item] of Object.entries(paths)) {
    if (given.includes('^')) continue; // a Go pattern that the server could not write as a path
    const { engine, path } = placeOf(given);
    const marked = path.replace(/\{(\w+)\}/g, (match, name) =>
      patternOf(given, name)?.test('a/b') ? `{+${name}}` : match,
    );
    const shared = (item['parameters'] as readonly Parameter[] | undefined) ?? [];
    const add = (verb: Verb, described: Described, at = marked): void => {
      const takes: Record<string, string> = {};
      for (const { name, in: where, schema = {} } of [...shared, ...(described.parameters ?? [])])
        if (where === 'query' && name !== 'list' && name !== 'scan') takes[`${name}?`] = inputType(schema);
      const body = resolve(described.requestBody?.content?.['application/json']?.schema);
      for (const [name, schema] of Object.entries(body?.properties ?? {}))
        takes[body?.required?.includes(name) ? name : `${name}?`] = inputType(schema);
      const gives: Record<string, string> = {};
      for (const [status, { content }] of Object.entries(described.responses ?? {})) {
        const reply = status.startsWith('2') ? resolve(content?.['application/json']?.schema) : undefined;
        for (const [name, schema] of Object.entries(reply?.properties ?? {}))
          gives[name] = outputType(schema);
      }
      found[nameOf(engine, verb, at)] = {
        ...(Object.keys(takes).length > 0 && { takes }),
        ...(Object.keys(gives).length > 0 && verb !== 'list' && verb !== 'scan' && { gives }),
      };
    };
    for (const [method, verb] of Object.entries(verbs))
      if (item[method] !== undefined) add(verb, item[method] as Described);
    const get = item['get'] as Described | undefined;
    if (get === undefined) continue;
    const flags = [...shared, ...(get.parameters ?? [])].filter(
      ({ name }) => name === 'list' || name === 'scan',
    );
    if (!flags.some(({ required }) => required)) add('read', get);
    for (const { name } of flags) add(name as Verb, get);
    // Adds the top-level list, such as `metadata` beside `metadata/{+path}`.
    const [, folder = '', last = ''] = /^(.*?)\/?\{(\w+)\}$/.exec(path) ?? [];
    if (patternOf(given, last)?.test('')) for (const { name } of flags) add(name as Verb, get, folder);
  }
  return Object.fromEntries(Object.entries(found).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** `/auth/{approle_mount_path}/role/{name}` is `role/{name}` of `auth/approle`. */
function placeOf(given: string): { readonly engine: string; readonly path: string } {
  const parts = given.replace(/^\/|\/$/g, '').split('/');
  const depth = parts[0] === 'auth' ? 2 : 1;
  const mount = parts
    .slice(0, depth)
    .join('/')
    .replace(/\{(\w+)_mount_path\}/, '$1');
  return { engine: mount === 'secret' ? 'kv2' : mount, path: parts.slice(depth).join('/') };
}

function inputType(schema: Schema): string {
  return schema.format === 'seconds' || schema.format === 'duration' ? 'Duration' : typeOf(schema);
}

function outputType(schema: Schema): string {
  return typeOf(schema);
}

function typeOf({ type, format, enum: values, items }: Schema): string {
  if (type === 'string' && values !== undefined && values.length > 0)
    return [...new Set(values)]
      .map(value => JSON.stringify(value))
      .sort()
      .join(' | ');
  if (type === 'integer' || type === 'number') return 'number';
  if (type === 'array') return `readonly ${items === undefined ? 'unknown' : typeOf(items)}[]`;
  if (type === 'object') return format === 'kvpairs' ? 'Texts' : 'Values';
  return type === 'boolean' ? 'boolean' : 'string';
}
