import { readFileSync } from 'node:fs';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';

export type Verb = 'read' | 'list' | 'scan' | 'write' | 'patch' | 'delete';

/** One operation from a server's OpenAPI document. */
export interface Operation {
  readonly verb: Verb;
  /** Relative to /v1/, with `{name}` for parameters. The first segment of an engine's path is its type. */
  readonly path: string;
  readonly flavors: readonly FakeFlavor[];
}

export function readOperations(): readonly Operation[] {
  const text = readFileSync(new URL('./operations.json', import.meta.url), 'utf8');
  const { operations } = JSON.parse(text) as { operations: Readonly<Record<string, readonly FakeFlavor[]>> };
  return Object.entries(operations).map(([name, flavors]) => {
    const [verb = '', path = ''] = name.split(' ');
    return { verb: verb as Verb, path, flavors };
  });
}

export function nameOf({ verb, path }: Operation): string {
  return `${verb} ${path}`;
}

const verbs: Readonly<Record<string, Verb>> = {
  GET: 'read',
  HEAD: 'read',
  LIST: 'list',
  SCAN: 'scan',
  POST: 'write',
  PUT: 'write',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** The initial mounts of a dev server. A raft server has the same, without `secret/`. */
const firstMounts: readonly (readonly [string, string])[] = [
  ['secret/', 'kv2/'],
  ['cubbyhole/', 'cubbyhole/'],
  ['identity/', 'identity/'],
  ['auth/token/', 'auth/token/'],
];

/** Finds the operation of each request of a scenario, and tracks the mounts that the scenario creates. */
export class OperationFinder {
  readonly #mounts = new Map<string, string>(firstMounts);
  readonly #operations: readonly {
    readonly operation: Operation;
    readonly form: RegExp;
    readonly fixed: number;
  }[];

  constructor(operations: readonly Operation[]) {
    this.#operations = operations.map(operation => ({
      operation,
      form: formOf(operation.path),
      fixed: operation.path.split('/').filter(part => !part.startsWith('{')).length,
    }));
  }

  /** Returns the operation that a step's `do` requests. */
  find(what: string): Operation | undefined {
    const [method = '', target = ''] = what.split(' ');
    const [given = '', query = ''] = target.split('?');
    if (/(^|&)help=/.test(query)) return undefined;
    let verb = verbs[method];
    if (verb === 'read' && /(^|&)list=(true|1)/.test(query)) verb = 'list';
    if (verb === 'read' && /(^|&)scan=(true|1)/.test(query)) verb = 'scan';
    const path = this.#general(given).replace(/\/$/, '');
    const fitting = this.#operations
      .filter(({ operation, form }) => operation.verb === verb && form.test(path))
      .sort((a, b) => b.fixed - a.fixed);
    return fitting[0]?.operation;
  }

  /** Records the mount that a step creates, if any. */
  mounted(what: string, body: unknown): void {
    const found = /^(?:POST|PUT) sys\/(mounts|auth)\/([^?]+)$/.exec(what);
    if (found === null || typeof body !== 'object' || body === null) return;
    const { type, options } = body as { type?: unknown; options?: { version?: unknown } };
    if (typeof type !== 'string' || found[2]?.endsWith('/tune')) return;
    const path = `${found[2]?.replace(/\/$/, '')}/`;
    if (found[1] === 'auth') this.#mounts.set(`auth/${path}`, `auth/${type}/`);
    else {
      const second = type === 'kv-v2' || (type === 'kv' && String(options?.version) === '2');
      this.#mounts.set(path, type === 'kv' || second ? (second ? 'kv2/' : 'kv1/') : `${type}/`);
    }
  }

  #general(path: string): string {
    let best = '';
    for (const mount of this.#mounts.keys()) {
      if (path.startsWith(mount) && mount.length > best.length) best = mount;
    }
    return best === '' ? path : `${this.#mounts.get(best)}${path.slice(best.length)}`;
  }
}

/** A trailing `{path}` or similar matches the rest of the path. Other parameters match one segment. */
function formOf(path: string): RegExp {
  const parts = path.split('/').map((part, index, all) => {
    const name = /^\{(\w+)\}$/.exec(part)?.[1];
    if (name === undefined) return part.replace(/[.*+?^$()[\]{}|\\]/g, '\\$&');
    const rest = index === all.length - 1 && /^(path|prefix|lease_id|url_lease_id|lease)$/.test(name);
    return rest ? '.+' : '[^/]+';
  });
  return new RegExp(`^${parts.join('/')}$`);
}
