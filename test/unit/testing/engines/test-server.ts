import { initialize } from '../../../../src/testing/cluster/initialize.ts';
import { NodeProcess } from '../../../../src/testing/cluster/node-process.ts';
import type { RaftGroup } from '../../../../src/testing/cluster/raft-group.ts';
import { Scheduler } from '../../../../src/testing/cluster/scheduler.ts';
import type { FakeNode } from '../../../../src/testing/cluster/world.ts';
import { defaultTiming, type World } from '../../../../src/testing/cluster/world.ts';
import { Life } from '../../../../src/testing/controls/disposal.ts';
import { FakeClock } from '../../../../src/testing/controls/fake-clock.ts';
import { Faults } from '../../../../src/testing/controls/faults.ts';
import { seededRandom, sideStreams } from '../../../../src/testing/controls/seeded-random.ts';
import { engineCatalog } from '../../../../src/testing/dispatch/engine-catalog.ts';
import { serveLogical } from '../../../../src/testing/dispatch/serve-request.ts';
import { lazyParts } from '../../../../src/testing/endpoint/lazy-module.ts';
import { type FakeFlavor, factsOf } from '../../../../src/testing/wire/flavor.ts';
import type { WireResponse } from '../../../../src/testing/wire/message.ts';

// The engines are loaded up front, so that `TestServer` can serve synchronously.
engineCatalog.loadAll();
await lazyParts.loading;

/** One unsealed server of the fake, reached below its adapters. */
export class TestServer {
  readonly clock: FakeClock = new FakeClock(() => Date.parse('2026-01-01T00:00:00.123Z'));
  readonly node: FakeNode;
  readonly rootToken: string;

  constructor(flavor: FakeFlavor) {
    const nodes: FakeNode[] = [];
    const groups: RaftGroup[] = [];
    const random = seededRandom(flavor);
    const world: World = {
      facts: factsOf(flavor),
      clock: this.clock,
      random,
      sideRandom: sideStreams(flavor),
      scheduler: new Scheduler(this.clock, { run() {}, nextMs: () => 0, isObserved: () => false }),
      timing: defaultTiming,
      storageType: 'inmem',
      maxEntryBytes: 1024 * 1024,
      disableStandbyReads: false,
      unsafeAllowApiAudit: false,
      ui: true,
      jwks: new Map(),
      diagnostics: { prometheus: true, openMetrics: true, introspection: true, rawStorage: true },
      engines: engineCatalog,
      stubs: new Map(),
      databaseListeners: new Set(),
      onAllowed: () => {},
      declaredAudit: [],
      nodes,
      groups,
      addGroup: group => groups.push(group) - 1,
      nodeAt: () => undefined,
      onAuditLine: () => {},
      auditFails: () => false,
      onEvent: () => {},
      buggifies: () => false,
      faults: new Faults(seededRandom(flavor), this.clock, { nodes, life: new Life(), disk: 'none' }),
      slow: () => {},
    };
    this.node = new NodeProcess(world, 'node1', 'http://127.0.0.1:8200');
    nodes.push(this.node);
    const { rootToken } = initialize(this.node, { shares: 1, threshold: 1 });
    this.request('POST', 'auth/token/create', { token: rootToken, body: { no_parent: true, id: 'root' } });
    this.rootToken = 'root';
  }

  request(
    method: string,
    target: string,
    options: { token?: string; body?: unknown } = {},
  ): readonly [status: number, body: unknown] {
    const headers: Record<string, string> = {};
    if (options.token) headers['x-vault-token'] = options.token;
    const text = options.body === undefined ? '' : JSON.stringify(options.body);
    const [path = ''] = target.split('?');
    this.node.core.tokens.expiries.expire(this.node.core.clock.now());
    const response: WireResponse = serveLogical(
      this.node,
      this.node.core,
      {
        method,
        target: `/v1/${target}`,
        headers,
        body: new TextEncoder().encode(text),
        remoteAddress: '127.0.0.1',
        remotePort: 1,
      },
      path,
    );
    const responseText = new TextDecoder().decode(response.body);
    return [response.status, responseText === '' ? '' : (JSON.parse(responseText) as unknown)];
  }
}
