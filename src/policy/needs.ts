import { InvalidInputError } from '../core/errors.ts';

/**
 * A capability that a policy can grant. Only OpenBao has `scan`, and only Vault has `subscribe` and
 * `recover`.
 */
export type Capability =
  'create' | 'read' | 'update' | 'patch' | 'delete' | 'list' | 'scan' | 'subscribe' | 'recover' | 'sudo';

/** The capabilities that a program needs on one path. */
export interface Need {
  /** The request path without `/v1/`, such as `secret/data/app`. It is never a pattern. */
  readonly path: string;
  readonly capabilities: readonly Capability[];
}

/**
 * The capabilities that a program needs, as an object keyed by path or as a list such as
 * `fake.requests.needs()`.
 */
export type Needs = Readonly<Record<string, readonly Capability[]>> | readonly Need[];

const order: readonly Capability[] = [
  'create',
  'read',
  'update',
  'patch',
  'delete',
  'list',
  'scan',
  'subscribe',
  'recover',
  'sudo',
];

/**
 * Validates, merges and sorts the needs. `list` and `scan` move to the path with a trailing slash, because
 * that is the path that servers check.
 */
export function readNeeds(needs: Needs): readonly Need[] {
  const byPath = new Map<string, Set<Capability>>();
  for (const [index, need] of listOf(needs).entries()) {
    checkNeed(`needs[${index}]`, need);
    const path = need.path.replace(/^\//, '');
    const operations = need.capabilities.filter(name => name !== 'sudo');
    for (const name of operations.length > 0 ? operations : need.capabilities) {
      const at = (name === 'list' || name === 'scan') && !path.endsWith('/') ? `${path}/` : path;
      const names = (byPath.get(at) ?? new Set<Capability>()).add(name);
      byPath.set(at, need.capabilities.includes('sudo') ? names.add('sudo') : names);
    }
  }
  return [...byPath.keys()]
    .sort()
    .map(path => ({ path, capabilities: order.filter(name => byPath.get(path)?.has(name)) }));
}

function listOf(needs: Needs): readonly Need[] {
  if (Array.isArray(needs)) return needs;
  // A Map or a promise has no enumerable properties, so it would pass as an empty list of needs.
  if (Object.prototype.toString.call(needs) !== '[object Object]') {
    throw new InvalidInputError(
      'needs',
      'must be an object such as { "secret/data/app": ["read"] }, or an array',
    );
  }
  return Object.entries(needs).map(([path, capabilities]) => ({ path, capabilities }));
}

function checkNeed(where: string, need: Need): void {
  if (typeof need?.path !== 'string' || !Array.isArray(need.capabilities)) {
    throw new InvalidInputError(
      where,
      'must have a path and an array of capabilities; from a fake, pass fake.requests.needs()',
    );
  }
  if (/^\/?$|^\/(v1)?\//.test(need.path))
    throw new InvalidInputError(where, 'must have a path such as "secret/data/app", without "/v1/"');
  if (need.capabilities.length === 0 || !need.capabilities.every(name => order.includes(name))) {
    throw new InvalidInputError(where, `its capabilities must be one or more of ${order.join(', ')}`);
  }
}
