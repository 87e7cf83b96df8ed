import {
  createFakeCluster,
  createFakeVault,
  type Fake,
  type FakeFlavor,
} from '../../../src/testing/index.ts';
import { runStep } from '../../fidelity/play.ts';
import { type RawResponse, rawFetch } from '../../fidelity/raw-request.ts';
import type { Step } from '../../fidelity/scenario.ts';
import type { Running } from '../../fidelity/targets.ts';
import { preamble } from '../fuzz/operations.ts';

export const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];
const startMs = Date.parse('2026-01-01T00:00:00.100Z');

/** The parts of a response that the invariants check. */
export interface Reply {
  readonly status: number;
  readonly text: string;
  readonly body: {
    readonly request_id?: string;
    readonly data?: Readonly<Record<string, unknown>> | null;
    readonly auth?: {
      readonly client_token: string;
      readonly accessor: string;
      readonly lease_duration: number;
    } | null;
    readonly wrap_info?: { readonly token: string } | null;
    readonly errors?: readonly string[];
  };
}

/** One fake server with an audit device and a frozen clock. */
export class ServerUnderTest {
  readonly fake: Fake;
  readonly rootToken: string;
  readonly #running: Running;
  readonly #saved = new Map<string, string>();

  constructor(flavor: FakeFlavor, { seed = 1, raft = false }: { seed?: number; raft?: boolean } = {}) {
    const audit = [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }];
    const options = { flavor, seed, now: () => startMs, ...(flavor !== 'vault-1.21' && { audit }) };
    let fetch: typeof globalThis.fetch;
    if (raft) {
      const cluster = createFakeCluster({ ...options, nodes: 1 });
      this.rootToken = cluster.initAndUnseal({ shares: 1, threshold: 1 }).rootToken;
      this.fake = cluster;
      fetch = cluster.lb();
      cluster.seed({ mounts: { secret: { type: 'kv', options: { version: '2' } } } });
    } else {
      const vault = createFakeVault({ ...options, rootToken: 'root' });
      this.rootToken = 'root';
      this.fake = vault;
      fetch = vault.fetch;
    }
    this.fake.clock.freeze();
    this.#saved.set('root', this.rootToken);
    this.#running = {
      rootToken: this.rootToken,
      send: (_node, request) => rawFetch(fetch, 'http://127.0.0.1:8200', request),
      passTime: async ms => this.fake.clock.advance(ms),
      nowMs: () => this.fake.clock.now(),
      stop: async () => {},
    };
  }

  async request(
    method: string,
    path: string,
    options: {
      readonly token?: string;
      readonly body?: unknown;
      readonly headers?: Readonly<Record<string, string>>;
    } = {},
  ): Promise<Reply> {
    const { token = this.rootToken, body, headers } = options;
    const { status, text } = await this.#running.send(1, {
      method,
      path,
      headers: { ...(token !== '' && { 'X-Vault-Token': token }), ...headers },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
    return { status, text, body: text.startsWith('{') ? (JSON.parse(text) as Reply['body']) : {} };
  }

  /** OpenBao has its audit device from the configuration; Vault is given one. */
  async enableAudit(): Promise<void> {
    if (this.fake.flavor === 'vault-1.21') {
      await this.request('POST', 'sys/audit/file', {
        body: { type: 'file', options: { file_path: 'audit.log' } },
      });
    }
    this.fake.audit.clear();
  }

  /** Creates the state that the drawn steps depend on. */
  async prepare(): Promise<void> {
    for (const step of preamble) await this.runStep(step);
  }

  /** Runs a drawn step. Returns undefined if the fake does not support it, or if the connection was reset. */
  async runStep(step: Step): Promise<RawResponse | undefined> {
    try {
      return await runStep(step, this.#running, this.#saved);
    } catch (error) {
      if ((error as { readonly code?: unknown }).code === 'UNSUPPORTED_BY_FAKE') return undefined;
      if ((error as { readonly cause?: { readonly code?: unknown } }).cause?.code === 'ECONNRESET')
        return undefined;
      throw error;
    }
  }

  /** The token a step is sent with, as it was saved. */
  tokenOf({ as = this.rootToken }: Step): string {
    return as.replace(/\$\{(\w+)\}/g, (_all, name: string) => this.#saved.get(name) ?? 'not-saved');
  }
}
