import type { Operation } from '../policy/decision.ts';
import type { FakeFlavor } from '../wire/flavor.ts';
import type { Endpoint, Engine, RouteTable } from './engine.ts';

/** Where a path below a mount leads. */
export type RouteHit =
  | {
      readonly kind: 'hit';
      readonly route: string;
      readonly endpoint: Endpoint;
      readonly params: Readonly<Record<string, string>>;
    }
  /** The path exists, but not with this operation. */
  | {
      readonly kind: 'no-operation';
      /** Another operation on the same path, which determines whether the path needs a token. */
      readonly sibling: Endpoint;
    }
  | { readonly kind: 'no-path' };

/** The endpoint that determines whether a path needs a token or `sudo`, even if the operation does not exist. */
export function endpointOf(hit: RouteHit): Endpoint | undefined {
  return hit.kind === 'hit' ? hit.endpoint : hit.kind === 'no-operation' ? hit.sibling : undefined;
}

interface RouteEntry {
  readonly route: string;
  readonly endpoint: Endpoint;
}

/** One path pattern with its operations. */
export interface RoutePattern {
  /** Below the mount: `['roles', '{role_name}']`. */
  readonly segments: readonly string[];
  /** By method. PUT counts as POST. */
  readonly methods: ReadonlyMap<string, RouteEntry>;
}

interface Pattern extends RoutePattern {
  readonly names: readonly string[];
  readonly regex: RegExp;
  readonly methods: Map<string, RouteEntry>;
}

const methodsOf: Readonly<Record<Operation, string>> = {
  create: 'POST',
  update: 'POST',
  read: 'GET',
  delete: 'DELETE',
  list: 'LIST',
  scan: 'SCAN',
  patch: 'PATCH',
  help: 'HELP',
  header: 'HEAD',
};

/** Letters, digits and `_`, with `.` and `-` in between. */
const plainName = '(\\w(?:[\\w.-]*\\w)?)';

/** Finds the endpoint of a path: first the pattern with the fewest captures, then its operation. */
export class RouteIndex {
  readonly #byFirst = new Map<string, Pattern[]>();
  readonly #mountSegments: number;
  readonly #segment: string;

  /**
   * @param mountSegments - How many segments of each route name the mount: 1 for `/{kv2}`, 2 for `/auth/{approle}`.
   * @param names - Whether a segment may contain anything, or only what a plain name does.
   */
  constructor(table: RouteTable, mountSegments: number, flavor: FakeFlavor, names: 'any' | 'plain' = 'any') {
    this.#mountSegments = mountSegments;
    this.#segment = names === 'any' ? '([^/]+)' : plainName;
    const patterns = new Map<string, Pattern>();
    for (const [route, usual] of Object.entries(table)) {
      const endpoint = usual.instead?.[flavor] ?? usual;
      if (endpoint.only?.includes(flavor) === false) continue;
      const space = route.indexOf(' ');
      const method = route.slice(0, space) === 'PUT' ? 'POST' : route.slice(0, space);
      const path = route.slice(space + 1);
      let pattern = patterns.get(path);
      if (pattern === undefined) {
        pattern = this.#compile(path, table);
        patterns.set(path, pattern);
      }
      pattern.methods.set(method, { route, endpoint: withFieldsOf(endpoint, flavor) });
    }
    for (const pattern of [...patterns.values()].sort(bySpecificity)) {
      const first = pattern.segments[0] ?? '';
      const group = first.startsWith('{') ? '{' : first;
      const list = this.#byFirst.get(group);
      if (list) list.push(pattern);
      else this.#byFirst.set(group, [pattern]);
    }
  }

