import { readFileSync } from 'node:fs';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';

export type Verb = 'read' | 'list' | 'scan' | 'write' | 'patch' | 'delete';

/** One thing a server can be asked for, as its own description of itself names it. */
export interface Operation {
  readonly verb: Verb;
  /** Below /v1/, `{name}` for what differs. The first segment of an engine's paths names its kind. */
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

/** What stands where at the start of a dev server, and of one on raft without its `secret/`. */
const firstMounts: readonly (readonly [string, string])[] = [
  ['secret/', 'kv2/'],
  ['cubbyhole/', 'cubbyhole/'],
  ['identity/', 'identity/'],
  ['auth/token/', 'auth/token/'],
];

/** Finds the operation of each request of a scenario; it follows what is mounted meanwhile. */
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

  /** The operation that a step's `do` asks for. */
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

  /** Takes note of a mount that was made. */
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

/** `{path}` and the like at the end take the rest, other names one segment. */
function formOf(path: string): RegExp {
  const parts = path.split('/').map((part, index, all) => {
    const name = /^\{(\w+)\}$/.exec(part)?.[1];
    if (name === undefined) return part.replace(/[.*+?^$()[\]{}|\\]/g, '\\$&');
    const rest = index === all.length - 1 && /^(path|prefix|lease_id|url_lease_id|lease)$/.test(name);
    return rest ? '.+' : '[^/]+';
  });
  return new RegExp(`^${parts.join('/')}$`);
}
