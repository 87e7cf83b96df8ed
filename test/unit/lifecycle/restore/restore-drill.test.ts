import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import type { RebuildProgress } from '../../../../src/lifecycle/index.ts';
import { restoreDrill } from '../../../../src/lifecycle/rebuild/restore-drill.ts';
import type {
  RestoreDrillOptions,
  RestoreDrillPlan,
} from '../../../../src/lifecycle/rebuild/restore-drill-plan.ts';
import { saveSnapshot } from '../../../../src/lifecycle/snapshots/save-snapshot.ts';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';
import { MemoryStore } from '../memory-store.ts';

it('restoreDrill waits for a server that is still down when restart() returns', async () => {
  const origin = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1 });
  const { rootToken, keys } = origin.initAndUnseal();
  const { url: address } = origin.node('node1');
  const store = new MemoryStore();
  const vault = new VaultClient({ address, transport: origin.transport, token: rootToken });
  await saveSnapshot(vault, store.put('a'));

  const sandbox = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1, timing: { restoreMs: 0 } });
  let backMs = 0;
  const transport: Transport = async request => {
    if (sandbox.clock.now() < backMs) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    return await sandbox.transport(request);
  };
  const { url } = sandbox.node('node1');
  const node = {
    id: 'node1',
    vault: new VaultClient({ address: url, transport, clock: movingClock(sandbox) }),
    async restart() {
      sandbox.restart('node1');
      backMs = sandbox.clock.now() + 20_000;
    },
  };
  const report = await restoreDrill({
    source: store.files.get('a') as Uint8Array,
    start: async () => ({ nodes: [node], stop: async () => {} }),
    shares: keys.slice(0, 3),
    login: one => one.withToken(rootToken),
    canary: async one => (await one.auth.token.lookupSelf()).policies.includes('root'),
  });
  expect(report.steps.map(({ step }) => step)).toContain('restart');
  expect(report.nextSteps).toEqual([
    expect.stringContaining('keep its key shares (3 of 5 unseal shares, generation '),
    expect.stringContaining('did not get 2 of the 5 shares'),
    expect.stringContaining('lastDrillAt'),
  ]);
});

const transit: FakeClusterOptions = { seal: { type: 'transit' } };

/** Returns the plan of a drill for a new cluster that has one key share, except for its servers. */
async function planFor(options: FakeClusterOptions): Promise<Omit<RestoreDrillPlan, 'start'>> {
  const { vault, token, shares } = unsealedCluster(
    { seed: 1, nodes: 1, ...options },
    { shares: 1, threshold: 1 },
  );
  return {
    source: new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer()),
    shares: options.seal === undefined ? shares : undefined,
    login: node => node.withToken(token),
    canary: async () => true,
  };
}

const [shamirPlan, transitPlan] = await Promise.all([planFor({}), planFor(transit)]);

/** Returns an empty server, and a function that runs a drill on it. */
function sandboxFor(plan: Omit<RestoreDrillPlan, 'start'>, fakeOptions: FakeClusterOptions = {}) {
  const { fake, clock, nodeOf } = emptyCluster({
    seed: 2,
    nodes: 1,
    timing: { restoreMs: 0 },
    ...fakeOptions,
  });
  const node = { ...nodeOf('node1'), restart: vi.fn(async () => void fake.restart('node1')) };
  const stop = vi.fn(async () => {});
  const drill = (options: RestoreDrillOptions = {}) =>
    restoreDrill({ ...plan, start: async () => ({ nodes: [node], stop }) }, { clock, ...options });
  return { fake, node, stop, drill };
}

