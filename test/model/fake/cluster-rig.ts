import { createHash } from 'node:crypto';
import type { WorldEvent } from '../../../src/testing/cluster/world.ts';
import { createFakeCluster, type FakeCluster, type FakeFlavor } from '../../../src/testing/index.ts';
import { Chance } from './chance.ts';
import { invariant } from './invariant-error.ts';
import { SecretModel } from './secret-model.ts';
import { TraceInvariants } from './trace-invariants.ts';

export interface Reply {
  /** Undefined if there was no response; `lost` has the reason. */
  readonly status: number | undefined;
  readonly lost: string | undefined;
  readonly body: {
    readonly data?: Readonly<Record<string, unknown>>;
    readonly errors?: readonly string[];
    readonly [name: string]: unknown;
  };
  readonly bytes: Uint8Array;
}

export interface Saved {
  readonly archive: Uint8Array;
  readonly held: ReturnType<SecretModel['copy']>;
}

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];
const startMs = Date.parse('2026-01-01T00:00:00Z');
const longestWaitMs = 20_000;

/** A seeded cluster, its externally known state, and a transcript of the run. */
export class ClusterRig {
  readonly chance: Chance;
  readonly cluster: FakeCluster;
  readonly rootToken: string;
  readonly keys: readonly string[];
  readonly threshold: number;
  readonly secrets: SecretModel = new SecretModel();
  readonly snapshots: Saved[] = [];
  /** The side of a partition that each node is on. */
  readonly sides: Map<string, number> = new Map();
  readonly paused: Set<string> = new Set();
  readonly clogged: Map<string, number> = new Map();
  /** The leader that was observed in each term. */
  readonly leaders: Map<number, string> = new Map();
  /** The request IDs of the responses that arrived complete. */
  readonly completedIds: string[] = [];
  /** Server removals that the run requested. */
  readonly removals: Set<WorldEvent> = new Set();
  readonly traceInvariants: TraceInvariants;
  #changedMs: number;
  #words = 0;
  #index = '';
  #exchanges = 0;
  readonly #hash = createHash('sha256');
  readonly #keep: boolean;
  readonly lines: string[] = [];

