import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import { fixture } from '../raft/archive/archives.ts';

export interface ScriptedNode {
  address: string;
  state: 'leader' | 'standby' | 'sealed' | 'dead';
  clusterId: string;
  /** Yields this node's snapshot in chunks. If it throws, the connection breaks. */
  snapshot: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** Handles an upload. By default it accepts the upload, and erases the markers as a restore does. */
  restore: (bytes: Uint8Array, force: boolean) => { status: number; body?: unknown };
  appliedIndex: number;
  /** The seal type: `shamir`, or a KMS. */
  sealType: string;
  initialized: boolean;
}

export interface Seen {
  readonly origin: string;
  readonly method: string;
  readonly path: string;
}

export const archive: Uint8Array = fixture('openbao-2.7').bytes;

/** Splits bytes into chunks. */
export function* pieces(bytes: Uint8Array, size = 1000): Generator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

/** Like `pieces`, but reuses one buffer for every chunk, as a hand-written file reader may. */
export async function* reusing(bytes: Uint8Array, size = 5000): AsyncGenerator<Uint8Array, void, undefined> {
  const buffer = Buffer.alloc(size);
  for (const piece of pieces(bytes, size)) {
    buffer.set(piece);
    yield buffer.subarray(0, piece.length);
    buffer.fill(0xff);
  }
}

/** An in-process cluster with one scripted node per state. It serves only what the snapshot procedures request. */
export class ScriptedCluster {
  readonly nodes: ScriptedNode[];
  readonly seen: Seen[] = [];
  readonly uploads: { readonly origin: string; readonly bytes: Uint8Array; readonly force: boolean }[] = [];
  readonly transport: Transport = request => this.#respond(request);
  /** The secrets of a KV v2 engine mounted at `kv`. */
  readonly secrets: Map<string, { data: unknown; version: number }> = new Map();
  /** The wrapping tokens, by which a restore is detected. */
  readonly markers: Set<string> = new Set();
  /** The body for any other path. */
  readonly responses: Map<string, unknown> = new Map();

  constructor(...states: ScriptedNode['state'][]) {
    this.nodes = states.map((state, index) => ({
      address: `http://10.0.0.${index + 1}:8200`,
      state,
      clusterId: '11111111-1111-1111-1111-111111111111',
      snapshot: () => pieces(archive),
      restore: () => {
        this.markers.clear();
        return { status: 204 };
      },
      appliedIndex: 40,
      sealType: 'shamir',
      initialized: true,
    }));
  }

  node(at: number): ScriptedNode {
    const node = this.nodes[at];
    if (node === undefined) throw new Error(`there is no node ${at}`);
    return node;
  }

  client(options: Partial<VaultClientOptions> = {}): VaultClient {
    const [address, ...nodes] = this.nodes.map(node => node.address) as [string, ...string[]];
    const retry = { attempts: 1 };
    return new VaultClient({
      address,
      nodes,
      token: 'a-token',
      transport: this.transport,
      retry,
      ...options,
    });
  }

  requests(part: string): readonly Seen[] {
    return this.seen.filter(({ path }) => path.includes(part));
  }

  async #respond(request: TransportRequest): Promise<TransportResponse> {
    const { origin, method } = request;
    const path = request.path.replace('/v1/', '');
    this.seen.push({ origin, method, path });
    request.signal?.throwIfAborted();
    const node = this.nodes.find(one => one.address === origin);
    if (node === undefined || node.state === 'dead')
      throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    if (path === 'sys/seal-status') return json(200, sealStatusOf(node));
    if (node.state === 'sealed') return json(503, { errors: ['Vault is sealed'] });
    if (path === 'sys/leader') return json(200, this.#leaderSeenBy(node));
    if (path === 'sys/storage/raft/snapshot' && method === 'GET') return streaming(node, request.signal);
    if (path.startsWith('sys/storage/raft/snapshot')) return await this.#upload(node, path, request);
    if (path === 'sys/internal/ui/mounts')
      return request.headers['X-Vault-Wrap-TTL'] ? this.#wrap() : this.#redirect(request);
    if (path === 'sys/wrapping/lookup') return this.#lookUp(JSON.parse(request.body as string).token);
    if (path.startsWith('kv/data/')) return this.#secret(method, path, request);
    const responseBody = this.responses.get(path.replace(/\/?\?.*|\/$/, ''));
    return responseBody === undefined ? json(404, { errors: [] }) : json(200, responseBody);
  }

