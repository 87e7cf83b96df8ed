import { InvalidInputError } from '../../core/errors.ts';
import { stringifyJson } from '../../core/json.ts';
import { settle } from '../cluster/settle.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';
import { serveMounted } from '../dispatch/serve-request.ts';
import type { Json } from '../wire/json.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** The objects that `seed` creates. Field names are those of Vault's API. */
export interface SeedState {
  /** Secrets engines by path: a type, or the body of `POST sys/mounts/…`. */
  readonly mounts?: Readonly<Record<string, string | Readonly<Record<string, unknown>>>>;
  /** Auth methods by path: a type, or the body of `POST sys/auth/…`. */
  readonly auth?: Readonly<Record<string, string | Readonly<Record<string, unknown>>>>;
  /** ACL policies by name, in HCL or JSON. */
  readonly policies?: Readonly<Record<string, string>>;
  /** Secrets by full path, such as `secret/app`. The engine must be mounted, and can be KV v1 or v2. */
  readonly kv?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** AppRole roles by name. `auth/approle/` is enabled if necessary. */
  readonly approle?: Readonly<Record<string, SeedRole>>;
  /** Tokens by token value, each with the body of `POST auth/token/create`. */
  readonly tokens?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** The fields of an AppRole role, optionally with a fixed role ID and secret ID. */
export interface SeedRole extends Readonly<Record<string, unknown>> {
  readonly role_id?: string;
  /** A secret ID to register with the role. */
  readonly secret_id?: string;
}

/**
 * Creates the state through the fake's own endpoints. These requests are not logged, audited or counted, and
 * trigger no faults.
 */
export function seedState(harness: Harness, state: SeedState): void {
  settle(harness);
  const node = harness.nodes.find(one => one.isActive);
  if (node === undefined)
    throw new InvalidInputError('seed', 'no node is active; initialize and unseal first');
  withRoot(node, write => {
    for (const [path, spec] of Object.entries(state.mounts ?? {}))
      write('POST', `sys/mounts/${path}`, bodyOf(spec));
    for (const [path, spec] of Object.entries(state.auth ?? {}))
      write('POST', `sys/auth/${path}`, bodyOf(spec));
    for (const [name, policy] of Object.entries(state.policies ?? {})) {
      write('POST', `sys/policies/acl/${name}`, { policy });
    }
    for (const [path, data] of Object.entries(state.kv ?? {})) seedSecret(node, write, path, data);
    for (const [name, role] of Object.entries(state.approle ?? {})) seedRole(node, write, name, role);
    for (const [id, body] of Object.entries(state.tokens ?? {}))
      write('POST', 'auth/token/create', { ...body, id });
  });
}

type Write = (method: string, path: string, body: Readonly<Record<string, unknown>>) => void;

function bodyOf(spec: string | Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return typeof spec === 'string' ? { type: spec } : spec;
}

function seedSecret(
  node: FakeNode,
  write: Write,
  path: string,
  data: Readonly<Record<string, unknown>>,
): void {
  const plain = path.replace(/^\//, '');
  const mount = node.core.mounts.matching(plain);
  if (mount?.type !== 'kv')
    throw new InvalidInputError(`seed.kv["${path}"]`, 'no KV engine is mounted there');
  const below = plain.slice(mount.path.length);
  // "data/" is part of the URL, but not of the secret's path.
  if (mount.options?.['version'] === '2' && below.startsWith('data/'))
    throw new InvalidInputError(
      `seed.kv["${path}"]`,
      `leave out "data/"; use "${mount.path}${below.slice(5)}"`,
    );
  if (mount.options?.['version'] === '2') write('POST', `${mount.path}data/${below}`, { data });
  else write('POST', plain, data);
}

function seedRole(node: FakeNode, write: Write, name: string, role: SeedRole): void {
  if (node.core.mounts.at('auth/approle/') === undefined)
    write('POST', 'sys/auth/approle', { type: 'approle' });
  const { secret_id, ...fields } = role;
  write('POST', `auth/approle/role/${name}`, fields);
  if (secret_id !== undefined) write('POST', `auth/approle/role/${name}/custom-secret-id`, { secret_id });
}

/** Sends requests with a root token that exists only during this call. */
function withRoot(node: FakeNode, work: (write: Write) => void): void {
  const { core, group } = node;
  const entry = core.tokens.issueRoot();
  if (entry === undefined || group === undefined)
    throw new InvalidInputError('seed', 'the token store is not mounted');
  core.audit.muted = true;
  // Disk faults use this hook, so occupying it exempts seeding from them.
  group.store.beforeWrite = () => {};
  try {
    work((method, path, body) => {
      const clean = path.replace(/\/{2,}/g, '/');
      checkFields(node, clean, body);
      const response = responseTo(node, clean, {
        method,
        target: `/v1/${clean.split('/').map(encodeURIComponent).join('/')}`,
        headers: { 'x-vault-token': entry.id, 'content-type': 'application/json' },
        body: Buffer.from(stringifyJson(body)),
        remoteAddress: '127.0.0.1',
        remotePort: 49_152,
      });
      if (response.status >= 400) throw new InvalidInputError(`seed: ${path}`, errorText(response));
    });
  } finally {
    group.store.beforeWrite = undefined;
    core.audit.muted = false;
    core.tokens.revokeAndOrphan(entry);
    group.changes.spread();
  }
}

function responseTo(node: FakeNode, path: string, wire: WireRequest): WireResponse {
  try {
    return serveMounted(node, wire, path);
  } catch (error) {
    throw error instanceof UnsupportedByFake ? error.toError() : error;
  }
}

/** Rejects unknown fields. A server would ignore a misspelt one and use the default, which hides the mistake. */
function checkFields({ core }: FakeNode, path: string, body: Readonly<Record<string, unknown>>): void {
  const endpoint = core.endpointAt(path, 'update');
  if (endpoint === undefined || endpoint.freeForm) return;
  const known = Object.keys(endpoint.fields);
  const unknown = Object.keys(body).find(name => body[name] !== undefined && !known.includes(name));
  if (unknown === undefined) return;
  throw new InvalidInputError(`seed: ${path}`, `unknown field "${unknown}"; fields are: ${known.join(', ')}`);
}

function errorText({ status, body }: WireResponse): string {
  const parsed = JSON.parse(Buffer.from(body).toString() || '{}') as { readonly errors?: readonly Json[] };
  return `the server responded with ${status} ${(parsed.errors ?? []).join('; ')}`.trimEnd();
}