  constructor(seed: number, keepLines: boolean) {
    this.#keep = keepLines;
    this.chance = new Chance(seed);
    const flavor = this.chance.pick(flavors);
    this.cluster = createFakeCluster({
      flavor: flavor === 'vault-1.21' && seed % 2 === 0 ? 'vault-2.0' : flavor,
      nodes: this.chance.pick([3, 3, 5]),
      seed,
      now: () => startMs,
      buggify: true,
      ...(flavor !== 'vault-1.21' && {
        audit: [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }],
      }),
    });
    this.cluster.clock.freeze();
    const shares = 1 + this.chance.below(5);
    this.threshold = shares === 1 ? 1 : 2 + this.chance.below(shares - 1);
    const init = this.cluster.initAndUnseal({ shares, threshold: this.threshold });
    this.rootToken = init.rootToken;
    this.keys = init.keys;
    this.#changedMs = this.now;
    this.cluster.seed({ mounts: { kv: { type: 'kv', options: { version: '2' } } } });
    this.traceInvariants = new TraceInvariants(
      this.cluster.inspect
        .raft()
        .servers.filter(({ voter }) => voter)
        .map(({ id }) => id),
      this.cluster.trace(),
    );
  }

  get now(): number {
    return this.cluster.clock.now();
  }

  get openbao(): boolean {
    return this.cluster.flavor.startsWith('openbao');
  }

  /** The ids of all nodes. */
  get ids(): readonly string[] {
    return this.cluster.nodes.map(node => node.id);
  }

  get exchanges(): number {
    return this.#exchanges;
  }

  /** The time since the last disturbance or event. */
  get calmMs(): number {
    const lastEventMs = this.cluster.trace().at(-1)?.atMs ?? 0;
    const unclogged = [...this.clogged.values()].filter(untilMs => untilMs <= this.now);
    return this.now - Math.max(this.#changedMs, lastEventMs, ...unclogged);
  }

  nextWord(): string {
    return `word-${++this.#words}`;
  }

  log(line: string): void {
    this.#hash.update(line).update('\n');
    if (this.#keep) this.lines.push(line);
  }

  /** A hash of the transcript so far. */
  digest(): string {
    return this.#hash.copy().digest('hex');
  }

  pass(ms: number): void {
    this.cluster.clock.advance(ms);
  }

  /** Applies a disturbance to the nodes or their links. */
  disturb(what: string, happens: () => void): void {
    this.log(`${this.now} ${what}`);
    happens();
    this.#changedMs = this.now;
  }

  /** Whether two nodes can reach each other, given the faults that the run has injected. */
  linked(one: string, other: string): boolean {
    const open = (id: string): boolean => !this.paused.has(id) && (this.clogged.get(id) ?? 0) <= this.now;
    if (one === other) return !this.paused.has(one);
    return open(one) && open(other) && (this.sides.get(one) ?? 0) === (this.sides.get(other) ?? 0);
  }

  serverIds(): readonly string[] {
    return this.cluster.inspect.raft().servers.map(server => server.id);
  }

  /** Like `request`, but on OpenBao 2.7 requires the node to have reached the index of the newest response. */
  async requestConsistent(node: string, method: string, path: string, body?: unknown): Promise<Reply> {
    const condition = this.#index !== '' && {
      'X-Vault-Index': this.#index,
      'X-Vault-Inconsistent': 'forward-active-node',
    };
    return await this.request(node, method, path, body, this.rootToken, condition || {});
  }

  /** Sends a request, and advances the clock until the response arrives. */
  async request(
    node: string,
    method: string,
    path: string,
    body?: unknown,
    token: string = this.rootToken,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<Reply> {
    this.#exchanges++;
    const stop = new AbortController();
    let arrived = false;
    const pending = this.#send(
      node,
      method,
      path,
      body,
      { ...headers, ...(token !== '' && { 'X-Vault-Token': token }) },
      stop.signal,
    ).then(reply => {
      arrived = true;
      return reply;
    });
    for (let waited = 0; ; waited += 500) {
      await new Promise(resolve => setImmediate(resolve));
      if (arrived) break;
      if (waited >= longestWaitMs) stop.abort(Object.assign(new Error('gave up'), { code: 'GAVE_UP' }));
      else this.pass(500);
    }
    const reply = await pending;
    const text =
      reply.bytes.length > 4096 ? `${reply.bytes.length} bytes` : Buffer.from(reply.bytes).toString();
    this.log(`${this.now} ${node} ${method} ${path} -> ${reply.status ?? reply.lost} ${text.trimEnd()}`);
    return reply;
  }

  async #send(
    node: string,
    method: string,
    path: string,
    body: unknown,
    headers: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Reply> {
    const parts: Uint8Array[] = [];
    try {
      const response = await this.cluster.transport({
        origin: this.cluster.node(node).url,
        method,
        path: `/v1/${path}`,
        headers,
        body: body instanceof Uint8Array ? body : body === undefined ? undefined : JSON.stringify(body),
        signal,
      });
      for await (const part of response.stream()) parts.push(part);
      const bytes = Buffer.concat(parts);
      const isJson = bytes[0] === 0x7b;
      const parsed = isJson ? (JSON.parse(bytes.toString()) as Reply['body']) : {};
      const id = parsed['request_id'];
      if (typeof id === 'string' && id !== '') this.completedIds.push(id);
      this.#noteIndex(response.header('x-vault-index'));
      return { status: response.status, lost: undefined, body: parsed, bytes };
    } catch (error) {
      const code = (error as { readonly code?: unknown } | null)?.code;
      invariant(typeof code === 'string', 'a request ends with a response or a network error', String(error));
      return { status: undefined, lost: code, body: {}, bytes: Buffer.concat(parts) };
    }
  }

  #noteIndex(index: string | undefined): void {
    const writesIn = (text: string): number => {
      return text === '' ? 0 : Number(JSON.parse(Buffer.from(text, 'base64').toString()).value);
    };
    if (index !== undefined && writesIn(index) > writesIn(this.#index)) this.#index = index;
  }
}