describe('restoreDrill', () => {
  it('recovers with a single key share, stops the servers, and excludes the time to stop them from recoveryMs', async () => {
    const { fake, node, stop, drill } = sandboxFor(shamirPlan);
    const startMs = fake.clock.now();
    let stoppedMs = 0;
    node.restart.mockImplementation(async () => {
      fake.clock.advance('1m');
      fake.restart('node1');
    });
    stop.mockImplementation(async () => {
      stoppedMs = fake.clock.now();
      fake.clock.advance('1h');
    });
    const { recoveryMs, snapshot } = await drill();
    expect([snapshot.sealedSums, stop.mock.calls.length]).toEqual(['opened', 1]);
    expect(recoveryMs).toBeGreaterThanOrEqual(60_000);
    expect(recoveryMs).toBeLessThanOrEqual(stoppedMs - startMs);
  });

  it('warns if a snapshot of OpenBao is restored on Vault', async () => {
    const { drill } = sandboxFor(shamirPlan, { flavor: 'vault-1.21' });
    const { nextSteps } = await drill({ allowVersionMismatch: true });
    expect(nextSteps?.[0]).toContain('written by the other product');
  });

  it('rejects a snapshot with a Shamir seal before the init if it gets no key shares', async () => {
    const { node, drill } = sandboxFor({ ...shamirPlan, shares: undefined });
    expect(await failure(drill())).toMatchObject({ code: 'INVALID_INPUT', where: 'shares' });
    expect((await node.vault.sys.sealStatus()).initialized).toBe(false);
  });

  it('points to the seal in its error if a server with auto-unseal does not respond after its restart', async () => {
    const { fake, node, drill } = sandboxFor(transitPlan, transit);
    node.restart.mockImplementation(async () => void fake.kill('node1'));
    const { message } = await failure(drill({ timeoutMs: 15_000 }));
    expect(message).toMatch(/node1 did not come back.* its "seal" block/);
  });

  it('names the step "restart" if that fails for one of three nodes', async () => {
    const { fake, clock, allNodes } = emptyCluster({ seed: 2, timing: { restoreMs: 0 } });
    const nodes = allNodes().map(node => ({
      ...node,
      restart: async () =>
        node.id === 'node2' ? Promise.reject(new Error('no ssh')) : fake.restart(node.id),
    }));
    const drill = restoreDrill({ ...shamirPlan, start: async () => ({ nodes, async stop() {} }) }, { clock });
    expect(await failure(drill)).toMatchObject({ step: 'restart' });
  });

  it('rehearses the recovery shares on whichever of three nodes leads', async () => {
    const { vault, token, shares } = unsealedCluster({ seed: 1, ...transit });
    const source = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
    const { fake, clock, allNodes } = emptyCluster({ seed: 2, timing: { restoreMs: 0 }, ...transit });
    const nodes = allNodes().map(node => ({ ...node, restart: async () => fake.restart(node.id) }));
    const { steps } = await restoreDrill(
      {
        source,
        shares,
        start: async () => ({ nodes, async stop() {} }),
        login(node) {
          if (fake.leader()?.id !== 'node2') fake.elect('node2');
          return node.withToken(token);
        },
        canary: async () => true,
      },
      { clock },
    );
    expect([fake.leader()?.id === 'node1', steps.at(-5)?.step]).toEqual([false, 'unseal']);
  });

  it('fails after a quarter of timeoutMs if the "canary" callback, which checks the restored data, keeps returning false', async () => {
    const { drill } = sandboxFor({ ...shamirPlan, canary: async () => false });
    const { message } = await failure(drill({ timeoutMs: 20_000 }));
    expect(message).toMatch(/"canary" failed: .*within 5 s: the canary did not succeed on/);
  });

  it('reports what a join waits for, and each node that has the data', async () => {
    const { fake, clock, allNodes } = emptyCluster({ seed: 2, nodes: 2, timing: { restoreMs: 0 } });
    const backAtMs = fake.clock.now() + 60_000;
    const transport: Transport = async request => {
      if (request.path.endsWith('raft/join') && fake.clock.now() < backAtMs)
        throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
      return await fake.transport(request);
    };
    const nodes = allNodes({ transport }).map(node => ({
      ...node,
      restart: async () => void fake.restart(node.id),
    }));
    const events: RebuildProgress[] = [];
    await restoreDrill(
      { ...shamirPlan, start: async () => ({ nodes, stop: async () => {} }) },
      { clock, onProgress: event => void events.push(event) },
    );
    expect(events.map(({ problem }) => problem)).toContainEqual(expect.stringContaining('ECONNREFUSED'));
    expect(events.at(-1)?.appliedNodes).toEqual(fake.nodes.map(({ url }) => url));
  });

  it('rejects a server without raft storage', async () => {
    const { node, drill } = sandboxFor(shamirPlan);
    const { url: address, transport } = createFakeVault({ storage: 'inmem' });
    node.vault = new VaultClient({ address, transport });
    expect((await failure(drill())).message).toContain('Start the servers with raft');
  });

  it.each([
    ['the plan', { planOnly: true }, {}],
    ['the options', {}, { planOnly: true }],
  ])('rejects planOnly in %s before it starts a server', async (_, inPlan, options) => {
    const start = vi.fn();
    const error = await failure(
      restoreDrill({ ...shamirPlan, ...(inPlan as object), start }, options as object),
    );
    expect([error.code, start.mock.calls]).toEqual(['INVALID_INPUT', []]);
  });
});

it.each([
  ['unseals the restored server', shamirPlan, {}, /snapshot-force( \S+)* unseal$/],
  [
    'rehearses the recovery shares',
    { ...transitPlan, shares: ['5a'.repeat(32)] },
    transit,
    /snapshot-force( \S+)* init$/,
  ],
])('an abort of restoreDrill cancels the pending request while it %s', async (_, plan, fakeOptions, at) => {
  const { fake, node, drill } = sandboxFor(plan, fakeOptions);
  const probe = new AbortProbe(at);
  const { url: address } = fake.node('node1');
  node.vault = new VaultClient({ address, transport: probe.wrap(fake.transport), clock: movingClock(fake) });
  await failure(drill({ signal: probe.signal }));
  // The initialization is never aborted, because its response has the only copy of the keys.
  expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, ['PUT init']]);
});

it('restoreDrill rejects a single share that is not in an array', async () => {
  const { drill } = sandboxFor({ ...shamirPlan, shares: shamirPlan.shares?.[0] as never });
  expect((await failure(drill())).message).toBe('shares: must be an array of key shares');
});