  /** The standbys redirect reads to the leader, as with `disable_standby_reads`. */
  #redirect({ path }: TransportRequest): TransportResponse {
    const leader = this.nodes.find(one => one.state === 'leader');
    return { ...json(307), header: name => (name === 'location' ? `${leader?.address}${path}` : undefined) };
  }

  #leaderSeenBy(node: ScriptedNode): unknown {
    const leader = this.nodes.find(one => one.state === 'leader');
    return {
      ha_enabled: true,
      is_self: node.state === 'leader',
      leader_address: leader?.address ?? '',
      raft_committed_index: node.appliedIndex,
      raft_applied_index: node.appliedIndex,
    };
  }

  async #upload(node: ScriptedNode, path: string, request: TransportRequest): Promise<TransportResponse> {
    const parts: Uint8Array[] = [];
    const { body } = request;
    if (body instanceof Uint8Array) parts.push(body);
    else if (typeof body === 'object') for await (const piece of body) parts.push(piece);
    const force = path.endsWith('-force');
    const bytes = new Uint8Array(Buffer.concat(parts));
    this.uploads.push({ origin: node.address, bytes, force });
    const { status, body: responseBody } = node.restore(bytes, force);
    return json(status, responseBody);
  }

  #wrap(): TransportResponse {
    const token = `marker-${this.seen.length}`;
    this.markers.add(token);
    return json(200, { wrap_info: { token } });
  }

  #lookUp(token: string): TransportResponse {
    if (this.markers.has(token)) return json(200, { data: { creation_path: 'sys/internal/ui/mounts' } });
    return json(400, { errors: ['wrapping token is not valid or does not exist'] });
  }

  #secret(method: string, path: string, request: TransportRequest): TransportResponse {
    const found = this.secrets.get(path);
    const facts = (version: number) => ({ version, created_time: '', deletion_time: '', destroyed: false });
    if (method === 'GET') {
      if (found === undefined) return json(404, { errors: [] });
      return json(200, { data: { data: found.data, metadata: facts(found.version) } });
    }
    const { data, options } = JSON.parse(request.body as string) as {
      data: unknown;
      options?: { cas?: number };
    };
    const before = found?.version ?? 0;
    if (options?.cas !== undefined && options.cas !== before) {
      return json(400, { errors: ['check-and-set parameter did not match the current version'] });
    }
    this.secrets.set(path, { data, version: before + 1 });
    return json(200, { data: facts(before + 1) });
  }
}

function sealStatusOf(node: ScriptedNode): unknown {
  const sealed = node.state === 'sealed';
  const facts = {
    type: node.sealType,
    initialized: node.initialized,
    sealed,
    t: 2,
    n: 3,
    progress: 0,
    nonce: '',
    storage_type: 'raft',
    version: '2.7.2',
  };
  return sealed ? facts : { ...facts, cluster_id: node.clusterId };
}

function json(status: number, body?: unknown): TransportResponse {
  return {
    status,
    header: name => (name === 'content-type' && body !== undefined ? 'application/json' : undefined),
    text: async () => (body === undefined ? '' : JSON.stringify(body)),
    stream: () => new ReadableStream(),
  };
}

function streaming(node: ScriptedNode, signal: AbortSignal | undefined): TransportResponse {
  const source = node.snapshot();
  const iterator =
    Symbol.asyncIterator in source
      ? source[Symbol.asyncIterator]()
      : (source[Symbol.iterator]() as Iterator<Uint8Array>);
  let onAbort = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(signal?.reason);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
  aborted.catch(() => {});
  return {
    status: 200,
    header: name => (name === 'content-type' ? 'application/gzip' : undefined),
    text: async () => '',
    stream: () =>
      new ReadableStream<Uint8Array>({
        async pull(controller) {
          const { done, value } = await Promise.race([iterator.next(), aborted]);
          if (done !== true) return controller.enqueue(value);
          signal?.removeEventListener('abort', onAbort);
          controller.close();
        },
        async cancel() {
          signal?.removeEventListener('abort', onAbort);
          await iterator.return?.();
        },
      }),
  };
}

/** Returns the error of a reset connection. */
export function broken(): Error {
  return Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' });
}