  find(relative: string, operation: Operation): RouteHit {
    const end = relative.indexOf('/');
    const first = end === -1 ? relative : relative.slice(0, end);
    return (
      findIn(this.#byFirst.get(first), relative, operation) ??
      findIn(this.#byFirst.get('{'), relative, operation) ?? { kind: 'no-path' }
    );
  }

  /** The pattern that a path matches, for any operation. */
  pattern(relative: string): RoutePattern | undefined {
    return this.patterns().find(({ regex }) => regex.test(relative));
  }

  patterns(): readonly (RoutePattern & { readonly regex: RegExp })[] {
    const literal = [...this.#byFirst].filter(([first]) => first !== '{').flatMap(([, found]) => found);
    return [...literal, ...(this.#byFirst.get('{') ?? [])];
  }

  #compile(path: string, table: RouteTable): Pattern {
    const segments = path.split('/').slice(1 + this.#mountSegments);
    const listed = `LIST ${path}` in table || `SCAN ${path}` in table;
    // If the parent path has its own LIST route, the last capture of this one must not be empty.
    const listsAbove = `LIST ${path.slice(0, path.lastIndexOf('/'))}` in table;
    const names: string[] = [];
    const parts = segments.map(segment => {
      if (!segment.startsWith('{')) return segment.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
      const deep = segment.startsWith('{+');
      names.push(segment.slice(deep ? 2 : 1, -1));
      if (segment === '{version}') return '([^/]+)';
      if (!deep) return headerSegment(path) ?? this.#segment;
      return listed && !listsAbove && segment === segments[segments.length - 1] ? '(.*)' : '(.+)';
    });
    return {
      segments,
      names,
      regex: new RegExp(`^${parts.join('/')}${listed ? '/?' : ''}$`, 's'),
      methods: new Map(),
    };
  }
}

/** Audited headers can have any name, those of the web interface cannot. */
function headerSegment(path: string): string | undefined {
  if (!path.endsWith('/{header}')) return undefined;
  return path.includes('/auditing/') ? '(.+)' : plainName;
}

function withFieldsOf(endpoint: Endpoint, flavor: FakeFlavor): Endpoint {
  const { fields, fieldsOnly } = endpoint;
  if (fieldsOnly === undefined) return endpoint;
  const own = Object.entries(fields).filter(([name]) => fieldsOnly[name]?.includes(flavor) !== false);
  return { ...endpoint, fields: Object.fromEntries(own) };
}

function findIn(
  patterns: readonly Pattern[] | undefined,
  relative: string,
  operation: Operation,
): RouteHit | undefined {
  if (patterns === undefined) return undefined;
  for (const pattern of patterns) {
    const match = pattern.regex.exec(relative);
    if (match === null) continue;
    const entry = pattern.methods.get(methodsOf[operation]);
    if (entry === undefined) {
      const [sibling] = pattern.methods.values();
      return { kind: 'no-operation', sibling: (sibling as RouteEntry).endpoint };
    }
    const params: Record<string, string> = {};
    for (const [index, name] of pattern.names.entries()) params[name] = match[index + 1] as string;
    return { kind: 'hit', route: entry.route, endpoint: entry.endpoint, params };
  }
  return undefined;
}

/** Sorts literal segments before captures, captures before deep ones, and longer patterns first. */
function bySpecificity(a: Pattern, b: Pattern): number {
  const rank = (segment: string | undefined): number =>
    segment === undefined ? 3 : segment.startsWith('{+') ? 2 : segment.startsWith('{') ? 1 : 0;
  for (let index = 0; index < Math.max(a.segments.length, b.segments.length); index++) {
    const difference = rank(a.segments[index]) - rank(b.segments[index]);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** A weak map, so that the engines that a test has mounted are collected with their fake. */
const indexes = new WeakMap<Engine, Map<FakeFlavor, RouteIndex>>();

/** The routes of an engine, as a flavor has them. */
export function routeIndexOf(engine: Engine, flavor: FakeFlavor): RouteIndex {
  const known = indexes.get(engine) ?? new Map<FakeFlavor, RouteIndex>();
  indexes.set(engine, known);
  let index = known.get(flavor);
  if (index === undefined) {
    const isAuth = engine.class === 'auth';
    const names = isAuth || ['transit', 'database'].includes(engine.type) ? 'plain' : 'any';
    index = new RouteIndex(engine.routes, isAuth ? 2 : 1, flavor, names);
    known.set(flavor, index);
  }
  return index;
}
