import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { stringifyJson } from '../../core/json.ts';
import { settle } from '../cluster/settle.ts';
import type { FakeNode } from '../cluster/world.ts';
import { anObject, checkArgument } from '../controls/check-argument.ts';
import type { Harness } from '../dispatch/harness.ts';
import { serveMounted } from '../dispatch/serve-request.ts';
import type { RouteHit } from '../endpoint/route-index.ts';
import type { Mount } from '../records/mount.ts';
import { rootNamespace } from '../server/root-namespace.ts';
import type { WireResponse } from '../wire/message.ts';
import { type Host, UnsupportedByFake } from '../wire/unsupported.ts';
import { redactValues } from './redact-values.ts';

type Body = Readonly<Record<string, unknown>>;

interface Location {
  readonly mount: Mount | undefined;
  readonly route: RouteHit;
  /** The namespace and the mount, such as `team/secret/`. */
  readonly prefix: string;
  /** The rest of the path. */
  readonly below: string;
}

interface ErrorContext {
  /** The name of the entry. Default: its path. */
  readonly where?: string;
  /** The values that an error must not quote. */
  readonly secrets?: unknown;
}

/**
 * Runs `work` with a root token that exists only during this call. Its requests are not logged, audited or counted,
 * and trigger no faults.
 */
export function withSeedWriter(harness: Harness, work: (writer: SeedWriter) => void): void {
  settle(harness);
  const node = harness.nodes.find(one => one.isActive);
  if (node === undefined)
    throw new InvalidInputError('seed', 'no node is active; initialize and unseal first');
  const { core, group } = node;
  const entry = core.tokens.issueRoot();
  if (entry === undefined || group === undefined)
    throw new InvalidInputError('seed', 'the token store is not mounted');
  core.audit.muted = true;
  // Disk faults use this hook, so occupying it exempts seeding from them.
  group.store.beforeWrite = () => {};
  try {
    work(new SeedWriter(node, entry.id, harness.host));
  } finally {
    group.store.beforeWrite = undefined;
    core.audit.muted = false;
    core.tokens.revokeAndOrphan(entry);
    group.changes.spread();
  }
}

/** Sends the requests of `seed` to the active node, and throws for one that fails. */
export class SeedWriter {
  readonly #node: FakeNode;
  readonly #token: string;
  readonly #host: Host;

  constructor(node: FakeNode, token: string, host: Host) {
    this.#node = node;
    this.#token = token;
    this.#host = host;
  }

  /** Finds the mount of a path, which may begin with `/v1/` and with a namespace. */
  locate(path: string): Location {
    const clean = path.replace(/\/{2,}/g, '/').replace(/^\//, '');
    const { namespace, rest } = this.#node.core.namespaces.resolve(rootNamespace, clean);
    const core = this.#node.core.of(namespace);
    const mount = core.mounts.matching(rest);
    if (mount === undefined && clean.startsWith('v1/')) return this.locate(clean.slice('v1/'.length));
    const end = namespace.path.length + (mount?.path.length ?? 0);
    return {
      mount,
      route: core.routeAt(rest, 'update'),
      prefix: clean.slice(0, end),
      below: clean.slice(end),
    };
  }

  write(path: string, body: Body, { where = `seed: ${path}`, secrets }: ErrorContext = {}): void {
    const { route, prefix, below } = this.locate(path);
    checkArgument(where, body, anObject);
    checkFields(where, route, body);
    try {
      const response = this.#send('POST', prefix + below, body);
      if (response.status < 400) return;
      const reason = redactValues(reasonOf(response), secrets);
      throw new InvalidInputError(where, `the server responded with ${response.status} ${reason}`.trimEnd());
    } catch (error) {
      if (!(error instanceof UnsupportedByFake)) throw error;
      const { code, message } = error.toError(this.#host);
      throw new VaultError(code, `${where}: ${redactValues(message, secrets)}`);
    }
  }

  unmountEmptyKv(path: string): void {
    const { mounts } = this.#node.core;
    const mount = mounts.at(path);
    if (mount?.type === 'kv' && mounts.storage(mount).list('').length === 0)
      this.#send('DELETE', `sys/mounts/${path}`, {});
  }

  #send(method: string, path: string, body: Body): WireResponse {
    const wire = {
      method,
      target: `/v1/${path.split('/').map(encodeURIComponent).join('/')}`,
      headers: { 'x-vault-token': this.#token, 'content-type': 'application/json' },
      body: Buffer.from(stringifyJson(body)),
      remoteAddress: '127.0.0.1',
      remotePort: 49_152,
    };
    return serveMounted(this.#node, wire, path);
  }
}

/** Rejects unknown fields. A server would ignore a misspelt one and use the default, which hides the mistake. */
function checkFields(where: string, route: RouteHit, body: Body): void {
  if (route.kind !== 'hit' || route.endpoint.freeForm) return;
  const known = Object.keys({ ...route.endpoint.fields, ...route.params });
  const unknown = Object.keys(body).find(name => body[name] !== undefined && !known.includes(name));
  if (unknown === undefined) return;
  const advice = 'check its spelling, or leave it out if only real servers have it';
  throw new InvalidInputError(
    where,
    `the fake has no field "${unknown}"; ${advice}. Its fields are: ${known.join(', ')}`,
  );
}

/** KV v2 explains a path without `data/` in a warning. */
function reasonOf({ body }: WireResponse): string {
  const parsed: { errors?: string[]; warnings?: string[] } = JSON.parse(Buffer.from(body).toString() || '{}');
  return (parsed.errors ?? parsed.warnings ?? []).join('; ');
}
