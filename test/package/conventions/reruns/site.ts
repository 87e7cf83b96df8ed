import { buffer } from 'node:stream/consumers';
import type { Transport, TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import type { VaultClient } from '../../../../src/index.ts';
import { type ClusterNode, unsealNode } from '../../../../src/lifecycle/index.ts';
import type { FakeCluster, FakeClusterOptions, FakeFlavor } from '../../../../src/testing/index.ts';
import { type EmptyCluster, emptyCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { type MemoryStore, memoryStore } from '../../../unit/seal/memory-store.ts';

export interface Row {
  /** Part of the first run's error or report, with … for a variable. It shows that the row has provoked its cause. */
  readonly advice: string;
  readonly cause: string;
  readonly only?: FakeFlavor;
  readonly fake?: FakeClusterOptions;
  /** The nodes are uninitialized, so the cluster is checked only after `finish`. */
  readonly isNew?: true;
  /** The cause itself stops the cluster, so it is checked only after `finish`. */
  readonly isOutage?: true;
  arrange(site: Site): Operator | Promise<Operator>;
}

export interface Operator {
  run(isRerun: boolean): Promise<unknown>;
  /** Does what the last run said to do before another, except for fixing the cause. */
  follow?(said: string): unknown;
  /** Runs once the faults and interceptors are removed. */
  finish?(): unknown;
}

type Interceptor = (
  id: string,
  send: () => Promise<TransportResponse>,
) => TransportResponse | Promise<TransportResponse>;

export const scheme = { secret_shares: 3, secret_threshold: 2 } as const;
export const briefly = { timeoutMs: 20_000 } as const;

/** A fake cluster, and the keys that its operator holds. */
export class Site {
  readonly fake: FakeCluster;
  readonly stores: MemoryStore[] = [];
  shares: readonly string[] = [];
  token: string | undefined;
  readonly #cluster: EmptyCluster;
  readonly #interceptors = new Map<RegExp, Interceptor>();

  constructor(options: FakeClusterOptions) {
    this.#cluster = emptyCluster({
      seed: 1,
      timing: { restoreMs: 0, leaseMs: 0, joinUnsealMs: 0 },
      ...options,
    });
    this.fake = this.#cluster.fake;
    this.fake.clock.freeze();
  }

  /** The operator's client of all nodes. */
  get vault(): VaultClient {
    return this.node('node1').vault.withNodes(this.fake.nodes.map(({ url }) => url));
  }

  get nodes(): ClusterNode[] {
    return this.fake.nodes.map(({ id }) => this.node(id));
  }

  node(id: string, transport: Transport = request => this.#send(request)): ClusterNode {
    return this.#cluster.nodeOf(id, { token: this.token, transport, random: () => 0.5 });
  }

  /** Returns a client that bypasses the interceptors. */
  direct(id: string): VaultClient {
    return this.node(id, this.fake.transport).vault;
  }

  addSpare(): ClusterNode {
    return this.node(this.fake.add().id);
  }

  addStore(store: MemoryStore = memoryStore()): MemoryStore {
    this.stores.push(store);
    return store;
  }

  async snapshot(): Promise<Uint8Array> {
    return await buffer(await this.vault.raft.snapshot());
  }

  async unseal(...ids: string[]): Promise<void> {
    for (const id of ids) await unsealNode(this.direct(id), this.shares);
  }

  /** Handles the operator's requests whose method and path match, as in `PUT /v1/sys/init`. */
  intercept(route: RegExp, interceptor: Interceptor): void {
    this.#interceptors.set(route, interceptor);
  }

  /** Replaces fields of the successful responses. */
  rewrite(route: RegExp, change: (id: string, body: Record<string, unknown>) => object | false): void {
    this.intercept(route, async (id, send) => {
      const response = await send();
      if (response.status !== 200) return response;
      const body = JSON.parse(await response.text());
      return responseOf(200, JSON.stringify({ ...body, ...change(id, body) }));
    });
  }

  removeCause(): void {
    this.#interceptors.clear();
    this.fake.faults.clear();
    this.fake.heal();
  }

  async #send(request: TransportRequest): Promise<TransportResponse> {
    const send = (): Promise<TransportResponse> => this.fake.transport(request);
    const { id } = this.fake.nodes.find(({ url }) => url === request.origin)!;
    for (const [route, interceptor] of this.#interceptors)
      if (route.test(`${request.method} ${request.path}`)) return await interceptor(id, send);
    return await send();
  }
}
