import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Clock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { VaultClient } from '../../../../src/index.ts';
import type { ClusterNode } from '../../../../src/lifecycle/index.ts';
import { createFakeCluster, type FakeCluster, type FakeFlavor } from '../../../../src/testing/index.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';

export const members: readonly string[] = ['node1', 'node2', 'node3'];
export const allowAll =
  'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }';

/** A fake cluster of three voters and an uninitialized `node4`, on virtual time. */
export class Site {
  readonly clock: VirtualClock = new VirtualClock(Date.now());
  readonly fake: FakeCluster;
  readonly shares: readonly string[];
  /** The client of the job. It sends `token` through `network`. */
  readonly vault: VaultClient;
  /** The client of the test, which bypasses `network`. */
  readonly root: VaultClient;
  token = '';
  /** Timers fire no sooner than this, as on a busy machine. That saves most polls of a long wait. */
  shortestWaitMs = 0;
  tokenTtl = '24h';
  network: Transport;
  beforeRequest: (() => unknown) | undefined;
  #deadline: { readonly atMs: number; readonly controller: AbortController } | undefined;

  constructor(flavor: FakeFlavor) {
    const { clock } = this;
    const timing = { restoreMs: 0, leaseMs: 0, joinUnsealMs: 0 };
    const fake = createFakeCluster({ flavor, seed: 1, timing, unsafeAllowApiAudit: true });
    fake.clock.freeze();
    const { keys, rootToken } = fake.initAndUnseal({ shares: 3, threshold: 2 });
    fake.add();
    fake.seed({
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      kv: { 'secret/app/db': { version: 0 } },
      policies: { job: allowAll },
      approle: { app: { role_id: 'app', secret_id: 'app', token_ttl: '1m', token_policies: ['job'] } },
    });
    const startMs = fake.clock.now();
    clock.onMove = () => {
      fake.clock.advance(Math.max(0, startMs + clock.monotonicMs() - fake.clock.now()));
      if (this.#deadline !== undefined && clock.monotonicMs() >= this.#deadline.atMs)
        this.#deadline.controller.abort(new DOMException('The operation timed out', 'TimeoutError'));
    };
    this.fake = fake;
    this.shares = keys;
    this.network = fake.transport;
    this.vault = this.#jobClient(members);
    this.root = this.#client(members, fake.transport).withToken(rootToken);
  }

  node(id: string): ClusterNode {
    return { id, vault: this.#jobClient([id]) };
  }

  async issueToken(): Promise<void> {
    const { client_token } = await this.root.auth.token.create({
      policies: ['job'],
      ttl: this.tokenTtl,
      no_parent: true,
    });
    this.token = client_token;
  }

  async unseal(id: string): Promise<void> {
    const { sys } = this.#client([id], this.fake.transport);
    for (const key of this.shares) if (this.fake.node(id).sealed) await sys.unseal({ key });
  }

  folder(): string {
    const folder = mkdtempSync(join(tmpdir(), 'causes-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
    return folder;
  }

  /** Like `AbortSignal.timeout`. It sets no timer, because `finish` would take that for a wait of the job. */
  deadline(ms: number): AbortSignal {
    this.#deadline = { atMs: this.clock.monotonicMs() + ms, controller: new AbortController() };
    return this.#deadline.controller.signal;
  }

  sleep(ms: number): Promise<void> {
    return new Promise(resolve => this.clock.schedule(ms, resolve));
  }

  /** Lets time pass until `work` has ended. Without a timer it stands still, as during compression or file I/O. */
  async finish<Value>(work: Value | Promise<Value>): Promise<Value> {
    let isPending = true;
    void Promise.allSettled([work]).then(() => {
      isPending = false;
    });
    const limitMs = performance.now() + 15_000;
    for (await this.clock.settle(); isPending; await this.clock.advance(this.clock.timers > 0 ? 1000 : 0))
      if (performance.now() > limitMs) throw new Error('the job neither succeeds nor fails');
    return await work;
  }

  #jobClient(ids: readonly string[]): VaultClient {
    return this.#client(ids, async request => {
      await this.beforeRequest?.();
      return await this.network(request);
    }).withAuthority({ current: () => this.token, isFixed: true });
  }

  #client(ids: readonly string[], transport: Transport): VaultClient {
    const [address = '', ...nodes] = ids.map(id => this.fake.node(id).url);
    const clock: Clock = {
      nowMs: () => this.clock.nowMs(),
      monotonicMs: () => this.clock.monotonicMs(),
      schedule: (ms, callback) => this.clock.schedule(Math.max(ms, this.shortestWaitMs), callback),
    };
    return new VaultClient({ address, nodes, transport, clock, random: () => 0.5 });
  }
}
